#!/bin/bash
# await-restore.sh MARKER: the init container of a restore from a file. It keeps the member from founding an empty cluster until
# restore.sh has created its data directory. The file MARKER exists once the cluster does, and a member then joins that instead.
set -euo pipefail
# Process 1 has no default signal handlers.
trap 'exit 143' TERM

founded=${1:?}
data=${ETCD_DATA_DIR:?}
[[ ! -d $data && ! -e $founded ]] || exit 0
echo "waiting for a backup; run: kubectl exec -i ${ETCD_NAME:?} -c restore -- ${0%/*}/restore.sh <FILE"
until [[ (-d $data || -e $founded) && ! -e $data.restoring ]]; do sleep 1; done
# The end of this container kills restore.sh, so let that report its exit status first.
sleep 1
