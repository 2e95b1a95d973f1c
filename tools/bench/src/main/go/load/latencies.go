package main

import (
	"sort"
	"time"
)

type latencies []time.Duration

// A summary has the names of the benchmark's LoadMeasurement.
type summary struct {
	Operations int     `json:"operations"`
	Seconds    float64 `json:"seconds"`
	P50Micros  int64   `json:"p50Micros"`
	P99Micros  int64   `json:"p99Micros"`
}

func summarize(elapsed time.Duration, parts ...latencies) summary {
	var all latencies
	for _, part := range parts {
		all = append(all, part...)
	}
	return summary{len(all), elapsed.Seconds(), all.percentile(50).Microseconds(), all.percentile(99).Microseconds()}
}

func (l latencies) percentile(percent int) time.Duration {
	require(len(l) > 0, "no operation has ended in time")
	sort.Slice(l, func(i, j int) bool { return l[i] < l[j] })
	return l[(len(l)-1)*percent/100]
}

func timed(operation func()) time.Duration {
	began := time.Now()
	operation()
	return time.Since(began)
}
