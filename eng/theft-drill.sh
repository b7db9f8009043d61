#!/usr/bin/env bash
# Rehearses docs/operations/theft.md on loopback: five members in separate homes, three holders, money on a market, and an
# owner. The home of n5 is copied. Then n5 is revoked and the key rotated during uploads, while n4 is down. The copy's
# credentials must be refused, n4 must catch up, and the owner's words must restore every object.
#   QUIL=./quil  BASE_PORT=18600  PATIENCE=600 (seconds per step)  KEEP=
set -euo pipefail
cd "$(dirname "$0")/.."
read -ra quil <<<"${QUIL:-./quil}"
source eng/drill.sh
declare -A pids

# HOME or HOME/NODE, command...
at() { local place=$1; shift; "${quil[@]}" "$@" --home "$work/${place%/*}" --node "${place#*/}" --timeout 120; }
within() { local name=$1; shift; "${quil[@]}" "$@" --home "$work/$name"; }
api() { http --unix-socket "$work/${1%/*}/${1#*/}/quil.sock" "http://localhost/api/v1/$2"; }
shows() { api "$1" "$2" | tee /dev/stderr | jq -e "$3"; }
key_in() { jq -r '.accessKeyId + ":" + .secretAccessKey' "$1"; }
root_of() { key_in "$work/$1/keys/access.json"; }
uploads() { wc -l <"$work/acknowledged"; }
has_uploaded() { [ "$(uploads)" -ge "$1" ]; }
more_uploads() { wait_for "further uploads" has_uploaded $(($(uploads) + 5)); }
before_exit() { touch "$work/enough"; }

s3() { # key, node, object, curl's options...
  http --aws-sigv4 aws:amz:us-east-1:s3 -u "$1" -H 'x-amz-content-sha256: UNSIGNED-PAYLOAD' \
    "http://127.0.0.1:$(port_of "$2")/drill/$3" "${@:4}"
}
with_token() { http -H "Authorization: Bearer $1" "http://127.0.0.1:$(($(port_of "$2") + 1))/api/v1/account/keys"; }

start() {
  local place
  for place; do
    "${quil[@]}" run --config "$work/${place%/*}/${place#*/}/node.conf" >>"$work/${place/\//-}.log" 2>&1 &
    pids[$place]=$!
  done
}
stop() { local place; for place; do kill -9 "${pids[$place]}"; wait "${pids[$place]}" 2>/dev/null || true; done; }
ready() { local node; for node; do wait_for "$node to be ready" is_ready "$node"; done; }

refused() { # what, a pattern of the error, command...
  if "${@:3}" >"$work/last" 2>&1; then fail "$1 was accepted"; fi
  grep -Eq "$2" "$work/last" || fail "$1 failed for another reason: $(cat "$work/last")"
  say "refused: $1"
}

upload() { # The root key changes once, so a request may have to be signed again.
  local count=0
  until [ -e "$work/enough" ]; do
    count=$((count + 1))
    head -c $((count % 20 == 1 ? 1500000 : 20000)) /dev/urandom >"$work/objects/$count"
    if s3 "$(root_of n2)" n2 $count -T "$work/objects/$count" >>"$work/upload.log" 2>&1; then
      echo $count >>"$work/acknowledged"
    else
      echo $count >>"$work/unacknowledged"
    fi
    sleep 0.5
  done
}

compare() { # home, node
  local key object
  key=$(root_of "$1")
  while read -r object; do
    { s3 "$key" "$2" "$object" --retry 3 -o "$work/back" && cmp -s "$work/back" "$work/objects/$object"; } \
      || fail "object $object differs through $1"
  done <"$work/acknowledged"
  say "$1 returned $(uploads) identical objects"
}

open_market() {
  wait_for "the market" http "http://127.0.0.1:$((port + 101))/readyz"
  at market/n1 fs mb seed
  at market/n1 fs cp README.md fs://seed/
  wait_for "a final frame" api market/n1 market
  at market/n1 market open --bond 10/TiB
  wait_for "the market's earnings" at market/n1 token claim --wait
  at market/n1 market file >"$work/market.json"
}

set_up() {
  local n
  within market init --nodes 1 --base-port $((port + 100))
  start market/n1
  open_market
  within all init --nodes 5 --base-port "$port"
  for n in 1 2 3 4 5; do
    mkdir -m 700 "$work/n$n"
    find "$work/all" -maxdepth 1 -mindepth 1 \( ! -name 'n?' -o -name n$n \) -exec cp -a {} "$work/n$n" \;
    start n$n
  done
  rm -r "$work/all"
  ready n1 n2 n3 n4 n5
  for n in 1 2 3; do
    within h$n holder init --name h$n --account "$(api n1 account/keys | jq -r .account)" --listen 127.0.0.1:$((port + 60 + 10 * n))
    start h$n
  done
  at n1 account join "$work/market.json" --budget 0.001 -o json | jq -r .address >"$work/address"
  at market/n1 token transfer "$(cat "$work/address")" 0.01 --yes
  for n in 1 2 3; do
    wait_for h$n api h$n holder
    at n1 storage add "$(api h$n holder | jq -r '.addresses[0]')"
  done
  at n1 storage code 2/3
  at n1 fs mb drill
  at n1 kms create vault
  at n1 kms encrypt vault "$work/address" --out "$work/cipher"
  at n1 access create reader --allow s3:GetObject -o json >"$work/reader.json"
  at n1 admin-token create laptop --scope all >"$work/token"
  wait_for "the account's money" shows n1 market/token '.escrowUnits | tonumber > 0'
}

