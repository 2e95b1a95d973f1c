package main

import (
	"net"
	"time"

	"go.etcd.io/etcd/clientv3"
	pb "go.etcd.io/etcd/etcdserver/etcdserverpb"
)

var clusterCalls = []call{
	define("status", "Status", 0, func(f *fixture) step {
		return whole(func() { f.status(f.Client) })
	}),
	define("alarm", "Alarm list", 0, func(f *fixture) step {
		return whole(func() { expect("alarms", len(must(f.AlarmList(f.ctx)).Alarms), 0) })
	}),
	define("member-list", "MemberList", 0, func(f *fixture) step {
		return whole(func() { expect("members", len(must(f.MemberList(f.ctx)).Members), len(f.request.Endpoints)) })
	}),
	define("member-update", "MemberUpdate", 0, func(f *fixture) step {
		member := must(f.MemberList(f.ctx)).Members[0]
		return whole(func() { must(f.MemberUpdate(f.ctx, member.ID, member.PeerURLs)) })
	}),
	define("member-change", "MemberAdd of a learner and MemberRemove", 0, func(f *fixture) step {
		// etcd refuses a change until its members have been connected for five seconds.
		time.Sleep(5 * time.Second)
		used := map[string]bool{}
		return func() time.Duration {
			// A port that never answers. It differs each time, because etcd derives the ID from it.
			silent := must(net.Listen("tcp", "127.0.0.1:0"))
			for used[silent.Addr().String()] {
				silent.Close()
				silent = must(net.Listen("tcp", "127.0.0.1:0"))
			}
			used[silent.Addr().String()] = true
			defer silent.Close()
			urls := []string{"http://" + silent.Addr().String()}
			return timed(func() { must(f.MemberRemove(f.ctx, must(f.MemberAddAsLearner(f.ctx, urls)).Member.ID)) })
		}
	}),
	define("move-leader", "MoveLeader", 0, func(f *fixture) step {
		leader, successor := f.Client, f.connect(1)
		return func() time.Duration {
			must(successor.Put(f.ctx, key(0), ""))
			target := f.status(successor).Header.MemberId
			defer func() { leader, successor = successor, leader }()
			return timed(func() { must(leader.MoveLeader(f.ctx, target)) })
		}
	}),
}

func (f *fixture) status(client *clientv3.Client) *pb.StatusResponse {
	return must(pb.NewMaintenanceClient(client.ActiveConnection()).Status(f.ctx, &pb.StatusRequest{}))
}
