package main

import (
	"context"
	"math/rand"
	"path/filepath"
	"sync"
	"time"

	"go.etcd.io/etcd/clientv3"
	"go.etcd.io/etcd/pkg/transport"
	"google.golang.org/grpc"
)

const (
	dialTimeout = 30 * time.Second

	// Both products' default limits for one transaction.
	txnOpsMax   = 128
	txnBytesMax = 1 << 20
)

// A session owns the connections and whatever else a request has to release.
type session struct {
	request
	cleanUps []func()
}

func (s *session) atEnd(cleanUp func()) {
	s.cleanUps = append(s.cleanUps, cleanUp)
}

func (s *session) close() {
	for i := len(s.cleanUps) - 1; i >= 0; i-- {
		s.cleanUps[i]()
	}
}

// deadline bounds all calls of the request, so that a member that hangs fails it.
func (s *session) deadline(slack time.Duration) context.Context {
	limit := time.Duration(s.Seconds*float64(time.Second)) + slack
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	s.atEnd(cancel)
	return ctx
}

func (s *session) config(member int) clientv3.Config {
	config := clientv3.Config{
		Endpoints:   []string{s.Endpoints[member%len(s.Endpoints)]},
		DialTimeout: dialTimeout,
		DialOptions: []grpc.DialOption{grpc.WithBlock()},
		Username:    s.User,
		Password:    s.User,
	}
	if s.Certificates != "" {
		config.TLS = must(transport.TLSInfo{
			TrustedCAFile: filepath.Join(s.Certificates, "ca.crt"),
			CertFile:      filepath.Join(s.Certificates, "bench.crt"),
			KeyFile:       filepath.Join(s.Certificates, "bench.key"),
		}.ClientConfig())
	}
	return config
}

// connect opens a connection to one member. Member 0 is the leader.
func (s *session) connect(member int) *clientv3.Client {
	return s.open(s.config(member))
}

func (s *session) open(config clientv3.Config) *clientv3.Client {
	client := must(clientv3.New(config))
	s.atEnd(func() { client.Close() })
	return client
}

var (
	noise     string
	noiseOnce sync.Once
)

// randomValue returns bytes that do not compress, neither alone nor against their neighbours.
func randomValue(size int) string {
	noiseOnce.Do(func() {
		bytes := make([]byte, 32<<20)
		rand.New(rand.NewSource(7)).Read(bytes)
		noise = string(bytes)
	})
	at := rand.Intn(len(noise) - size)
	return noise[at : at+size]
}

// writeAll makes count puts in transactions, and tells written the revision of each.
func writeAll(ctx context.Context, kv clientv3.KV, count int, put func(int) clientv3.Op, written func(int, int64)) {
	for next := 0; next < count; {
		first, bytes := next, 0
		var puts []clientv3.Op
		for ; next < count && len(puts) < txnOpsMax && bytes < txnBytesMax; next++ {
			puts = append(puts, put(next))
			bytes += len(puts[len(puts)-1].ValueBytes())
		}
		revision := must(kv.Txn(ctx).Then(puts...).Commit()).Header.Revision
		for i := first; i < next; i++ {
			written(i, revision)
		}
	}
}
