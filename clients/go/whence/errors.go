package whence

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"google.golang.org/genproto/googleapis/rpc/code"
	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc/status"

	pb "whence/whencev1"
)

// Failure has the status and details of a failed call. Reason is empty if gRPC itself failed the call.
type Failure struct {
	Status, Message, Reason string
	Metadata                map[string]string
	RetryAfter              *time.Duration
}

// FailureOf reads google.rpc.ErrorInfo and RetryInfo from the status of a failed call.
func FailureOf(err error) Failure {
	if call, ok := errors.AsType[*CallError](err); ok {
		return call.Failure
	}
	st := status.Convert(err)
	failure := Failure{Status: code.Code(st.Code()).String(), Message: st.Message()}
	for _, detail := range st.Details() {
		switch detail := detail.(type) {
		case *errdetails.ErrorInfo:
			if detail.Domain == "whence" {
				failure.Reason, failure.Metadata = detail.Reason, detail.Metadata
			}
		case *errdetails.RetryInfo:
			after := detail.RetryDelay.AsDuration()
			failure.RetryAfter = &after
		}
	}
	return failure
}

// Retriable reports whether the request may succeed later. Resend a write only if it has a request ID or plan ID.
func (f Failure) Retriable() bool {
	return f.Status == "UNAVAILABLE" || f.RetryAfter != nil
}

// Overloaded reports whether the server rejected the request under load and supplied a retry delay.
func (f Failure) Overloaded() bool {
	return f.Status == "RESOURCE_EXHAUSTED" && f.RetryAfter != nil
}

func (f Failure) String() string {
	text := f.Status
	if f.Reason != "" {
		text += " " + f.Reason
	}
	if len(f.Metadata) > 0 {
		facts := make([]string, 0, len(f.Metadata))
		for name, value := range f.Metadata {
			facts = append(facts, name+"="+value)
		}
		slices.Sort(facts)
		text += " (" + strings.Join(facts, ", ") + ")"
	}
	text += ": " + f.Message
	if f.RetryAfter != nil {
		text += fmt.Sprintf("; retry after %d ms", f.RetryAfter.Milliseconds())
	}
	return text
}

// CallError reports that a whole call failed, or that the server could not be reached. It wraps the gRPC status.
type CallError struct {
	Server string
	Failure
	cause error
}

func (e *CallError) Error() string { return "Whence at " + e.Server + ": " + e.Failure.String() }

func (e *CallError) Unwrap() error { return e.cause }

// ErrServerTooOld reports that the server ignored an option, so its results would not be the requested ones.
var ErrServerTooOld = errors.New("the server ignored Decode, Headers or Where; upgrade it")

// ErrRecordsOmitted follows the last match if the filter could not be applied to some records, which may have matched.
var ErrRecordsOmitted = errors.New("records were omitted")

// CommitError reports a failed commit. Reason is that of the first failed partition, such as REGRESSION.
type CommitError struct {
	Reason string
	Errors map[TopicPartition]*pb.PartitionError
	first  TopicPartition
}

func (e *CommitError) Error() string {
	text := fmt.Sprintf("%s: %s", e.first, e.Errors[e.first].GetMessage())
	if len(e.Errors) > 1 {
		text += fmt.Sprintf(" (and %d more)", len(e.Errors)-1)
	}
	return text
}
