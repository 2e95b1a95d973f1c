package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

// Each step is a process of the product's command line, from its start to its exit.
var commandCalls = []call{
	command("version"),
	command("get", key(0)),
	command("put", key(0), "value"),
	command("del", key(1)),
	command("txn"),
	command("lease grant", "600"),
	command("lease list"),
	command("lock", string(lockName), "true"),
	command("member list"),
	command("endpoint status"),
	command("endpoint health"),
	command("alarm list"),
	command("user list"),
	command("role list"),
	define("cmd-compaction", "command: compaction", 0, func(f *fixture) step {
		return func() time.Duration { return f.run("compaction", fmt.Sprint(f.newRevision())) }
	}),
	storeCommand("get --prefix", func(string) []string { return []string{prefix} }),
	storeCommand("endpoint hashkv", func(string) []string { return nil }),
	storeCommand("defrag", func(string) []string { return nil }),
	storeCommand("snapshot save", func(directory string) []string {
		return []string{filepath.Join(directory, "output")}
	}),
	storeCommand("snapshot status", func(directory string) []string {
		return []string{filepath.Join(directory, "snapshot")}
	}),
	storeCommand("snapshot restore", func(directory string) []string {
		return []string{filepath.Join(directory, "snapshot"), "--data-dir", filepath.Join(directory, "output")}
	}),
}

func commandName(words string) string {
	return "cmd-" + strings.NewReplacer(" --", "-", " ", "-").Replace(words)
}

func command(words string, arguments ...string) call {
	return define(commandName(words), "command: "+words, 0, func(f *fixture) step {
		f.undo = f.revokeAll
		f.fill(1, smallValueBytes)
		return func() time.Duration { return f.run(append(strings.Fields(words), arguments...)...) }
	})
}

// A storeCommand has a directory with the file "snapshot", and may create "output" in it.
func storeCommand(words string, arguments func(directory string) []string) call {
	return define(commandName(words), "command: "+words+", %s keys of 1 KiB", storeKeys, func(f *fixture) step {
		f.fillStore()
		directory := must(os.MkdirTemp(".", "command"))
		f.atEnd(func() { os.RemoveAll(directory) })
		if strings.HasPrefix(words, "snapshot") {
			f.run("snapshot", "save", filepath.Join(directory, "snapshot"))
		}
		return func() time.Duration {
			check(os.RemoveAll(filepath.Join(directory, "output")))
			return f.run(append(strings.Fields(words), arguments(directory)...)...)
		}
	})
}

func (f *fixture) run(arguments ...string) time.Duration {
	process := exec.CommandContext(f.ctx, f.Program, arguments...)
	process.Env = append(os.Environ(), "ETCDCTL_ENDPOINTS="+f.request.Endpoints[0], "ETCDCTL_COMMAND_TIMEOUT="+callTimeout.String())
	// The input of "txn": no comparison, one put, and nothing otherwise.
	process.Stdin = strings.NewReader("\nput " + key(0) + " value\n\n\n")
	var errors strings.Builder
	process.Stderr = &errors
	return timed(func() {
		err := process.Run()
		require(err == nil, "%s: %v: %s", process, err, errors.String())
	})
}
