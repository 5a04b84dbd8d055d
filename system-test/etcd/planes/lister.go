package main

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

const (
	podBytes    = 2000
	podsPerPage = 500 // as kubectl and client-go request them
	listLoops   = 4
)

var storedBytes atomic.Int64

// runLister stores pods, and then lists them without a pause.
func runLister(number int, connect func() *clientv3.Client, megabytes int) {
	pods := &resource{client: connect(), prefix: fmt.Sprintf("/plane-%d/pods/", number)}
	count := megabytes * 1_000_000 / podBytes
	for from := 0; from < count; from += putsPerTransaction {
		var puts []clientv3.Op
		for i := from; i < min(count, from+putsPerTransaction); i++ {
			puts = append(puts, clientv3.OpPut(podKey(pods, i), content(podKey(pods, i), podBytes)))
		}
		create(pods.client, puts)
		storedBytes.Add(int64(len(puts) * podBytes))
	}
	for range listLoops {
		go func() {
			for {
				if !listPods(pods, count) {
					time.Sleep(time.Second)
				}
			}
		}()
	}
}

func podKey(pods *resource, index int) string {
	return fmt.Sprintf("%s%08d", pods.prefix, index)
}

// listPods reads all pages at the revision of the first, and returns whether it got all pods.
func listPods(pods *resource, count int) bool {
	var revision int64
	for next := 0; next < count; {
		page, ok := attempt("page", readTimeout, func(ctx context.Context) (*clientv3.GetResponse, error) {
			return pods.client.Get(ctx, podKey(pods, next), clientv3.WithRange(clientv3.GetPrefixRangeEnd(pods.prefix)),
				clientv3.WithLimit(podsPerPage), clientv3.WithRev(revision))
		})
		if !ok {
			return false
		}
		if revision == 0 {
			revision = page.Header.Revision
		}
		for _, pod := range page.Kvs {
			if string(pod.Key) != podKey(pods, next) || len(pod.Value) != podBytes {
				recordWrong("a list has %s with %d bytes in the place of pod %d", pod.Key, len(pod.Value), next)
				return false
			}
			next++
		}
		if len(page.Kvs) == 0 || page.More != (next < count) {
			recordWrong("a list has more=%t after %d of %d pods", page.More, next, count)
			return false
		}
		record(func(t *tally) { t.ListedBytes += len(page.Kvs) * podBytes })
	}
	return true
}
