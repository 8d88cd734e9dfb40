package whence

import (
	"testing"
	"time"
)

// Programs compare these types, so a new field must not be a map, slice or function.
var _ map[struct {
	Client
	Options
	Marks
	StartOffset
	WindowRange
}]bool

func TestUsingKeepsOptionsAndUsingOnlyResetsThem(t *testing.T) {
	all := Options{Source: "prod", ReadCommitted: true, Timeout: time.Minute, AcceptStaleness: time.Second}
	client := new(Client).Using(all)

	if reset := client.UsingOnly(Options{Source: "test"}).options; reset != (Options{Source: "test"}) {
		t.Error("UsingOnly has the options", reset)
	}
	if kept := client.Using(Options{}).options; kept != all {
		t.Error("Using has the options", kept)
	}
}