require curl jq
mkdir "$work/objects"
touch "$work/acknowledged" "$work/unacknowledged"
say "starting five members, three holders and a market"
set_up >"$work/set-up.log"
holder=$(api h1 holder | jq -r '.addresses[0]')

say "naming an owner"
within n5 account phrase -q >"$work/first-words"
within n1 account phrase --new -q >"$work/words"
at n1 account rotate --yes --phrase-file "$work/words"
upload &
uploader=$!
more_uploads

at n5 access create intruder --allow s3:GetObject >/dev/null
say "backing up the members, and copying the home of n5"
for n in n{1..5}; do at "$n" backup create "$work/backup-$n" >/dev/null; done
kill -STOP "${pids[n5]}"
cp -a "$work/n5" "$work/copy"
kill -CONT "${pids[n5]}"
stolen=$(api n1 account/keys | jq -r '.members[] | select(.name == "n5").key')
first=$(head -1 "$work/acknowledged")
for key in "$(root_of copy)" "$(key_in "$work/reader.json")"; do s3 "$key" n1 "$first" -o /dev/null; done
with_token "$(cat "$work/token")" n1 >/dev/null

say "stopping n4, revoking n5, and rotating"
stop n4
at n1 shard revoke n5
at n1 account rotate --compromised --yes --phrase-file "$work/words"
more_uploads
touch "$work/enough"
wait $uploader
say "$(uploads) uploads were acknowledged, and $(wc -l <"$work/unacknowledged") were not"
shows n1 'audit?resource=intruder' '.formerMembers == ["n5"] and any(.items[]; .node == "n5")' >/dev/null 2>&1 \
  || fail "the audit log has lost the changes of n5"
later=$(tail -1 "$work/acknowledged")

say "starting n4, and the copy in the place of n5"
stop n5
start n4 copy/n5
wait_for "n4 to get the key" shows n4 account/keys '.keyEpoch == 2'
ready n4
wait_for "the copy" api copy/n5 account/keys
at copy/n5 shard join --no-wait >/dev/null 2>&1 || true
for n in n1 n4; do
  refused "the copy's root key at $n" 403 s3 "$(root_of copy)" $n "$later"
  refused "an earlier access key at $n" 403 s3 "$(key_in "$work/reader.json")" $n "$later"
  refused "an earlier admin token at $n" 401 with_token "$(cat "$work/token")" $n
done
refused "a later object at the copy" '40[34]|503' s3 "$(root_of copy)" n5 "$later"
refused "admitting the copy" revoked at n1 shard admit "$stolen"
refused "the phrase of the copy" 'has an owner' within copy account phrase
refused "a rotation with its cluster key" "not the owner's" at n1 account rotate --yes --phrase-file "$work/first-words"
refused "a restore with its cluster key" 'not that of the account' \
  within none account restore --holder "$holder" --phrase-file "$work/first-words"
for n in n1 n2 n3 n4; do compare $n $n; done
shows copy/n5 account/keys '.keyEpoch == 1' >/dev/null 2>&1 || fail "the copy has the new key"
shows n1 account/keys '[.members[] | select(.isExcluded | not)] | length == 4' >/dev/null 2>&1 || fail "the copy has rejoined"
stop copy/n5
at n1 account backup
stop n1 n2 n3 n4

# One copy has no majority, so it asks nothing of holders or markets. The earlier backups do, with the same keys.
say "starting the earlier backups"
for n in n{1..5}; do
  within "old-$n" backup restore "$work/backup-$n" >/dev/null
  start "old-$n/$n"
done
revision=$(api h1 holder | jq .revision)
wait_for "the backups" s3 "$(root_of copy)" n1 ""
wait_for "their service table" at old-n1/n1 kms decrypt "$work/cipher" --out "$work/plain"
cmp "$work/plain" "$work/address"
refused "a withdrawal with the stolen key" 'these members lack' at old-n1/n1 token claim --market
refused "a recovery point with the stolen key" 'reaches only 0' at old-n1/n1 account backup --force
at old-n1/n1 storage prune --yes >/dev/null 2>&1 || true
[ "$(api h1 holder | jq .revision)" = "$revision" ] || fail "the stolen key changed a piece list"
for n in n{1..5}; do stop "old-$n/$n"; done

say "restoring from the owner's words"
within restored account restore --holder "$holder" --phrase-file "$work/words"
within restored init --nodes 1 --base-port "$port" >/dev/null
start restored/n1
ready n1
compare restored n1
refused "the copy's root key after the restore" 403 s3 "$(root_of copy)" n1 "$later"
at restored/n1 token claim --market
say "passed"
