package main

import (
	"math/rand"

	"go.etcd.io/etcd/clientv3"
)

var leaseCalls = []call{
	define("lease-grant", "lease grant and revoke", 0, func(f *fixture) step {
		return whole(func() { must(f.Revoke(f.ctx, f.grant())) })
	}),
	define("keep-alive", "lease keep-alive at the leader", 0, keepAliveStep(0)),
	define("keep-alive-follower", "lease keep-alive at a follower", 0, keepAliveStep(1)),
	define("time-to-live", "TimeToLive with keys, among %s leases", 5000, func(f *fixture) step {
		leases := f.grantMany()
		writeAll(f.ctx, f, 2*f.Size, func(i int) clientv3.Op {
			return clientv3.OpPut(key(i), "", clientv3.WithLease(leases[i/2]))
		}, func(int, int64) {})
		return whole(func() {
			lease := leases[rand.Intn(f.Size)]
			expect("keys", len(must(f.TimeToLive(f.ctx, lease, clientv3.WithAttachedKeys())).Keys), 2)
		})
	}),
	define("lease-list", "list of %s leases", 5000, func(f *fixture) step {
		f.grantMany()
		return whole(func() { expect("leases", len(must(f.Leases(f.ctx)).Leases), f.Size) })
	}),
	define("lease-revoke", "revoke of a lease with %s keys", 10_000, func(f *fixture) step {
		return f.refilled(func() func() {
			lease := f.grant()
			f.fill(f.Size, smallValueBytes, clientv3.WithLease(lease))
			return func() { must(f.Revoke(f.ctx, lease)) }
		})
	}),
}

const parallelGrants = 200

func keepAliveStep(member int) func(*fixture) step {
	return func(f *fixture) step {
		f.undo = f.revokeAll
		return whole(newRenewer(f.ctx, f.connect(member)))
	}
}

func (f *fixture) grant() clientv3.LeaseID {
	return must(f.Grant(f.ctx, leaseSeconds)).ID
}

func (f *fixture) grantMany() []clientv3.LeaseID {
	f.undo = f.revokeAll
	leases := make([]clientv3.LeaseID, f.Size)
	inParallel(parallelGrants, func(first int) {
		for i := first; i < len(leases); i += parallelGrants {
			leases[i] = f.grant()
		}
	})
	return leases
}

func (f *fixture) revokeAll() {
	leases := must(f.Leases(f.ctx)).Leases
	inParallel(parallelGrants, func(first int) {
		for i := first; i < len(leases); i += parallelGrants {
			must(f.Revoke(f.ctx, leases[i].ID))
		}
	})
}
