package main

import (
	"context"
	"fmt"
	"math/rand"
	"time"

	"go.etcd.io/etcd/clientv3"
)

const (
	prefix          = "calls/"
	smallValueBytes = 256
	leaseSeconds    = 3600
	callTimeout     = 10 * time.Minute
)

// A call is one kind of request, which one client makes again and again.
type call struct {
	Name string `json:"name"`
	// Has a %s for the size, if the call has one.
	Description string `json:"description"`
	// The usual size, or 0.
	Size     int  `json:"size"`
	NeedsTLS bool `json:"needsTls"`

	// prepare writes the call's data, and returns its step.
	prepare func(*fixture) step
}

// A step makes the call once, checks the answer, and returns the time that counts.
type step func() time.Duration

func whole(operation func()) step {
	return func() time.Duration { return timed(operation) }
}

func define(name, description string, size int, prepare func(*fixture) step) call {
	return call{Name: name, Description: description, Size: size, prepare: prepare}
}

func allCalls() (all []call) {
	for _, group := range [][]call{kvCalls, watchCalls, leaseCalls, lockCalls, gatewayCalls, authCalls, commandCalls, storeCalls, clusterCalls} {
		all = append(all, group...)
	}
	return all
}

// A fixture is a call's client at the leader, and the state that its steps share.
type fixture struct {
	*session
	*clientv3.Client
	ctx  context.Context
	step step
	// undo removes what the call has left outside its keys.
	undo func()
}

var current *fixture

func listCalls(*session) any {
	return allCalls()
}

func prepareCall(s *session) any {
	for _, each := range allCalls() {
		if each.Name == s.Call {
			own := &session{request: s.request}
			current = &fixture{session: own, Client: own.connect(0), ctx: own.deadline(callTimeout), undo: func() {}}
			current.step = each.prepare(current)
			return s.Call
		}
	}
	panic(fmt.Sprintf("there is no call %q", s.Call))
}

// timeSteps returns the median step in milliseconds, and the number of steps. It takes at least one.
func timeSteps(s *session) any {
	var taken latencies
	for _, end := s.start(); len(taken) == 0 || time.Now().Before(end); {
		taken = append(taken, current.step())
	}
	return map[string]any{"millis": taken.percentile(50).Seconds() * 1e3, "steps": len(taken)}
}

// finishCall leaves an empty store, so that no call depends on those before it.
func finishCall(*session) any {
	f := current
	defer f.session.close()
	f.undo()
	must(f.Delete(f.ctx, prefix, clientv3.WithPrefix()))
	f.compactAt(f.newRevision())
	f.settle(f.followers())
	return f.Call
}

func (f *fixture) newRevision() int64 {
	return must(f.Put(f.ctx, "ready", "")).Header.Revision
}

func (f *fixture) compactAt(revision int64) {
	must(f.Compact(f.ctx, revision, clientv3.WithCompactPhysical()))
}

func key(i int) string {
	return fmt.Sprintf("%s%08d", prefix, i)
}

// fill writes count keys in random order, and returns the last revision.
func (f *fixture) fill(count, valueBytes int, options ...clientv3.OpOption) (last int64) {
	order := rand.Perm(count)
	writeAll(f.ctx, f, count, func(i int) clientv3.Op {
		return clientv3.OpPut(key(order[i]), randomValue(valueBytes), options...)
	}, func(_ int, revision int64) { last = revision })
	return last
}

// settle waits until every member has applied all writes, so that none of that work is timed.
func (f *fixture) settle(followers []*clientv3.Client) {
	for _, follower := range followers {
		must(follower.Get(f.ctx, "ready"))
	}
}

func (f *fixture) followers() (clients []*clientv3.Client) {
	for member := 1; member < len(f.request.Endpoints); member++ {
		clients = append(clients, f.connect(member))
	}
	return clients
}

// refilled returns a step that times only what follows its preparation.
func (f *fixture) refilled(prepare func() (operation func())) step {
	followers := f.followers()
	return func() time.Duration {
		operation := prepare()
		f.settle(followers)
		return timed(operation)
	}
}

func expect[T int | int64](what string, found T, expected int) {
	if found != T(expected) {
		panic(fmt.Sprintf("got %d %s instead of %d", found, what, expected))
	}
}
