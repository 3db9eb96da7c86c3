---
# The older supported ansible-core versions also manage hosts with Python 2.7 to 3.7, on which the modules do not run.
modules:
  python_requires: ">=3.8"
