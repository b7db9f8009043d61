#!/usr/bin/env bash
# Rehearses docs/operations/recovery.md on a temporary network. `aws s3 sync` uploads a folder, again and again under new prefixes,
# while a node is killed, a disk is wiped, a member is replaced and a backup is taken. Every file must then come back
# byte for byte through each node, and from the backup after it is restored into an empty home.
#   eng/recovery-drill.sh [FOLDER]    default: the committed files of this repository
#   QUIL=./quil  BASE_PORT=18600  RATE=512KB/s  REPLACE=n3 (or "n3 n2")  PATIENCE=600 (seconds per step)  KEEP=
set -euo pipefail
source=${1:+$(cd "$1" && pwd)}
cd "$(dirname "$0")/.."
read -ra quil <<<"${QUIL:-./quil}"
source eng/drill.sh
network='' uploader=''

q() { "${quil[@]}" "$@" --home "$home"; }
s3() { local node=$1; shift; aws --endpoint-url "http://127.0.0.1:$(port_of "$node")" s3 "$@"; }
acknowledged() { sed -n 's|^upload: .* to s3://drill/||p' "$work/uploads"; }
has_more_than() { [ "$(acknowledged | wc -l)" -gt "$1" ]; }

before_exit() {
  touch "$work/enough"
  [ -z "$network" ] || q stop || true
}

while_waiting() {
  [ ! -e "$work/refused" ] || fail "an upload failed: $(tail -3 "$work/upload-errors")"
  kill -0 "$network" 2>/dev/null || fail "quil up ended: $(tail -3 "$home.log")"
}

all_ready() {
  for node in n1 n2 n3; do wait_for "$node to be ready" is_ready $node; done
  [ "$(q shard members | grep -cw Active)" = 3 ] || fail "not three active members: $(q shard members)"
}

more_uploads() { wait_for "further uploads" has_more_than $(($(acknowledged | wc -l) + 5)); }

start() {
  "${quil[@]}" up --home "$home" --base-port "$port" >"$home.log" 2>&1 &
  network=$!
  wait_for "the network to start" grep -q 'S3 gateway' "$home.log"
  all_ready
}

upload() {
  local round=0
  until [ -e "$work/enough" ]; do
    round=$((round + 1))
    AWS_CONFIG_FILE=$work/slow s3 n1 sync "$source" "s3://drill/$round" --no-progress || { touch "$work/refused"; return; }
    (cd "$source" && find -L . -type f) | sed "s|^\.|$round|" >>"$work/expected"
  done
}

compare() { # a file that lists the keys which must exist
  local node key
  for node in n1 n2 n3; do
    s3 $node sync s3://drill "$work/back" --only-show-errors || fail "the download through $node"
    while IFS= read -r key; do [ -f "$work/back/$key" ] || fail "$node lacks $key"; done <"$1"
    (cd "$work/back" && find . -type f) >"$work/found"
    while IFS= read -r key; do
      cmp -s "$work/back/$key" "$source/${key#./*/}" || fail "$key differs through $node"
    done <"$work/found"
    say "$node returned $(wc -l <"$work/found") identical files ($(wc -l <"$1") required)"
    rm -r "$work/back"
  done
}

require aws curl
if [ -z "$source" ]; then
  mkdir "${source:=$work/source}"
  git archive HEAD | tar -x -C "$source"
fi
printf '[default]\ns3 =\n  max_concurrent_requests = 2\n  max_bandwidth = %s\n' "${RATE:-512KB/s}" >"$work/slow"
ignore_aws_profile

say "starting three nodes"
start
eval "$(q env | grep AWS_)"
s3 n1 mb s3://drill >/dev/null
: >"$work/uploads"
upload >>"$work/uploads" 2>"$work/upload-errors" &
uploader=$!
more_uploads

say "killing n2"
q lab kill n2
more_uploads
q lab restart n2
all_ready

say "wiping the disk of n2"
q lab kill n2
rm -r "$home/n2/data"
more_uploads
q lab restart n2
all_ready

for lost in ${REPLACE:-n3}; do
  say "losing the folder and key of $lost"
  q lab kill "$lost"
  rm -r "${home:?}/$lost"
  more_uploads
  "${quil[@]}" shard replace "$lost" --home "$home" &
  replacing=$!
  wait_for "the replacement of $lost" has_ended $replacing
  wait $replacing || fail "the replacement of $lost"
  all_ready
done

say "taking a backup"
acknowledged >"$work/before-backup"
q backup create "$work/backup"
more_uploads
touch "$work/enough"
wait $uploader
[ ! -e "$work/refused" ] || fail "an upload failed: $(tail -3 "$work/upload-errors")"
compare "$work/expected"

say "restoring into an empty home"
q stop
wait "$network"
network='' home=$work/restored
q backup verify "$work/backup" >/dev/null
q backup restore "$work/backup" >/dev/null
start
compare "$work/before-backup"
s3 n3 cp "$work/expected" s3://drill/after-restore --only-show-errors
s3 n1 cp s3://drill/after-restore - | cmp - "$work/expected"
all_ready
say "passed"
