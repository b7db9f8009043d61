# shellcheck shell=bash
# Shared by the scripts that rehearse a procedure on a temporary network. A script may redefine the last two functions.
#   BASE_PORT=18600  PATIENCE=600 (seconds per step)  KEEP= (set it to keep the homes and logs of a run that passes)
port=${BASE_PORT:-18600} patience=${PATIENCE:-600}
work=$(mktemp -d)
# shellcheck disable=SC2034 # for the scripts that source this one
home=$work/home

say() { printf '%4ds  %s\n' "$SECONDS" "$1"; }
fail() { say "FAILED: $1" >&2; exit 1; }
require() { local tool; for tool; do command -v "$tool" >/dev/null || fail "$tool is not installed"; done; }
http() { curl --noproxy '*' -sS --fail-with-body -m 30 "$@"; }
port_of() { echo $((port + 10 * (${1#n} - 1))); } # n2 or 2
is_ready() { http "http://127.0.0.1:$(($(port_of "$1") + 1))/readyz"; }
has_ended() { ! kill -0 "$1"; }

ignore_aws_profile() {
  unset AWS_PROFILE AWS_SESSION_TOKEN AWS_CA_BUNDLE
  export AWS_CONFIG_FILE=/dev/null AWS_SHARED_CREDENTIALS_FILE=/dev/null AWS_EC2_METADATA_DISABLED=true
  export NO_PROXY=127.0.0.1 no_proxy=127.0.0.1
}

wait_for() { # what, command...
  local end=$((SECONDS + patience)) what=$1; shift
  until "$@" >"$work/last" 2>&1; do
    while_waiting
    [ $SECONDS -lt $end ] || fail "timed out waiting for $what: $(cat "$work/last")"
    sleep 1
  done
}

clean_up() {
  local status=$?
  before_exit
  for job in $(jobs -p); do kill "$job" 2>/dev/null || true; done
  wait
  if [ $status = 0 ] && [ -z "${KEEP:-}" ]; then rm -rf "$work"; else say "homes and logs are in $work"; fi
}
trap clean_up EXIT

while_waiting() { :; }
before_exit() { :; }
