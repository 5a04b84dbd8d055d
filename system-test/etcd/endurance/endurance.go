// Runs Go's client for system-test/etcd-endurance. The client resumes its watches and leases by itself, so only writes are repeated.
package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"os"
	"strconv"
	"sync"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
)

const (
	writers    = 50
	ttlSeconds = 45
	pause      = 500 * time.Millisecond
	patience   = 30 * time.Second
)

var ctx = context.Background()

func main() {
	checks := []func(){startWatch(), startLease(), startLock()}
	finish := make(chan struct{})
	go func() {
		must(io.ReadAll(os.Stdin))
		time.AfterFunc(patience, func() { log.Fatal("the checks did not end in time") })
		close(finish)
	}()
	fmt.Println("ready")
	rounds := writeUntil(finish)
	for _, check := range checks {
		check()
	}
	fmt.Println("passed after", rounds, "rounds of writes")
}

func startWatch() (check func()) {
	client := connect()
	must(client.Put(ctx, "go/quiet", "first"))
	// The client resumes at the revision of the watch's creation, and would repeat an event of it.
	must(client.Put(ctx, "go/other", ""))
	responses := client.Watch(ctx, "go/quiet", clientv3.WithCreatedNotify())
	expect((<-responses).Created, "the watch is created")
	return func() {
		must(connect().Put(ctx, "go/quiet", "last"))
		response := <-responses
		for response.IsProgressNotify() {
			response = <-responses
		}
		report("watch", response.Err())
		expect(len(response.Events) == 1 && string(response.Events[0].Kv.Value) == "last", "the watch gets its event")
	}
}

func startLease() (check func()) {
	session := newSession()
	must(session.Client().Put(ctx, "go/leased", "", clientv3.WithLease(session.Lease())))
	return func() {
		expect(session.Ctx().Err() == nil, "the lease is being renewed")
		expect(must(session.Client().Get(ctx, "go/leased")).Count == 1, "the leased key exists")
	}
}

func startLock() (check func()) {
	holder := concurrency.NewMutex(newSession(), "go/lock")
	report("lock", holder.Lock(ctx))
	waiter := concurrency.NewMutex(newSession(), "go/lock")
	ended := make(chan error, 1)
	go func() {
		err := waiter.Lock(ctx)
		report("lock", err)
		ended <- err
	}()
	return func() {
		expect(len(ended) == 0, "the waiter waits")
		report("lock", holder.Unlock(ctx))
		expect(<-ended == nil, "the waiter gets the lock")
	}
}

func writeUntil(finish <-chan struct{}) (rounds int) {
	client := connect()
	for {
		rounds++
		value := strconv.Itoa(rounds)
		var round sync.WaitGroup
		for writer := range writers {
			round.Go(func() {
				limited, cancel := context.WithTimeout(ctx, patience)
				defer cancel()
				_, err := client.Put(limited, fmt.Sprint("go/written/", writer), value)
				report("write", err)
			})
		}
		round.Wait()
		select {
		case <-time.After(pause):
		case <-finish:
			written := must(client.Get(ctx, "go/written/", clientv3.WithPrefix())).Kvs
			expect(len(written) == writers, "each writer has a key")
			for _, key := range written {
				expect(string(key.Value) == value, "the last round is stored")
			}
			return rounds
		}
	}
}

func connect() *clientv3.Client {
	return must(clientv3.New(clientv3.Config{Endpoints: os.Args[1:2], Username: os.Args[2], Password: os.Args[3]}))
}

func newSession() *concurrency.Session {
	return must(concurrency.NewSession(connect(), concurrency.WithTTL(ttlSeconds)))
}

func report(activity string, err error) {
	if err != nil {
		fmt.Printf("error %s: %v\n", activity, err)
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func expect(holds bool, what string) {
	if !holds {
		log.Fatal("expected that ", what)
	}
}
