// The client of "jangada bench faults": etcd's Go client with its default settings.
//
// It takes the endpoints as arguments, and starts a put and a linearizable get every 50 ms until its
// standard input ends. For each call it prints the start and the end in Unix milliseconds, the kind
// of the call, and "ok" or the error, separated by tabs.
package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"os"
	"strings"
	"sync"
	"time"

	"go.etcd.io/etcd/clientv3"
)

const (
	interval = 50 * time.Millisecond
	deadline = 2 * time.Second

	// Coprime with the number of members, so that round robin sends large puts to each of them.
	largeEvery = 4
	largeBytes = 3000
)

func main() {
	client, err := clientv3.New(clientv3.Config{Endpoints: os.Args[1:]})
	if err != nil {
		log.Fatal(err)
	}
	stop := make(chan struct{})
	go func() {
		io.Copy(io.Discard, os.Stdin)
		close(stop)
	}()

	var calls sync.WaitGroup
	start := func(kind string, op clientv3.Op) {
		calls.Add(1)
		go func() {
			defer calls.Done()
			began := time.Now()
			ctx, cancel := context.WithTimeout(context.Background(), deadline)
			defer cancel()
			outcome := "ok"
			if _, err := client.Do(ctx, op); err != nil {
				outcome = fmt.Sprintf("%q", err)
			}
			fmt.Printf("%d\t%d\t%s\t%s\n", began.UnixMilli(), time.Now().UnixMilli(), kind, outcome)
		}()
	}

	ticks := time.Tick(interval)
	for n := 0; ; n++ {
		select {
		case <-stop:
			calls.Wait()
			return
		case <-ticks:
		}
		if n%largeEvery == 0 {
			start("large put", clientv3.OpPut("large", strings.Repeat("v", largeBytes)))
		} else {
			start("put", clientv3.OpPut("small", "v"))
		}
		start("get", clientv3.OpGet("small"))
	}
}
