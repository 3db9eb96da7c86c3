// Copyright (c) 2026, the quorum.etcd founders
// GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
// SPDX-License-Identifier: GPL-3.0-or-later

// Checks traffic histories with Porcupine, which is independent of etcd: each key is a register, and only values and
// times count. For each file, prints Ok, Illegal or Unknown, and the number of operations checked.
//
// Skips operations that need not be linearizable, and keys that leases may have deleted.
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"math"
	"os"
	"time"

	"github.com/anishathalye/porcupine"
)

const longest = 60 * time.Second

// operation is a line of a history, with the field names of history.py.
type operation struct {
	Kind     string
	Driver   string
	Number   int
	Key      string
	Called   float64
	Answered float64
	Outcome  string
	Wrote    string
	Expected int
	Changed  bool
	Found    *string
	FoundAt  int `json:"found_at"`
	Lease    int
	// expects is the value that a cas demands; empty for no such key.
	expects string
}

// never is a value that no key has.
const never = "never written"

func main() {
	for _, path := range os.Args[1:] {
		operations, err := read(path)
		if err != nil {
			fmt.Fprintf(os.Stderr, "error: %s: %v\n", path, err)
			os.Exit(2)
		}
		judged := registers(operations)
		fmt.Println(porcupine.CheckOperationsTimeout(model, judged, longest), len(judged))
	}
}

// read keeps the last line of each operation: a write is logged before it is sent, and again after the response.
func read(path string) ([]operation, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	places := map[string]int{}
	var found []operation
	for lines := bufio.NewScanner(file); lines.Scan(); {
		one := operation{Outcome: "unknown"}
		if err := json.Unmarshal(lines.Bytes(), &one); err != nil {
			return nil, err
		}
		id := fmt.Sprint(one.Driver, " ", one.Number)
		if place, isKnown := places[id]; isKnown {
			found[place] = one
		} else {
			places[id] = len(found)
			found = append(found, one)
		}
	}
	return found, nil
}

func registers(operations []operation) []porcupine.Operation {
	type version struct {
		key      string
		revision int
	}
	values := map[version]string{}
	leased := map[string]bool{}
	for _, one := range operations {
		if one.Found != nil {
			values[version{one.Key, one.FoundAt}] = *one.Found
		}
		leased[one.Key] = leased[one.Key] || one.Lease != 0
	}
	var judged []porcupine.Operation
	for _, one := range operations {
		isWrite := one.Kind == "put" || one.Kind == "cas" || one.Kind == "delete"
		if leased[one.Key] || one.Outcome == "failed" || !isWrite && one.Kind != "read" {
			continue
		}
		if one.Expected != 0 {
			one.expects = never
			if value, isKnown := values[version{one.Key, one.Expected}]; isKnown {
				one.expects = value
			}
		}
		answered := int64(math.MaxInt64)
		if one.Outcome == "acknowledged" {
			answered = int64(one.Answered * 1e9)
		}
		judged = append(judged, porcupine.Operation{Input: one, Call: int64(one.Called * 1e9), Return: answered})
	}
	return judged
}

var model = porcupine.Model{
	Partition: func(history []porcupine.Operation) [][]porcupine.Operation {
		keys := map[string][]porcupine.Operation{}
		for _, one := range history {
			key := one.Input.(operation).Key
			keys[key] = append(keys[key], one)
		}
		var parts [][]porcupine.Operation
		for _, part := range keys {
			parts = append(parts, part)
		}
		return parts
	},
	Init: func() interface{} { return "" },
	Step: func(state, input, _ interface{}) (bool, interface{}) {
		return step(state.(string), input.(operation))
	},
}

// step returns whether a register with this value can give this response, and its next value (empty for no key).
func step(value string, one operation) (bool, string) {
	isKnown := one.Outcome == "acknowledged"
	found := ""
	if one.Found != nil {
		found = *one.Found
	}
	switch one.Kind {
	case "put":
		return true, one.Wrote
	case "delete":
		return !isKnown || one.Changed == (value != ""), ""
	case "cas":
		if value == one.expects {
			return !isKnown || one.Changed, one.Wrote
		}
		return !isKnown || !one.Changed && value == found, value
	}
	return value == found, value
}
