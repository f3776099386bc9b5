// Checks the history of a compare-and-set register with Porcupine. It reads the same file as `quorate history`.
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"log"
	"math"
	"os"
	"time"

	"github.com/anishathalye/porcupine"
)

type event struct {
	Process int
	Type    string
	F       string
	Value   any
}

type call struct {
	f               string
	expected, value int
	unknown         bool
}

const null = -1

func number(value any) int {
	if value == nil {
		return null
	}
	return int(value.(float64))
}

var register = porcupine.Model{
	Init: func() any { return null },
	Step: func(state, input, _ any) (bool, any) {
		c := input.(call)
		switch {
		case c.f == "read":
			return state.(int) == c.value, state
		case c.f == "write" || state.(int) == c.expected:
			return true, c.value
		default:
			return c.unknown, state
		}
	},
}

func main() {
	file, err := os.Open(os.Args[1])
	if err != nil {
		log.Fatal(err)
	}
	var operations []porcupine.Operation
	started := map[int]int64{}
	lines := bufio.NewScanner(file)
	for now := int64(0); lines.Scan(); now++ {
		var e event
		if err := json.Unmarshal(lines.Bytes(), &e); err != nil {
			log.Fatal(err)
		}
		if e.Type == "invoke" {
			started[e.Process] = now
			continue
		}
		c := call{f: e.F, unknown: e.Type == "info"}
		// Quorate also leaves out what had no effect.
		if e.Type == "fail" || (c.unknown && e.F == "read") {
			continue
		}
		if pair, isPair := e.Value.([]any); isPair {
			c.expected, c.value = number(pair[0]), number(pair[1])
		} else {
			c.value = number(e.Value)
		}
		end := now
		if c.unknown {
			end = math.MaxInt64
		}
		operations = append(operations, porcupine.Operation{Input: c, Call: started[e.Process], Return: end})
	}
	verdicts := map[porcupine.CheckResult]string{porcupine.Ok: "holds", porcupine.Illegal: "violated", porcupine.Unknown: "incomplete"}
	fmt.Println(verdicts[porcupine.CheckOperationsTimeout(register, operations, 20*time.Second)])
}
