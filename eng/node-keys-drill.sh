#!/usr/bin/env bash
# Rehearses "Replace all node keys" of docs/operations/members.md on a temporary network that has rotated before.
# Objects of every stage must then read back through each node, and from a restored backup.
#   QUIL=./quil  BASE_PORT=18600  REPLACE="n1 n2 n3"  PATIENCE=600 (seconds per step)  KEEP=
set -euo pipefail
cd "$(dirname "$0")/.."
read -ra quil <<<"${QUIL:-./quil}"
source eng/drill.sh
network='' stages=()

q() { "${quil[@]}" "$@" --home "$home"; }
before_exit() { [ -z "$network" ] || q stop || true; }
while_waiting() { kill -0 "$network" 2>/dev/null || fail "quil up ended: $(tail -3 "$home.log")"; }
all_ready() { local node; for node in n1 n2 n3; do wait_for "$node to be ready" is_ready $node; done; }
rotate() { q account rotate --yes --phrase-file "$work/words" "$@"; }

start() {
  "${quil[@]}" up --home "$home" --base-port "$port" >"$home.log" 2>&1 &
  network=$!
  all_ready
}

refused() { # a part of the message, command...
  local reason=$1; shift
  if q "$@" >"$work/last" 2>&1 || ! grep -q "$reason" "$work/last"; then fail "quil $*: $(cat "$work/last")"; fi
}

store() { # stage, node
  head -c 200000 /dev/urandom >"$work/$1"
  q fs cp "$work/$1" "fs://drill/$1" --node "$2" >/dev/null
  stages+=("$1")
}

compare() { # nodes
  local node stage
  for node; do
    for stage in "${stages[@]}"; do
      q fs cat "drill/$stage" --node "$node" | cmp -s - "$work/$stage" || fail "$stage differs through $node"
    done
  done
}

start
q fs mb drill
store first n1
(umask 077 && q account phrase --new >"$work/words")
rotate
refused 'cannot exclude itself' shard revoke n1 --node n1
refused 'does not name' shard revoke n9

for node in ${REPLACE:-n1 n2 n3}; do
  say "replacing the key of $node"
  other=n$((${node#n} % 3 + 1))
  q shard revoke "$node" --node $other
  refused 'no majority' shard revoke "n$((${other#n} % 3 + 1))" --node $other
  store "without-$node" $other
  q lab kill "$node"
  mv "$home/$node" "$work/$node-revoked"
  q shard replace "$node"
  all_ready
done

rotate --compromised
store rotated n1
q shard members
compare n1 n2 n3

say "restoring a backup"
q backup create "$work/backup"
q stop
wait "$network"
home=$work/restored network=''
q backup restore "$work/backup"
start
compare n1
say "passed"
