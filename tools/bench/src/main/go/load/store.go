package main

import (
	"io"

	pb "go.etcd.io/etcd/etcdserver/etcdserverpb"
)

const storeKeys, storeValueBytes = 20_000, 1 << 10

// The calls whose work is the whole store.
var storeCalls = []call{
	define("hashkv", "HashKV of %s keys of 1 KiB", storeKeys, storeStep(func(f *fixture) {
		must(f.maintenance().HashKV(f.ctx, &pb.HashKVRequest{}))
	})),
	define("hash", "Hash of %s keys of 1 KiB", storeKeys, storeStep(func(f *fixture) {
		must(f.maintenance().Hash(f.ctx, &pb.HashRequest{}))
	})),
	define("snapshot", "Snapshot of %s keys of 1 KiB", storeKeys, storeStep(func(f *fixture) {
		stream := must(f.Snapshot(f.ctx))
		defer stream.Close()
		require(must(io.Copy(io.Discard, stream)) > int64(f.Size*storeValueBytes), "the snapshot is too small")
	})),
	define("defragment", "Defragment of %s keys of 1 KiB", storeKeys, storeStep((*fixture).defragment)),
}

func storeStep(operation func(*fixture)) func(*fixture) step {
	return func(f *fixture) step {
		f.fillStore()
		return whole(func() { operation(f) })
	}
}

// etcd's file would otherwise still have the size that earlier calls gave it.
func (f *fixture) fillStore() {
	f.defragment()
	f.fill(f.Size, storeValueBytes)
}

func (f *fixture) defragment() {
	must(f.maintenance().Defragment(f.ctx, &pb.DefragmentRequest{}))
}

// The client's own methods would open a new connection for each call.
func (f *fixture) maintenance() pb.MaintenanceClient {
	return pb.NewMaintenanceClient(f.ActiveConnection())
}
