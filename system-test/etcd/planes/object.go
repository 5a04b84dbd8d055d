package main

import (
	"context"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// The timeout of a request of Kubernetes' leader election.
const writeTimeout = 5 * time.Second

// An object is a key with one writer, which updates it as an API server does: if its revision is unchanged.
type object struct {
	resource *resource
	name     string
	revision int64
	// Whether the key must still have that revision: the last write was acknowledged, and has no lease.
	isCertain bool
}

// content begins with its key, so that a value from another key is noticed.
func content(key string, bytes int) string {
	return key + strings.Repeat(".", bytes-len(key))
}

// update counts a failed update with the time until its failure, so that timeouts show in the percentiles.
func (o *object) update(timeout time.Duration, lease clientv3.LeaseID) bool {
	key, start := o.resource.prefix+o.name, time.Now()
	_, ok := attempt("update", timeout, func(ctx context.Context) (any, error) {
		for {
			response, err := o.resource.client.Txn(ctx).
				If(clientv3.Compare(clientv3.ModRevision(key), "=", o.revision)).
				Then(clientv3.OpPut(key, content(key, 500), clientv3.WithLease(lease))).
				Else(clientv3.OpGet(key)).
				Commit()
			if err != nil {
				return nil, err
			}
			if response.Succeeded {
				o.revision = response.Header.Revision
				return nil, nil
			}
			var stored int64
			if found := response.Responses[0].GetResponseRange().Kvs; len(found) > 0 {
				stored = found[0].ModRevision
			}
			if o.isCertain {
				recordWrong("%s has revision %d, but its last write got %d", key, stored, o.revision)
			}
			o.revision, o.isCertain = stored, false
		}
	})
	o.isCertain = ok && lease == clientv3.NoLease
	record(func(t *tally) { t.UpdateMicros = append(t.UpdateMicros, time.Since(start).Microseconds()) })
	return ok
}

func (o *object) updateWithTTL(seconds int64) {
	lease, ok := attempt("grant", writeTimeout, func(ctx context.Context) (*clientv3.LeaseGrantResponse, error) {
		return o.resource.client.Grant(ctx, seconds)
	})
	if ok {
		o.update(writeTimeout, lease.ID)
	}
}
