#!/bin/bash
# restore.sh [FLAG]... <BACKUP: creates this pod's data directory from a backup. The flags go to "jangada snapshot restore".
# The directory gets its name only when it is complete, because await-restore.sh then lets the member start.
set -euo pipefail

data=${ETCD_DATA_DIR:?}
if [[ -e $data ]]; then
  echo "$data exists, and a restore never replaces data; delete the member's volume first" >&2
  exit 1
fi

work=$data.restoring
rm -rf -- "$work"
mkdir -m 700 -- "$work"
trap 'rm -rf -- "$work"' EXIT
cat >"$work/backup.db"
jangada snapshot restore "$work/backup.db" --data-dir "$work/data" --name "${ETCD_NAME:?}" \
  --initial-cluster "${ETCD_INITIAL_CLUSTER:?}" --initial-cluster-token "${ETCD_INITIAL_CLUSTER_TOKEN:?}" \
  --initial-advertise-peer-urls "${ETCD_INITIAL_ADVERTISE_PEER_URLS:?}" "$@"
rm -- "$work/backup.db"
mv -T -- "$work/data" "$data"
sync "${data%/*}"
