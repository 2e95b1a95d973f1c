package main

import (
	"context"
	"fmt"
	"math/rand"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/clientv3"
	pb "go.etcd.io/etcd/etcdserver/etcdserverpb"
)

const (
	clientsPerConnection = 50
	verifiedPerPage      = 1000
)

// The keys of the closed loops, and the highest revision that was acknowledged for each.
var (
	loopKeys     []string
	acknowledged []atomic.Int64
)

func (s *session) ensureKeys() {
	if len(loopKeys) != s.Keys {
		loopKeys, acknowledged = make([]string, s.Keys), make([]atomic.Int64, s.Keys)
		for i := range loopKeys {
			loopKeys[i] = fmt.Sprintf("key-%020d", i)
		}
	}
}

func acknowledge(key int, revision int64) {
	for {
		known := acknowledged[key].Load()
		if known >= revision || acknowledged[key].CompareAndSwap(known, revision) {
			return
		}
	}
}

func fillKeys(s *session) any {
	s.ensureKeys()
	writeAll(s.deadline(time.Hour), s.connect(0), s.Keys, func(i int) clientv3.Op {
		return clientv3.OpPut(loopKeys[i], randomValue(s.ValueBytes))
	}, acknowledge)
	return s.Keys
}

// closedLoop has each client repeat its operation, with one in flight. Connections are dealt out
// from the member after the leader, so that both products have as many clients on their leader.
func (s *session) closedLoop(newClient func(context.Context, *clientv3.Client) func()) summary {
	s.ensureKeys()
	members := len(s.Endpoints)
	if s.LeaderOnly {
		members = 1
	}
	var connections []*clientv3.Client
	for i := 0; i < members && i < s.Clients || i < s.Clients/clientsPerConnection; i++ {
		connections = append(connections, s.connect((i+1)%members))
	}
	ctx := s.deadline(time.Minute + time.Duration(s.Operations)*time.Millisecond)
	operations, taken := make([]func(), s.Clients), make([]latencies, s.Clients)
	inParallel(s.Clients, func(i int) { operations[i] = newClient(ctx, connections[i%len(connections)]) })
	var left atomic.Int64
	left.Store(int64(s.Operations - s.Clients))
	began, end := s.start()
	inParallel(s.Clients, func(i int) {
		for len(taken[i]) == 0 || left.Add(-1) >= 0 || time.Now().Before(end) {
			taken[i] = append(taken[i], timed(operations[i]))
		}
	})
	return summarize(time.Since(began), taken...)
}

func putLoop(s *session) any {
	return s.closedLoop(func(ctx context.Context, client *clientv3.Client) func() {
		return func() {
			key := rand.Intn(s.Keys)
			acknowledge(key, must(client.Put(ctx, loopKeys[key], randomValue(s.ValueBytes))).Header.Revision)
		}
	})
}

func getLoop(s *session) any {
	return s.closedLoop(func(ctx context.Context, client *clientv3.Client) func() {
		return func() {
			key, seen := rand.Intn(s.Keys), int64(0)
			for _, pair := range must(client.Get(ctx, loopKeys[key])).Kvs {
				seen = pair.ModRevision
			}
			if seen < acknowledged[key].Load() {
				panic("stale read of " + loopKeys[key])
			}
		}
	})
}

func renewLoop(s *session) any {
	return s.closedLoop(newRenewer)
}

// newRenewer grants a lease, and returns the step that renews it on a stream of its own.
func newRenewer(ctx context.Context, client *clientv3.Client) func() {
	renewal := &pb.LeaseKeepAliveRequest{ID: int64(must(client.Grant(ctx, leaseSeconds)).ID)}
	stream := must(pb.NewLeaseClient(client.ActiveConnection()).LeaseKeepAlive(ctx))
	return func() {
		check(stream.Send(renewal))
		require(must(stream.Recv()).TTL > 0, "a lease expired although it was renewed")
	}
}

// verifyKeys reads all keys back, and returns how many were acknowledged.
func verifyKeys(s *session) any {
	s.ensureKeys()
	ctx, client, found := s.deadline(time.Hour), s.connect(0), 0
	stored := map[string]int64{}
	for i, key := range loopKeys {
		if i%verifiedPerPage == 0 {
			end := clientv3.WithRange(fmt.Sprintf("key-%020d", i+verifiedPerPage))
			stored = map[string]int64{}
			for _, pair := range must(client.Get(ctx, key, end, clientv3.WithKeysOnly())).Kvs {
				stored[string(pair.Key)] = pair.ModRevision
			}
		}
		if revision := acknowledged[i].Load(); revision != 0 {
			require(stored[key] == revision, "%s was acknowledged at revision %d, but has %d", key, revision, stored[key])
			found++
		}
	}
	return found
}
