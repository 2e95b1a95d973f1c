package main

import (
	"math/rand"

	"go.etcd.io/etcd/clientv3"
)

const fewKeys = 100

var kvCalls = []call{
	define("put", "put of %s bytes", smallValueBytes, putStep(1)),
	define("put-large", "put of %s KiB", 100, putStep(1<<10)),
	define("get", "get of %s bytes", smallValueBytes, getStep(1, 0)),
	define("get-large", "get of %s KiB", 100, getStep(1<<10, 0)),
	define("get-follower", "get of %s bytes at a follower", smallValueBytes, getStep(1, 1)),
	define("get-serializable", "serializable get of %s bytes at a follower", smallValueBytes, getStep(1, 1, clientv3.WithSerializable())),
	{Name: "tls-connect", Description: "new mutual-TLS connection and a get", NeedsTLS: true, prepare: func(f *fixture) step {
		f.fill(1, smallValueBytes)
		config := f.config(0)
		return whole(func() {
			client := must(clientv3.New(config))
			defer client.Close()
			expect("pairs", len(must(client.Get(f.ctx, key(0))).Kvs), 1)
		})
	}},
	define("swap", "get and compare-and-swap of %s bytes", smallValueBytes, func(f *fixture) step {
		f.fill(1, f.Size)
		return whole(func() {
			unchanged := clientv3.Compare(clientv3.ModRevision(key(0)), "=", must(f.Get(f.ctx, key(0))).Kvs[0].ModRevision)
			swap := f.Txn(f.ctx).If(unchanged).Then(clientv3.OpPut(key(0), randomValue(f.Size)))
			require(must(swap.Commit()).Succeeded, "a swap has failed")
		})
	}),
	define("txn-gets", "txn of 50 gets of %s bytes", smallValueBytes, txnStep(func(f *fixture, i int) clientv3.Op {
		return clientv3.OpGet(key(i))
	})),
	define("txn-puts", "txn of 50 puts of %s bytes", smallValueBytes, txnStep(func(f *fixture, i int) clientv3.Op {
		return clientv3.OpPut(key(i), randomValue(f.Size))
	})),
	define("list", "list of %s values of 2 KiB", 10_000, rangeStep(2<<10, func(f *fixture) {
		expect("pairs", len(f.list().Kvs), f.Size)
	})),
	define("list-keys", "list of %s keys without values", 10_000, rangeStep(smallValueBytes, func(f *fixture) {
		expect("pairs", len(f.list(clientv3.WithKeysOnly()).Kvs), f.Size)
	})),
	define("count", "count of %s keys", 10_000, rangeStep(smallValueBytes, func(f *fixture) {
		expect("keys", f.list(clientv3.WithCountOnly()).Count, f.Size)
	})),
	define("sorted", "the newest of %s keys, sorted by mod revision", 10_000, rangeStep(smallValueBytes, func(f *fixture) {
		newest := clientv3.WithSort(clientv3.SortByModRevision, clientv3.SortDescend)
		expect("pairs", len(f.list(newest, clientv3.WithLimit(1)).Kvs), 1)
	})),
	define("filtered", "range of %s keys with min_mod_revision", 10_000, func(f *fixture) step {
		f.fill(f.Size, smallValueBytes)
		recent := clientv3.WithMinModRev(must(f.Put(f.ctx, key(0), "")).Header.Revision)
		return whole(func() { expect("pairs", len(f.list(recent).Kvs), 1) })
	}),
	define("delete", "delete of one key with %s bytes", smallValueBytes, func(f *fixture) step {
		return f.refilled(func() func() {
			f.fill(1, f.Size)
			return func() { expect("deletions", must(f.Delete(f.ctx, key(0))).Deleted, 1) }
		})
	}),
	define("delete-range", "range delete of %s keys", 20_000, func(f *fixture) step {
		return f.refilled(func() func() {
			f.fill(f.Size, smallValueBytes)
			return func() { expect("deletions", must(f.Delete(f.ctx, prefix, clientv3.WithPrefix())).Deleted, f.Size) }
		})
	}),
	define("compact", "physical compaction of %s versions", 20_000, func(f *fixture) step {
		f.fill(f.Size, smallValueBytes)
		return f.refilled(func() func() {
			revision := f.fill(f.Size, smallValueBytes)
			return func() { f.compactAt(revision) }
		})
	}),
}

func putStep(unit int) func(*fixture) step {
	return func(f *fixture) step {
		return whole(func() { must(f.Put(f.ctx, key(rand.Intn(fewKeys)), randomValue(f.Size*unit))) })
	}
}

func getStep(unit, member int, options ...clientv3.OpOption) func(*fixture) step {
	return func(f *fixture) step {
		for i := 0; i < fewKeys; i++ {
			must(f.Put(f.ctx, key(i), randomValue(f.Size*unit)))
		}
		client := f.connect(member)
		f.settle([]*clientv3.Client{client})
		return whole(func() {
			expect("bytes", len(must(client.Get(f.ctx, key(rand.Intn(fewKeys)), options...)).Kvs[0].Value), f.Size*unit)
		})
	}
}

func txnStep(operation func(*fixture, int) clientv3.Op) func(*fixture) step {
	const keys, perTxn = 5000, 50
	return func(f *fixture) step {
		f.fill(keys, f.Size)
		return whole(func() {
			operations, first := make([]clientv3.Op, perTxn), rand.Intn(keys/perTxn)
			for i := range operations {
				operations[i] = operation(f, first+i*keys/perTxn)
			}
			expect("responses", len(must(f.Txn(f.ctx).Then(operations...).Commit()).Responses), perTxn)
		})
	}
}

func rangeStep(valueBytes int, read func(*fixture)) func(*fixture) step {
	return func(f *fixture) step {
		f.fill(f.Size, valueBytes)
		return whole(func() { read(f) })
	}
}

func (f *fixture) list(options ...clientv3.OpOption) *clientv3.GetResponse {
	return must(f.Get(f.ctx, prefix, append(options, clientv3.WithPrefix())...))
}
