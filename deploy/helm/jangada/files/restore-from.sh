#!/bin/bash
# restore-from.sh MARKER FLAG...: the init container of a restore from a continuous backup. The flags go to "jangada snapshot restore".
# Only pod 0 restores, and the others join it, so they cannot disagree on the moment. The file MARKER exists once the cluster does.
set -euo pipefail
# Process 1 has no default signal handlers.
trap 'exit 143' TERM

founded=${1:?}
shift
data=${ETCD_DATA_DIR:?}
work=$data.restoring
rm -rf -- "$work"
[[ ! -d $data ]] || exit 0
if [[ -e $founded ]]; then
  echo 'not restoring: the cluster has been founded, and this pod joins it'
  exit 0
fi
if [[ ${ETCD_NAME:?} != *-0 ]]; then
  echo "not restoring: this pod joins ${ETCD_NAME%-*}-0, which restores"
  exit 0
fi

# The directory gets its name only when it is complete. Bash runs its trap during "wait", but not during a command.
jangada snapshot restore --data-dir "$work" --name "$ETCD_NAME" \
  --initial-cluster "$ETCD_NAME=${ETCD_INITIAL_ADVERTISE_PEER_URLS:?}" --initial-cluster-token "${ETCD_INITIAL_CLUSTER_TOKEN:?}" \
  --initial-advertise-peer-urls "$ETCD_INITIAL_ADVERTISE_PEER_URLS" "$@" &
wait $!
mv -T -- "$work" "$data"
sync "${data%/*}"
