package main

import (
	"encoding/json"
	"testing"
)

func TestDifferences(t *testing.T) {
	for _, test := range []struct {
		wanted, got string
		lines       int
	}{
		{`{"a": "9007199254740993"}`, `{"a": "9007199254740993"}`, 0},
		{`{"a": "9007199254740993"}`, `{"a": "9007199254740992"}`, 1},
		{`{"a": "$any"}`, `{"a": 5}`, 0},
		{`{"a": "$any"}`, `{}`, 1},
		{`{}`, `{"a": "0"}`, 1},
		{`[1, 2]`, `[1]`, 1},
		{`[1, {"a": true}]`, `[2, {"a": false}]`, 2},
		{`"1"`, `1`, 1},
	} {
		var wanted, got any
		if json.Unmarshal([]byte(test.wanted), &wanted) != nil || json.Unmarshal([]byte(test.got), &got) != nil {
			t.Fatal("no JSON")
		}
		if lines := differences("value", wanted, got); len(lines) != test.lines {
			t.Errorf("%s, %s: %v", test.wanted, test.got, lines)
		}
	}
}
