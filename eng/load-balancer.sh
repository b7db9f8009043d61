#!/usr/bin/env bash
# Runs the nginx configuration of docs/operations/servers.md in front of three temporary nodes. aws-cli, rclone and restic upload a
# large file at once, and a node is killed meanwhile. They download it while that node is down, and again once it is
# back and another one is killed.
#   eng/load-balancer.sh
#   QUIL=./quil  SIZE=256 (MiB, at least 128)  RATE=8 (MiB/s of each upload)  and the variables of eng/drill.sh
set -euo pipefail
cd "$(dirname "$0")/.."
source eng/drill.sh
read -ra quil <<<"${QUIL:-./quil}"
size=${SIZE:-256} rate=${RATE:-8} balancer=127.0.0.1:$((port + 90)) pids=() clients=()

start() { "${quil[@]}" run --config "$home/n$1/node.conf" >>"$work/n$1.log" 2>&1 & pids[$1]=$!; }
crash() { say "killing n$1"; kill -9 "${pids[$1]}"; wait "${pids[$1]}" 2>/dev/null || true; unset "pids[$1]"; }
s3() { aws --endpoint-url "http://$balancer" "$@"; }
has_logged() { grep -q "$1" "$work/requests"; }

while_waiting() {
  local node
  for node in "${!pids[@]}"; do kill -0 "${pids[node]}" || fail "n$node ended: $(tail -2 "$work/n$node.log")"; done
}

start_nginx() {
  {
    echo "daemon off; master_process off; pid $work/nginx.pid; events {} http {"
    echo "log_format short '\$upstream_addr \$status \$request'; access_log $work/requests short;"
    for kind in client_body proxy fastcgi uwsgi scgi; do echo "${kind}_temp_path $work/$kind;"; done
    fence='```'
    sed -n "/^${fence}nginx/,/^$fence\$/{/^$fence/!p;}" docs/operations/servers.md |
      sed "s/listen 80;/listen $balancer;/
      s/10.0.0.1:8600/127.0.0.1:$(port_of 1)/; s/10.0.0.2:8610/127.0.0.1:$(port_of 2)/
      s/10.0.0.3:8620/127.0.0.1:$(port_of 3)/"
    echo "}"
  } >"$work/nginx.conf"
  [ "$(grep -c 'server 127.0.0.1:' "$work/nginx.conf")" = 3 ] || fail "docs/operations/servers.md names other servers"
  nginx -p "$work" -e "$work/nginx.log" -c "$work/nginx.conf" &
}

download() {
  s3 s3 cp s3://drill/aws - | cmp - "$work/file" || fail "the download of aws-cli"
  rclone cat quil:drill/rclone | cmp - "$work/file" || fail "the download of rclone"
  restic --no-cache -q dump latest "$work/file" | cmp - "$work/file" || fail "the download of restic"
  say "each client got back $size identical MiB"
}

require nginx aws rclone restic curl
ignore_aws_profile
say "starting three nodes"
"${quil[@]}" init --nodes 3 --base-port "$port" --home "$home" >/dev/null
for node in 1 2 3; do start $node; done
for node in 1 2 3; do wait_for "n$node to be ready" is_ready $node; done
keys=$("${quil[@]}" env --home "$home" | grep AWS_)
eval "$keys"
export AWS_ENDPOINT_URL=http://$balancer RESTIC_REPOSITORY=s3:http://$balancer/drill/restic RESTIC_PASSWORD=drill
export RCLONE_CONFIG=/dev/null RCLONE_CONFIG_QUIL_TYPE=s3 RCLONE_CONFIG_QUIL_PROVIDER=Other
export RCLONE_CONFIG_QUIL_ENDPOINT=http://$balancer RCLONE_CONFIG_QUIL_ENV_AUTH=true
start_nginx
wait_for "nginx" s3 s3 mb s3://drill
restic --no-cache -q init
head -c $((size << 20)) /dev/urandom >"$work/file"

say "uploading"
printf '[default]\ns3 =\n  max_concurrent_requests = 3\n  max_bandwidth = %sMB/s\n' "$rate" >"$work/slow"
AWS_CONFIG_FILE=$work/slow s3 s3 cp "$work/file" s3://drill/aws --only-show-errors & clients+=($!)
rclone copyto "$work/file" quil:drill/rclone --s3-upload-cutoff 8M --retries 1 --bwlimit "${rate}M" & clients+=($!)
restic --no-cache -q backup "$work/file" --limit-upload $((rate << 10)) & clients+=($!)
for key in aws rclone; do wait_for "a part of $key" has_logged "200 PUT /drill/$key?"; done
for client in "${clients[@]}"; do kill -0 "$client" || fail "an upload ended too early; raise SIZE or lower RATE"; done
first=$(sed -n 's|.*:\([0-9]*\) 200 POST /drill/aws?uploads.*|\1|p' "$work/requests" | tail -1)
victim=$(((first - port) / 10 + 1))
say "n$victim began the upload of aws-cli"
crash $victim
for client in "${clients[@]}"; do wait "$client" || fail "an upload"; done
download

start $victim
wait_for "n$victim to be ready" is_ready $victim
crash $((victim % 3 + 1))
download
restic --no-cache -q check || fail "restic check"
open=$(s3 s3api list-multipart-uploads --bucket drill --query 'Uploads[].Key' --output text)
[ "$open" = None ] || fail "these uploads are still open: $open"
say "passed"
