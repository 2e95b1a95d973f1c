package main

import (
	"fmt"
	"sync"
)

// Any failed call fails its whole request, so errors travel as panics, which serve reports.

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func require(condition bool, format string, values ...any) {
	if !condition {
		panic(fmt.Sprintf(format, values...))
	}
}

// inParallel runs count tasks at once, and passes the first failure on when all have ended.
func inParallel(count int, task func(int)) {
	var running sync.WaitGroup
	failures := make(chan any, count)
	for i := 0; i < count; i++ {
		running.Add(1)
		go func(i int) {
			defer running.Done()
			defer func() {
				if failure := recover(); failure != nil {
					failures <- failure
				}
			}()
			task(i)
		}(i)
	}
	running.Wait()
	if len(failures) > 0 {
		panic(<-failures)
	}
}
