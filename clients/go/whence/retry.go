package whence

import (
	"context"
	"math/rand/v2"
	"time"

	"google.golang.org/grpc"

	pb "whence/whencev1"
)

const (
	attempts = 5
	minPause = 10 * time.Millisecond
)

// Retrying repeats a request that is safe to repeat at most five times, and respects the server's retry delay.
func Retrying[T any](ctx context.Context, call func(context.Context) (T, error)) (T, error) {
	return repeat(ctx, Failure.Retriable, call)
}

// Lookup is like Retrying, but only under overload, because the connection itself retries lookups on UNAVAILABLE.
func Lookup[Q, A any](
	ctx context.Context, call func(context.Context, Q, ...grpc.CallOption) (A, error), request Q,
) (A, error) {
	return repeat(ctx, Failure.Overloaded, func(ctx context.Context) (A, error) { return call(ctx, request) })
}

// SendCommit retries a commit that has a request ID. It also reports whether the commit conflicts only with its own
// earlier attempt, which happens when the retry reaches a server that does not know the request ID.
func SendCommit(
	ctx context.Context, groups pb.GroupOffsetsServiceClient, request *pb.CommitOffsetRequest,
) (response *pb.CommitOffsetResponse, appliedEarlier bool, err error) {
	sent := 0
	response, err = Retrying(ctx, func(ctx context.Context) (*pb.CommitOffsetResponse, error) {
		sent++
		return groups.CommitOffset(ctx, request)
	})
	for i, result := range response.GetResults() {
		conflict := result.Error.GetReason() == pb.ErrorReason_ERROR_REASON_CONFLICT
		stored := result.OffsetNow != nil && *result.OffsetNow == request.Entries[i].GetNextOffset()
		if !stored || result.Error != nil && !conflict {
			return response, false, nil
		}
		appliedEarlier = appliedEarlier || conflict && sent > 1
	}
	return response, appliedEarlier, err
}

func repeat[T any](
	ctx context.Context, shouldRetry func(Failure) bool, call func(context.Context) (T, error),
) (T, error) {
	for attempt := 1; ; attempt++ {
		response, err := call(ctx)
		if err == nil {
			return response, nil
		}
		failure := FailureOf(err)
		if attempt == attempts || !shouldRetry(failure) || !WaitToRetry(ctx, failure, attempt) {
			return response, err
		}
	}
}

// WaitToRetry waits before the next attempt. It returns false if the failure is permanent or ctx would end.
func WaitToRetry(ctx context.Context, failure Failure, attempt int) bool {
	pause := pauseAfter(failure, attempt)
	if deadline, ok := ctx.Deadline(); !failure.Retriable() || ok && time.Until(deadline) <= pause {
		return false
	}
	select {
	case <-ctx.Done():
		return false
	case <-time.After(pause):
		return true
	}
}

// pauseAfter adds jitter, so that clients that were rejected together do not return together.
func pauseAfter(failure Failure, attempt int) time.Duration {
	if failure.RetryAfter != nil {
		return time.Duration(float64(max(*failure.RetryAfter, minPause)) * (1 + 0.5*rand.Float64()))
	}
	doubled := min(200*time.Millisecond<<min(attempt-1, 4), 2*time.Second)
	return time.Duration(float64(doubled) * (0.8 + 0.4*rand.Float64()))
}
