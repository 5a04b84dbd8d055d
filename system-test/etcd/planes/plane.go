package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"sync"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// The shape of an idle kube-apiserver 1.34 with a controller manager, a scheduler and three nodes.
const (
	resourceCount      = 60 // Planes.WATCHES has this number too.
	objectsPerResource = 5
	objectBytes        = 1024
	heartbeats         = 4 // of the API server and the nodes
	retryPeriod        = 2 * time.Second
	renewDeadline      = 10 * time.Second
	compactionInterval = 5 * time.Minute
)

// etcd accepts 128 operations in a transaction.
const putsPerTransaction = 100

type plane struct {
	number    int
	connect   func() *clientv3.Client
	isActive  bool
	resources []*resource
	started   chan struct{}
}

func newPlane(number int, connect func() *clientv3.Client, isActive bool) *plane {
	p := &plane{number: number, connect: connect, isActive: isActive, started: make(chan struct{})}
	for i := range resourceCount {
		p.resources = append(p.resources, &resource{prefix: fmt.Sprintf("/plane-%d/resource-%02d/", number, i)})
	}
	return p
}

// start returns when all watches exist.
func (p *plane) start() {
	for _, r := range p.resources {
		r.client = p.connect()
	}
	if p.isActive {
		p.createObjects()
	}
	var watches sync.WaitGroup
	for _, r := range p.resources {
		watches.Add(1)
		go r.keepCached(sync.OnceFunc(watches.Done))
	}
	watches.Wait()
	if p.isActive {
		p.startComponents()
	}
	close(p.started)
}

func (p *plane) createObjects() {
	var puts []clientv3.Op
	for _, r := range p.resources {
		for i := range objectsPerResource {
			key := fmt.Sprint(r.prefix, "object-", i)
			puts = append(puts, clientv3.OpPut(key, content(key, objectBytes)))
		}
	}
	for batch := range slices.Chunk(puts, putsPerTransaction) {
		create(p.resources[0].client, batch)
	}
}

func create(client *clientv3.Client, puts []clientv3.Op) {
	persist("create", readTimeout, func(ctx context.Context) (*clientv3.TxnResponse, error) {
		return client.Txn(ctx).Then(puts...).Commit()
	})
}

// probe is no request of a real plane, so its errors don't count. Its first attempts are short, because a write that
// went to a dead leader gets no response, and the wait for it would count as the watches' time.
//
// Each probe has keys of its own. An earlier probe may still be retrying, and must not overwrite this one for a
// cache that lists again.
func (p *plane) probe(number int) {
	<-p.started
	digits := strconv.Itoa(number)
	var puts []clientv3.Op
	for _, r := range p.resources {
		puts = append(puts, clientv3.OpPut(r.prefix+probePrefix+digits, digits))
	}
	for start := time.Now(); ; time.Sleep(100 * time.Millisecond) {
		ctx, cancel := context.WithTimeout(context.Background(), max(time.Second, time.Since(start)/2))
		_, err := p.resources[0].client.Txn(ctx).Then(puts...).Commit()
		cancel()
		if err == nil {
			return
		}
	}
}

func (p *plane) caughtUp(probe int) (watches int) {
	for _, r := range p.resources {
		if r.probe.Load() >= int64(probe) {
			watches++
		}
	}
	return watches
}

// repeat begins at a random time within the first period, because real planes were not started together.
func repeat(period time.Duration, action func()) {
	var run func()
	run = func() {
		action()
		time.AfterFunc(period, run)
	}
	time.AfterFunc(rand.N(period), run)
}

func (p *plane) startComponents() {
	leases, endpoints, events := p.resources[0], p.resources[1], p.resources[2]

	controllerManager := &object{resource: leases, name: "controller-manager"}
	repeat(retryPeriod, func() {
		if !renewLeadership(controllerManager) {
			record(func(t *tally) { t.Deposed[p.number] = true })
		}
	})
	scheduler := &object{resource: leases, name: "scheduler"}
	repeat(retryPeriod, func() { renewLeadership(scheduler) })
	for i := range heartbeats {
		heartbeat := &object{resource: leases, name: fmt.Sprint("heartbeat-", i)}
		repeat(10*time.Second, func() { heartbeat.update(writeTimeout, clientv3.NoLease) })
	}

	endpoint := &object{resource: endpoints, name: "api-server"}
	repeat(10*time.Second, func() {
		endpoints.read(endpoint.name)
		endpoint.updateWithTTL(15)
		endpoints.read("", clientv3.WithPrefix())
	})
	repeat(time.Minute, func() {
		(&object{resource: events, name: fmt.Sprint("event-", rand.Uint64())}).updateWithTTL(3600)
	})
	for _, r := range p.resources[3:6] {
		repeat(10*time.Second, func() { checkObject(r) })
	}
	for _, r := range p.resources {
		repeat(90*time.Second, r.checkFreshness)
		repeat(5*time.Minute, func() { r.read("", clientv3.WithPrefix()) })
	}

	c := &compactor{client: p.resources[6].client}
	c.run()
	repeat(compactionInterval, c.run)
}

// renewLeadership returns false where a real component loses its leadership and exits.
func renewLeadership(lease *object) bool {
	for deadline := time.Now().Add(renewDeadline); time.Now().Before(deadline); {
		if lease.update(min(writeTimeout, time.Until(deadline)), clientv3.NoLease) {
			return true
		}
		time.Sleep(min(retryPeriod, time.Until(deadline)))
	}
	return false
}

func checkObject(r *resource) {
	const name = "object-0"
	response, ok := r.read(name)
	if ok && (len(response.Kvs) != 1 || string(response.Kvs[0].Value) != content(r.prefix+name, objectBytes)) {
		recordWrong("%s%s is missing or has another value", r.prefix, name)
	}
}

// A compactor compacts up to its previous run. Planes that share a key space compete for one key, so only one of
// them compacts in each interval.
type compactor struct {
	client            *clientv3.Client
	version, revision int64
}

func (c *compactor) run() {
	const key = "compact_rev_key"
	attempt("compact", readTimeout, func(ctx context.Context) (any, error) {
		response, err := c.client.Txn(ctx).
			If(clientv3.Compare(clientv3.Version(key), "=", c.version)).
			Then(clientv3.OpPut(key, fmt.Sprint(c.revision))).
			Else(clientv3.OpGet(key)).
			Commit()
		if err != nil {
			return nil, err
		}
		previous := c.revision
		c.revision = response.Header.Revision
		if !response.Succeeded {
			for _, found := range response.Responses[0].GetResponseRange().Kvs {
				c.version = found.Version
			}
			return nil, nil
		}
		c.version++
		if previous > 0 {
			if _, err := c.client.Compact(ctx, previous); !errors.Is(err, rpctypes.ErrCompacted) {
				return nil, err
			}
		}
		return nil, nil
	})
}
