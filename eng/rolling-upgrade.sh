#!/usr/bin/env bash
# Rehearses docs/operations/upgrades.md on a temporary network. Four nodes of an old program are replaced one at a time while a client
# writes through all of them, and one is put back. Every acknowledged object must then be readable through each node.
#   eng/rolling-upgrade.sh OLD NEW    each a checkout, a folder of eng/earlier-release.sh, or a quil executable
#   BASE_PORT=18600  PAUSE=1 (seconds between writes)  PATIENCE=600 (seconds per step)  KEEP=
#   WITHOUT=1    finish while n4 still runs the old program, and upgrade it afterwards
#   APART=1      OLD is too old to run beside NEW: three nodes are replaced, and requests may fail meanwhile
set -euo pipefail
[ $# = 2 ] || { echo "usage: $0 OLD NEW" >&2; exit 2; }
source "$(dirname "$0")/drill.sh"
old=$1 new=$2 pids=() nodes=(1 2 3 4)
[ -z "${APART:-}" ] || nodes=(1 2 3)

become() { # program, arguments...
  if [ -d "$1" ]; then exec "$1/quil" "${@:2}"; else exec "$@"; fi
}
q() { (become "$new" "$@" --home "$home"); }
s3() { # node, path, options...
  http --aws-sigv4 aws:amz:us-east-1:s3 -K "$work/credentials" -H 'x-amz-content-sha256: UNSIGNED-PAYLOAD' \
    "${@:3}" "http://127.0.0.1:$(port_of "$1")/rolling$2"
}
writes_through() { grep -c "^$1-" "$work/acknowledged" || true; }
has_more_than() { [ "$(writes_through "$1")" -gt "$2" ]; }
level_of() { # node, and "highest" for what its program supports
  http --unix-socket "$home/n$1/quil.sock" http://localhost/api/v1/upgrade | grep -o "\"${2:-level}\":[0-9]*" | cut -d: -f2
}
has_level() { [ "$(level_of "$1")" = "$2" ]; }

checksums() { # Opening the journal raises a counter in its 100-byte header.
  find "$home/n$1/data" -type f ! -name '*lock' ! -name journal.db -exec cksum {} + | sort
  tail -c +101 "$home/n$1/data/journal.db" | cksum
}

start() { become "$2" run --config "$home/n$1/node.conf" >>"$work/n$1.log" 2>&1 & pids[$1]=$!; }
stop() { kill "${pids[$1]}"; wait "${pids[$1]}" || fail "n$1 did not stop cleanly"; }

serves() {
  wait_for "n$1 to be ready" is_ready "$1"
  wait_for "writes through n$1" has_more_than "$1" $(($(writes_through "$1") + 1))
}

replace() { # node, program
  say "restarting n$1 with $2"
  stop "$1"
  start "$1" "$2"
  serves "$1"
}

write() {
  local count=0 node size
  until [ -e "$work/enough" ]; do
    count=$((count + 1)) node=$((count % ${#nodes[@]} + 1)) size=$((count % 15 ? (count % 3 ? 700 : 70000) : 1200000))
    head -c $size /dev/urandom >"$work/objects/$node-$count"
    if s3 $node "/$node-$count" -T "$work/objects/$node-$count" >>"$work/write-errors" 2>&1; then echo "$node-$count"; fi
    sleep "${PAUSE:-1}"
  done
}

compare() {
  local key keys
  keys=$(cat "$work/acknowledged")
  for key in $keys; do
    s3 "$1" "/$key" --retry 5 -o "$work/back" || fail "n$1 lacks $key"
    cmp -s "$work/back" "$work/objects/$key" || fail "$key differs through n$1"
  done
  say "n$1 returned all $(wc -w <<<"$keys") acknowledged objects"
}

is_refused_for() {
  [ -n "$level_rises" ] || return 0
  local status=0
  q upgrade finish >"$work/refusal" 2>&1 || status=$?
  { [ $status = 5 ] && grep -q "$1" "$work/refusal"; } || fail "finish ended with $status: $(cat "$work/refusal")"
  say "$(head -1 "$work/refusal")"
}

old_program_refuses() {
  local before status=0
  stop "$1"
  before=$(checksums "$1")
  start "$1" "$old"
  wait_for "the old program to refuse the home" has_ended "${pids[$1]}"
  wait "${pids[$1]}" || status=$?
  [ $status = 2 ] || fail "the old program ended with $status"
  [ "$before" = "$(checksums "$1")" ] || fail "the old program changed the data of n$1"
  say "the old program refuses n$1 and changes nothing: $(tail -2 "$work/n$1.log" | tr '\n' ' ')"
  start "$1" "$new"
}

names_older() { { q status || true; } 2>&1 | grep "an older release runs on $1"; }

replace_beside() {
  old_highest=$(level_of 1 highest)
  replace 1 "$new"
  [ "$(level_of 1 highest)" != "$old_highest" ] || level_rises=''
  replace 2 "$new"
  is_refused_for n3
  replace 3 "$new"
  replace 2 "$old"
  compare 2
  replace 2 "$new"
  is_refused_for n4
  if [ -n "${WITHOUT:-}" ]; then
    q upgrade finish --without n4
    serves 1
    replace 4 "$new"
  else
    replace 4 "$new"
    q upgrade finish
  fi
}

replace_apart() { # Only the side with two nodes can take writes.
  stop 1
  start 1 "$new"
  wait_for "n1 to name the older members" names_older 'n[23], n[23]'
  wait_for "writes through n3" has_more_than 3 $(($(writes_through 3) + 1))
  stop 2
  start 2 "$new"
  wait_for "writes through n1" has_more_than 1 $(($(writes_through 1) + 1))
  replace 3 "$new"
  compare 3
  old_program_refuses 2
  serves 2
  q upgrade finish
}

say "starting ${#nodes[@]} nodes with $old"
(become "$old" init --nodes ${#nodes[@]} --base-port "$port" --home "$home") >/dev/null
for node in "${nodes[@]}"; do start "$node" "$old"; done
for node in "${nodes[@]}"; do wait_for "n$node to be ready" is_ready "$node"; done
keys=$(q env | grep AWS_)
eval "$keys"
echo "user = \"$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY\"" >"$work/credentials"
s3 1 "" -X PUT --retry 5 >/dev/null
mkdir "$work/objects"
: >"$work/acknowledged"
write >>"$work/acknowledged" &
writer=$!
serves 1

level_rises=yes
if [ -n "${APART:-}" ]; then replace_apart; else replace_beside; fi
level=$(level_of 1)
for node in "${nodes[@]}"; do wait_for "n$node to reach $level" has_level "$node" "$level"; done
[ -z "$level_rises" ] || old_program_refuses 3
serves 3

touch "$work/enough"
wait $writer
for node in "${nodes[@]}"; do compare "$node"; done
[ "$(q shard members | grep -cw Active)" = ${#nodes[@]} ] || fail "not all members are active: $(q shard members)"
say "passed"
