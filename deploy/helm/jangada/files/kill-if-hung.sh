#!/bin/bash
# kill-if-hung.sh NAMESPACE/NAME SECONDS: runs before the kubelet sends SIGTERM, and kills this pod's member if its port is open but
# does not respond in time. The kubelet stops probing a deleted pod, so it would give a hung member the whole grace period.
set -u

statefulset=${1:?} seconds=${2:?}
timeout "$seconds" bash -c 'exec 3<>/dev/tcp/127.0.0.1/2381 && printf "GET /livez HTTP/1.1\r\nHost: localhost\r\n\r\n" >&3 && read -r <&3'
(($? == 124)) || exit 0

for process in /proc/[0-9]*; do
  if mapfile -d '' words <"$process/cmdline" && [[ " ${words[*]} " == *" --kubernetes-statefulset=$statefulset "* ]]; then
    kill -KILL "${process#/proc/}"
  fi
done
