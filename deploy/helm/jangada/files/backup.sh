#!/bin/bash
# backup.sh DIRECTORY KEEP: saves a backup of the cluster at ETCDCTL_ENDPOINTS, verifies it, and deletes all but the newest KEEP.
# It touches only files with the names that it gives. The image has bash and coreutils, and no find or grep.
set -euo pipefail
shopt -s nullglob

if (($# != 2)) || [[ ! $2 =~ ^[1-9][0-9]{0,5}$ ]]; then
  echo 'usage: backup.sh DIRECTORY KEEP, where KEEP is from 1 to 999999' >&2
  exit 1
fi
cd "$1"
keep=$2

# Left by a job that was killed.
rm -f -- jangada-????????T??????Z.db.unverified{,.part}

backup=jangada-$(date -u +%Y%m%dT%H%M%SZ).db
trap 'rm -f -- "$backup.unverified"' EXIT
jangada snapshot save "$backup.unverified"
jangada snapshot status "$backup.unverified" -w table
mv -- "$backup.unverified" "$backup"
sync .
echo "saved $backup"

# The names sort by time. The new backup stays even if a wrong clock makes it sort first.
older=()
for file in jangada-????????T??????Z.db; do
  [[ $file == "$backup" ]] || older+=("$file")
done
for ((i = 0; i < ${#older[@]} - (keep - 1); i++)); do
  rm -- "${older[i]}"
  echo "deleted ${older[i]}"
done
