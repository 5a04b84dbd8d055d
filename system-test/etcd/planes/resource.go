package main

import (
	"context"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
)

const (
	probePrefix = "probe-"
	readTimeout = time.Minute
)

// A resource is a kind of Kubernetes object, for which an API server has a connection and a watch cache.
type resource struct {
	client *clientv3.Client
	prefix string
	// The highest probe that the cache has seen, or 0 while it has no watch.
	probe atomic.Int64
}

// A cache has what is needed to notice an event that is lost, repeated or out of order.
type cache struct {
	revision int64
	versions map[string]int64
	probe    int64
}

// keepCached lists and watches, and lists again when the watch is cancelled. The client itself resumes a watch that
// has only lost its connection.
func (r *resource) keepCached(watching func()) {
	for ; ; time.Sleep(time.Second) {
		list := persist("list", readTimeout, func(ctx context.Context) (*clientv3.GetResponse, error) {
			return r.client.Get(ctx, r.prefix, clientv3.WithPrefix(), clientv3.WithLimit(10_000))
		})
		c := &cache{revision: list.Header.Revision, versions: map[string]int64{}}
		for _, object := range list.Kvs {
			r.store(c, object)
		}
		r.watch(c, watching)
		r.probe.Store(0)
		record(func(t *tally) { t.CancelledWatches++ })
	}
}

func (r *resource) watch(c *cache, watching func()) {
	ctx, cancel := context.WithCancel(clientv3.WithRequireLeader(context.Background()))
	defer cancel()
	for response := range r.client.Watch(ctx, r.prefix, clientv3.WithPrefix(), clientv3.WithRev(c.revision+1),
		clientv3.WithPrevKV(), clientv3.WithProgressNotify(), clientv3.WithCreatedNotify()) {
		if err := response.Err(); err != nil {
			recordError("watch", err)
			return
		}
		for _, event := range response.Events {
			r.apply(c, event.Type, event.Kv)
		}
		r.probe.Store(c.probe)
		watching()
	}
}

func (r *resource) apply(c *cache, kind mvccpb.Event_EventType, object *mvccpb.KeyValue) {
	key := string(object.Key)
	if object.ModRevision < c.revision {
		recordWrong("%s: an event of revision %d came after revision %d", key, object.ModRevision, c.revision)
	}
	c.revision = object.ModRevision
	if kind == mvccpb.DELETE {
		if c.versions[key] == 0 {
			recordWrong("%s: the deletion of an unknown key was delivered", key)
		}
		delete(c.versions, key)
		return
	}
	if object.Version != c.versions[key]+1 {
		recordWrong("%s: version %d was delivered after version %d", key, object.Version, c.versions[key])
	}
	r.store(c, object)
}

func (r *resource) store(c *cache, object *mvccpb.KeyValue) {
	name, isOwn := strings.CutPrefix(string(object.Key), r.prefix)
	if !isOwn {
		recordWrong("%s was returned for the prefix %s", object.Key, r.prefix)
	}
	c.versions[string(object.Key)] = object.Version
	if digits, isProbe := strings.CutPrefix(name, probePrefix); isProbe {
		number, err := strconv.ParseInt(digits, 10, 64)
		if err != nil || string(object.Value) != digits {
			recordWrong("%s has the value %.20q", object.Key, object.Value)
		}
		c.probe = max(c.probe, number)
	}
}

func (r *resource) read(name string, options ...clientv3.OpOption) (*clientv3.GetResponse, bool) {
	return attempt("read", readTimeout, func(ctx context.Context) (*clientv3.GetResponse, error) {
		return r.client.Get(ctx, r.prefix+name, options...)
	})
}

// checkFreshness is what an API server does before it serves a consistent list from its cache.
func (r *resource) checkFreshness() {
	if _, ok := r.read("", clientv3.WithLimit(1)); ok {
		attempt("progress", readTimeout, func(ctx context.Context) (any, error) {
			return nil, r.client.RequestProgress(clientv3.WithRequireLeader(ctx))
		})
	}
}
