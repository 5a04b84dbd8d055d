package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
)

const healthInterval = time.Second

// A balancer places connections as a TCP load balancer does: in turn on the servers that are ready, and on any server
// if none is. It is part of the clients' dialer, because a proxy would take CPU time from the servers.
type balancer struct {
	backends []*backend
	roots    *x509.CertPool
	turn     atomic.Uint32
}

type backend struct {
	address string
	isReady atomic.Bool
}

func newBalancer(list, authority string) *balancer {
	pem, err := os.ReadFile(authority)
	must(err)
	b := &balancer{roots: x509.NewCertPool()}
	if !b.roots.AppendCertsFromPEM(pem) {
		log.Fatalf("%s has no certificate", authority)
	}
	checker := &http.Client{Timeout: 5 * time.Second, Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: b.roots}}}
	for entry := range strings.SplitSeq(list, ",") {
		address, healthURL, _ := strings.Cut(entry, "=")
		server := &backend{address: address}
		b.backends = append(b.backends, server)
		go func() {
			for ; ; time.Sleep(healthInterval) {
				server.isReady.Store(isReady(checker, healthURL))
			}
		}()
	}
	return b
}

func isReady(checker *http.Client, url string) bool {
	response, err := checker.Get(url)
	if err != nil {
		return false
	}
	defer response.Body.Close()
	_, err = io.Copy(io.Discard, response.Body)
	return err == nil && response.StatusCode == http.StatusOK
}

func (b *balancer) dial(ctx context.Context, _ string) (connection net.Conn, err error) {
	var candidates []*backend
	for _, server := range b.backends {
		if server.isReady.Load() {
			candidates = append(candidates, server)
		}
	}
	if len(candidates) == 0 {
		candidates = b.backends
	}
	turn := int(b.turn.Add(1))
	for i := range candidates {
		connection, err = new(net.Dialer).DialContext(ctx, "tcp", candidates[(turn+i)%len(candidates)].address)
		if err == nil {
			break
		}
	}
	return connection, err
}

// connector returns a function that creates clients of one plane, each with its own connection. They have the
// keep-alives of kube-apiserver, and like it they use gRPC's default backoff and resume no TLS sessions.
func (b *balancer) connector(credentials string, plane int) func() *clientv3.Client {
	files := filepath.Join(credentials, strconv.Itoa(plane), "client")
	certificate, err := tls.LoadX509KeyPair(files+".pem", files+".key")
	must(err)
	return func() *clientv3.Client {
		client, err := clientv3.New(clientv3.Config{
			Endpoints:            []string{"https://" + b.backends[0].address},
			TLS:                  &tls.Config{RootCAs: b.roots, Certificates: []tls.Certificate{certificate}},
			DialKeepAliveTime:    30 * time.Second,
			DialKeepAliveTimeout: 10 * time.Second,
			DialOptions:          []grpc.DialOption{grpc.WithContextDialer(b.dial)},
			Logger:               zap.NewNop(),
		})
		must(err)
		return client
	}
}
