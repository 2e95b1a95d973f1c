#!/bin/bash
# The init container of a restore: keeps the member from founding an empty cluster until restore.sh has created its data directory.
set -euo pipefail
# Process 1 has no default signal handlers.
trap 'exit 143' TERM

data=${ETCD_DATA_DIR:?}
[[ ! -d $data ]] || exit 0
echo "waiting for a backup; run: kubectl exec -i ${ETCD_NAME:?} -c restore -- ${0%/*}/restore.sh <FILE"
until [[ -d $data && ! -e $data.restoring ]]; do sleep 1; done
# The end of this container kills restore.sh, so let that report its exit status first.
sleep 1
