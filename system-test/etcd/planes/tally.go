package main

import (
	"context"
	"fmt"
	"regexp"
	"sync"
	"time"
)

// Messages are counted by their text. Beyond this many different ones, they are counted together.
const mostMessages = 20

var port = regexp.MustCompile(`:\d+`)

// A tally is what the clients have observed in a period.
type tally struct {
	UpdateMicros     []int64        `json:"update_micros"`
	Errors           map[string]int `json:"errors"`
	Wrong            map[string]int `json:"wrong"`
	CancelledWatches int            `json:"cancelled_watches"`
	Deposed          map[int]bool   `json:"deposed"`
	ListedBytes      int            `json:"listed_bytes"`
}

var (
	tallyLock sync.Mutex
	current   = newTally()
)

func newTally() *tally {
	return &tally{UpdateMicros: []int64{}, Errors: map[string]int{}, Wrong: map[string]int{}, Deposed: map[int]bool{}}
}

func record(change func(*tally)) {
	tallyLock.Lock()
	defer tallyLock.Unlock()
	change(current)
}

func takeTally() (taken *tally) {
	record(func(t *tally) { taken, current = t, newTally() })
	return taken
}

func countMessage(counts map[string]int, message string) {
	if counts[message] == 0 && len(counts) >= mostMessages {
		message = "others"
	}
	counts[message]++
}

func recordError(operation string, err error) {
	message := fmt.Sprintf("%s: %.150s", operation, port.ReplaceAllString(err.Error(), ""))
	record(func(t *tally) { countMessage(t.Errors, message) })
}

// recordWrong is for a response that no correct store can give, whatever has failed.
func recordWrong(format string, arguments ...any) {
	record(func(t *tally) { countMessage(t.Wrong, fmt.Sprintf(format, arguments...)) })
}

// attempt sends one request with a timeout, and counts its error.
func attempt[R any](operation string, timeout time.Duration, send func(context.Context) (R, error)) (R, bool) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	response, err := send(ctx)
	if err != nil {
		recordError(operation, err)
	}
	return response, err == nil
}

// persist repeats a request until it succeeds. The benchmark's deadlines bound it.
func persist[R any](operation string, timeout time.Duration, send func(context.Context) (R, error)) R {
	for {
		if response, ok := attempt(operation, timeout, send); ok {
			return response
		}
		time.Sleep(time.Second)
	}
}
