package main

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"

	"go.etcd.io/etcd/clientv3"
)

var gatewayCalls = []call{
	define("gateway-put", "JSON gateway: put of %s bytes", smallValueBytes, func(f *fixture) step {
		return f.post("put", map[string][]byte{"key": []byte(key(0)), "value": []byte(randomValue(f.Size))}, 0)
	}),
	define("gateway-get", "JSON gateway: get of %s bytes", smallValueBytes, func(f *fixture) step {
		f.fill(1, f.Size)
		return f.post("range", map[string][]byte{"key": []byte(key(0))}, f.Size)
	}),
	define("gateway-list", "JSON gateway: list of %s values of 2 KiB", 1000, func(f *fixture) step {
		f.fill(f.Size, 2<<10)
		all := map[string][]byte{"key": []byte(prefix), "range_end": []byte(clientv3.GetPrefixRangeEnd(prefix))}
		return f.post("range", all, f.Size*2<<10)
	}),
	define("health", "GET /health", 0, func(f *fixture) step {
		return whole(func() { readBody(must(http.Get(f.request.Endpoints[0]+"/health")), 1) })
	}),
	define("metrics", "GET /metrics", 0, func(f *fixture) step {
		return whole(func() { readBody(must(http.Get(f.request.Endpoints[0]+"/metrics")), 1) })
	}),
}

func (f *fixture) post(method string, fields map[string][]byte, bytesMin int) step {
	url, body := f.request.Endpoints[0]+"/v3/kv/"+method, must(json.Marshal(fields))
	return whole(func() { readBody(must(http.Post(url, "application/json", bytes.NewReader(body))), bytesMin) })
}

func readBody(response *http.Response, bytesMin int) {
	defer response.Body.Close()
	size := must(io.Copy(io.Discard, response.Body))
	require(response.StatusCode == http.StatusOK && size >= int64(bytesMin), "got %s with %d bytes", response.Status, size)
}
