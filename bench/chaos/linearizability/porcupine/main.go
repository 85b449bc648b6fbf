// Checks that a history of the key-value example is linearizable: check-history HISTORY PICTURE
//
// It prints {"verdict": "Ok" | "Illegal" | "Unknown", "key": …}, and draws an illegal key's history as HTML.
package main

import (
	"encoding/json"
	"fmt"
	"log"
	"math"
	"os"
	"time"

	"github.com/anishathalye/porcupine"
)

// The search is exponential in the worst case. A key that takes longer makes the verdict Unknown.
const keyTimeMax = time.Minute

// One line of the history. The empty string stands for a key without a value.
type operation struct {
	Kind     string // get, put or swap
	Key      string
	Value    string // what was written, or what a get returned
	Expected string
	Outcome  string // done, refused or unknown
	CallUs   int64
	ReturnUs int64
}

// The model of one key, which is a register with compare-and-swap.
var register = porcupine.Model{
	Init: func() any { return "" },
	Step: func(state, input, _ any) (bool, any) {
		op := input.(operation)
		switch {
		case op.Kind == "get":
			return state == op.Value, state
		case op.Kind == "put" || state == op.Expected:
			return op.Outcome != "refused", op.Value
		default:
			return op.Outcome != "done", state
		}
	},
	DescribeOperation: func(input, _ any) string {
		op := input.(operation)
		return fmt.Sprintf("%s %s [%s] %s", op.Kind, op.Expected, op.Value, op.Outcome)
	},
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func readByKey(path string) map[string][]porcupine.Operation {
	file, err := os.Open(path)
	must(err)
	defer file.Close()
	byKey := map[string][]porcupine.Operation{}
	for decoder := json.NewDecoder(file); decoder.More(); {
		var op operation
		must(decoder.Decode(&op))
		// Such a write may take effect at any later time. Taking effect last is the same as never.
		if op.Outcome == "unknown" {
			op.ReturnUs = math.MaxInt64
		}
		earlier := byKey[op.Key]
		byKey[op.Key] = append(earlier, porcupine.Operation{ClientId: len(earlier), Input: op, Call: op.CallUs, Return: op.ReturnUs})
	}
	return byKey
}

func main() {
	if len(os.Args) != 3 {
		log.Fatal("usage: check-history HISTORY PICTURE")
	}
	result := map[string]any{"verdict": porcupine.Ok}
	// A history is linearizable if and only if that of each key is.
	for key, history := range readByKey(os.Args[1]) {
		verdict := porcupine.CheckOperationsTimeout(register, history, keyTimeMax)
		if verdict != porcupine.Ok {
			result = map[string]any{"verdict": verdict, "key": key}
		}
		if verdict == porcupine.Illegal {
			_, info := porcupine.CheckOperationsVerbose(register, history, keyTimeMax)
			must(porcupine.VisualizePath(register, info, os.Args[2]))
			break
		}
	}
	must(json.NewEncoder(os.Stdout).Encode(result))
}
