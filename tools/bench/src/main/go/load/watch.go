package main

import (
	"context"
	"time"

	"go.etcd.io/etcd/clientv3"
	pb "go.etcd.io/etcd/etcdserver/etcdserverpb"
)

var watchCalls = []call{
	define("watch-event", "put of %s bytes to its event", smallValueBytes, func(f *fixture) step {
		watch := openWatch(f.ctx, f.Client, key(0))
		return whole(func() {
			must(f.Put(f.ctx, key(0), randomValue(f.Size)))
			expect("events", len((<-watch).Events), 1)
		})
	}),
	define("watch-wide", "put to the last event of %s watchers", 1000, func(f *fixture) step {
		stream := f.watchStream(f.ctx)
		createWatches(stream, f.Size, func(int) string { return key(0) })
		return whole(func() {
			must(f.Put(f.ctx, key(0), randomValue(smallValueBytes)))
			for i := 0; i < f.Size; i++ {
				expect("events", len(must(stream.Recv()).Events), 1)
			}
		})
	}),
	define("watch-create", "create %s watches", 5000, func(f *fixture) step {
		return func() time.Duration {
			ctx, cancel := context.WithCancel(f.ctx)
			defer cancel()
			stream := f.watchStream(ctx)
			return timed(func() { createWatches(stream, f.Size, key) })
		}
	}),
	define("watch-history", "a watch reads %s past events", 10_000, func(f *fixture) step {
		first := f.newRevision() + 1
		f.fill(f.Size, smallValueBytes)
		return whole(func() {
			ctx, cancel := context.WithCancel(f.ctx)
			defer cancel()
			watch, events := f.Watch(ctx, prefix, clientv3.WithPrefix(), clientv3.WithRev(first)), 0
			for events < f.Size {
				response := <-watch
				require(len(response.Events) > 0, "a watch has ended: %v", response.Err())
				events += len(response.Events)
			}
			expect("events", events, f.Size)
		})
	}),
	define("watch-progress", "progress request on a stream of %s watches", 100, func(f *fixture) step {
		stream := f.watchStream(f.ctx)
		createWatches(stream, f.Size, func(int) string { return key(0) })
		// etcd reports no progress for a watch that starts after the current revision.
		revision := f.newRevision()
		progress := &pb.WatchRequest_ProgressRequest{ProgressRequest: &pb.WatchProgressRequest{}}
		return whole(func() {
			check(stream.Send(&pb.WatchRequest{RequestUnion: progress}))
			require(must(stream.Recv()).Header.Revision >= revision, "the progress is stale")
		})
	}),
}

// openWatch returns when the member has created the watch.
func openWatch(ctx context.Context, client *clientv3.Client, key string, options ...clientv3.OpOption) clientv3.WatchChan {
	watch := client.Watch(ctx, key, append(options, clientv3.WithCreatedNotify())...)
	response := <-watch
	require(response.Created, "a watch was not created: %v", response.Err())
	return watch
}

// The client's Watcher creates one watch at a time and gives each a goroutine, which would take most
// of the time of the calls with many.
func (f *fixture) watchStream(ctx context.Context) pb.Watch_WatchClient {
	return must(pb.NewWatchClient(f.ActiveConnection()).Watch(ctx))
}

func createWatches(stream pb.Watch_WatchClient, count int, key func(int) string) {
	inParallel(2, func(task int) {
		for i := 0; i < count; i++ {
			if task == 0 {
				create := &pb.WatchCreateRequest{Key: []byte(key(i))}
				check(stream.Send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: create}}))
			} else {
				response := must(stream.Recv())
				require(response.Created && !response.Canceled, "a watch was not created: %s", response.CancelReason)
			}
		}
	})
}
