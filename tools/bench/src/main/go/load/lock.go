package main

import (
	"go.etcd.io/etcd/etcdserver/api/v3election/v3electionpb"
	"go.etcd.io/etcd/etcdserver/api/v3lock/v3lockpb"
)

var lockName = []byte(prefix + "lock")

var lockCalls = []call{
	define("lock", "Lock and Unlock", 0, func(f *fixture) step {
		f.undo = f.revokeAll
		locks, lease := v3lockpb.NewLockClient(f.ActiveConnection()), int64(f.grant())
		return whole(func() {
			held := must(locks.Lock(f.ctx, &v3lockpb.LockRequest{Name: lockName, Lease: lease}))
			must(locks.Unlock(f.ctx, &v3lockpb.UnlockRequest{Key: held.Key}))
		})
	}),
	define("campaign", "Campaign and Resign", 0, func(f *fixture) step {
		elections, campaign := f.candidate()
		return whole(func() { must(elections.Resign(f.ctx, &v3electionpb.ResignRequest{Leader: campaign()})) })
	}),
	define("election-leader", "Leader of an election", 0, func(f *fixture) step {
		elections, campaign := f.candidate()
		campaign()
		return whole(func() { must(elections.Leader(f.ctx, &v3electionpb.LeaderRequest{Name: lockName})) })
	}),
	define("proclaim", "Proclaim of %s bytes to Observe", smallValueBytes, func(f *fixture) step {
		elections, campaign := f.candidate()
		leader := campaign()
		observer := must(elections.Observe(f.ctx, &v3electionpb.LeaderRequest{Name: lockName}))
		must(observer.Recv())
		return whole(func() {
			value := randomValue(f.Size)
			must(elections.Proclaim(f.ctx, &v3electionpb.ProclaimRequest{Leader: leader, Value: []byte(value)}))
			// etcd may send the value before again.
			for string(must(observer.Recv()).Kv.Value) != value {
			}
		})
	}),
}

func (f *fixture) candidate() (v3electionpb.ElectionClient, func() *v3electionpb.LeaderKey) {
	f.undo = f.revokeAll
	elections := v3electionpb.NewElectionClient(f.ActiveConnection())
	request := &v3electionpb.CampaignRequest{Name: lockName, Lease: int64(f.grant())}
	return elections, func() *v3electionpb.LeaderKey { return must(elections.Campaign(f.ctx, request)).Leader }
}
