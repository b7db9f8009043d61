#!/usr/bin/env bash
# Rehearses docs/operations/validators.md with real processes. A founder opens a market, four strangers with homes of
# their own take over its consensus, and the founder's home is deleted. A payment, an upload and a new holder must still
# work. Then one validator loses its chain data, and must return with a new key and its whole bond.
#   eng/open-consensus.sh QUIL [OLD]   executables; with OLD, that release creates the market, its balances and deals
#   BASE_PORT=18600  PATIENCE=600 (seconds per step)  KEEP=
set -euo pipefail
[ $# = 1 ] || [ $# = 2 ] || { echo "usage: $0 QUIL [OLD]" >&2; exit 2; }
source "$(dirname "$0")/drill.sh"
require curl jq
new=$1 quil=${2:-$1} validators=(v1 v2 v3 v4)
declare -A pids

node_of() { if [[ $1 = v* ]]; then echo h1; else echo n1; fi; }
folder_of() { echo "$work/$1/$(node_of "$1")"; }
q() { "$quil" "${@:2}" --home "$work/$1" --node "$(node_of "$1")"; } # party, arguments...
quietly() { "$@" >>"$work/commands.log" 2>&1 || fail "$*: $(tail -3 "$work/commands.log")"; }
get() { # party, route, filter
  http --unix-socket "$(folder_of "$1")/quil.sock" "http://localhost/api/v1/$2" | jq -er "$3"
}
validator() { get "$1" holder ".market.validator | $2"; }
stop() { kill "${pids[$1]}"; wait "${pids[$1]}" || fail "$1 did not stop cleanly"; }

start() {
  "$quil" run --config "$(folder_of "$1")/node.conf" --set quil.storage.stripe-after=2s --set quil.files.gc.grace=1s \
    >>"$work/$1.log" 2>&1 &
  pids[$1]=$!
}

add_holder() {
  quietly q "$1" holder init --market "$work/market.json" --size 1GiB --price 300 \
    --listen "127.0.0.1:$((port + 70 + 2 * ${1#v}))"
  start "$1"
}

pay() { # payer, payee, amount
  wait_for "$2 to read the market" get "$2" market/token .address
  quietly q "$1" token transfer "$(cat "$work/last")" "$3" --yes
}

store() { # name, the number of objects so far
  head -c 1M /dev/urandom >"$work/$1"
  quietly q account fs cp "$work/$1" "fs://docs/$1"
  wait_for "$1 to be striped" get account storage/status ".unstripedBytes == 0 and .stripedBytes >= $2 * 1048576"
}

has_no_copies() { [ "$(du -sk "$(folder_of account)/data/blobs" | cut -f1)" -lt 1024 ]; }

books() {
  get founder market '[.offers, [.deals[] | [.account, .holder]]]'
  get founder token/coins '[.items[] | [.id, .units]] | sort'
  for party in account "${validators[@]}"; do get "$party" market/token '[.fundedUnits, .bondUnits, .coinUnits]'; done
}

dispensable() { # Prints a validator without which the others have a quorum.
  for party in "${validators[@]}"; do
    validator "$party" "select(.record | .seats > 0 and .seats + .draws < 3) | \"$party\"" && return
  done
}

create_market() {
  say "creating the market with $quil"
  quietly q founder init --nodes 1 --base-port "$port"
  quietly q account init --nodes 1 --base-port $((port + 10))
  start founder
  wait_for "a final frame" get founder market .frame
  quietly q founder market open --bond 100/TiB
  q founder market file >"$work/market.json" 2>/dev/null
  start account
  for party in "${validators[@]}"; do add_holder "$party"; done
  quietly q founder token claim
  wait_for "the account to join" q account account join "$work/market.json" --budget 1
  for party in "${validators[@]}" account; do pay founder "$party" 2; done
  wait_for "the offers" get founder market '.offerCount == 4'
  quietly q account storage code 2/4
  quietly q account fs mb docs
  store before 1
}

upgrade() {
  say "upgrading to $new"
  books >"$work/books"
  quil=$new
  for party in founder account "${validators[@]}"; do stop "$party"; start "$party"; done
  wait_for "a final frame" get founder market .frame
  quietly q founder upgrade finish
  wait_for "the new level to be final" get founder market ".frame > $(get founder status .head.number)"
}

hand_over() {
  say "opening consensus"
  quietly q founder fs mb private
  { ! q founder market open-consensus --target 0.19 2>"$work/last" && grep -q "bucket 'private'" "$work/last"; } \
    || fail "consensus was not refused for the founder's bucket: $(cat "$work/last")"
  quietly q founder fs rb private
  for party in "${validators[@]}"; do quietly q "$party" validator init; done
  q founder market open-consensus --target 0.19
  wait_for "the first validator's seat" get founder market/consensus 'any(.validators[]; .seats > 0)'
  if [ -f "$work/books" ]; then books | diff "$work/books" - || fail "balances or deals have changed"; fi
  say "the handover has begun"
  wait_for "the handover" get account market/consensus '.founderSeats == 0'
  q founder market seats
}

check_secrets() {
  find "$work"/{founder,account,v?} -name '*.key' -size -2 | while read -r key; do
    owner=${key#"$work/"}
    ! grep -rlFf "$key" "$work" -D skip | grep -v "^$work/${owner%%/*}/" || fail "$key has left its home"
  done
}

go_on_without_founder() {
  stop founder
  rm -r "$work/founder"
  say "the founder's home is deleted"
  q v1 market file >"$work/market.json"
  add_holder v5
  store after 2
  pay v1 v5 0.2
  wait_for "the new holder's offer" get v5 holder '.market.state == "offered"'
  wait_for "the account to drop its own copies" has_no_copies
  for name in before after; do q account fs cat "docs/$name" | cmp - "$work/$name"; done
  say "a payment is final, a new holder has joined, and both objects were read from the holders"
}

wipe_validator() {
  wait_for "a validator with less than a third of the seats" dispensable
  local party key bond votes
  party=$(cat "$work/last") key=$(validator "$party" .record.key) bond=$(get "$party" market/token .bondUnits)
  kill -9 "${pids[$party]}"
  wait "${pids[$party]}" 2>/dev/null || true
  rm "$(folder_of "$party")"/data/ledger/journal.db*
  say "$party has lost its journal, but not its signing key"
  start "$party"
  wait_for "a new key" validator "$party" "select(.state == \"seated\" and .record.key != \"$key\") | .frame"
  wait_for "the old key's last votes to be counted" validator "$party" ".frame > $(cat "$work/last") + 32"
  votes=$(validator "$party" .record.votes.count)
  wait_for "votes of the new key" validator "$party" ".record.votes.count > $votes"
  [ "$(get "$party" market/token .bondUnits)" = "$bond" ] || fail "$party has lost its bond"
  q "$party" validator status
  q "$party" earn explain
}

create_market
[ "$quil" = "$new" ] || upgrade
hand_over
check_secrets
go_on_without_founder
wipe_validator
say "passed"
