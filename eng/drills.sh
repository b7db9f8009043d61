#!/usr/bin/env bash
# Runs all drills, or those named, one after another, and ends with "N passed, N failed".
#   eng/drills.sh [--full] [NAME...]   --full uses the sizes of a release, which take hours, as soak-tests always does
#   eng/drills.sh --list               prints each name with its command
#   QUIL=./quil  OLD= (the last release's executable; by default it is built from the history)  LOGS=artifacts/drills
#   SOURCES=artifacts/image-sources (see eng/stacks/images.py)  SUDO_USER=quil (an ordinary user with subordinate ids)
# The variables of eng/drill.sh apply too. Each script names what it needs, and fails without it. Some need root.
set -euo pipefail
cd "$(dirname "$0")/.."

last_release=7a3c0a91
old_checkout=$PWD/artifacts/release-$last_release
export QUIL=${QUIL:-$PWD/quil}
old=${OLD:-$old_checkout/quil} logs=${LOGS:-artifacts/drills}
full='' action=run passed=0 failed=0 known=() names=()

size() { if [ -n "$full" ]; then echo "$2"; else echo "$1"; fi; } # default, with --full

each_drill() { # a function that takes a name and a command
  "$1" recovery env RATE="$(size 32KB/s 512KB/s)" eng/recovery-drill.sh "$(size docs/guides "")"
  "$1" backups env MEBIBYTES="$(size 20 400)" eng/backups.py
  "$1" rolling-upgrade eng/rolling-upgrade.sh "$old" "$QUIL"
  "$1" theft eng/theft-drill.sh
  "$1" node-keys eng/node-keys-drill.sh
  "$1" open-consensus eng/open-consensus.sh "$QUIL"
  "$1" open-compute eng/open-compute.py
  "$1" ledger-upgrade eng/ledger-upgrade.py "$old"
  "$1" three-servers eng/servers/drill.py
  "$1" manual-setup eng/manual-setup.sh
  "$1" load-balancer env SIZE="$(size 128 256)" eng/load-balancer.sh
  "$1" terraform eng/terraform.sh
  "$1" frameworks eng/frameworks.sh
  "$1" package-managers eng/package-managers.py
  "$1" sparql eng/sparql-differential.py --quil "$QUIL" --seeds "$(size 3 20)"
  "$1" wasi-suite eng/wasi-suite.py "${WASI_SUITE:-artifacts/wasi-testsuite}"
  "$1" database-faults eng/databases/faults.py --rate 20 --faults "$(size 6 200)"
  "$1" database-gate-off eng/databases/faults.py --gate-off --faults 3
  "$1" database-large eng/databases/large.py --size "$(size 128 1088)"
  "$1" database-full-disk unshare --mount eng/databases/full_disk.py
  "$1" mishaps unshare --mount eng/databases/mishaps.py
  "$1" volume-faults eng/databases/faults.py --volume --faults "$(size 6 125)"
  "$1" volume-gate-off eng/databases/faults.py --volume --gate-off --faults 3
  "$1" volume-large eng/databases/large.py --size "$(size 128 5120)" --files "$(size 5000 200000)"
  "$1" scale eng/scale/drill.py --objects "$(size 20000 1000000)"
  local stacks=(--sources "${SOURCES:-artifacts/image-sources}")
  "$1" stacks eng/stacks/drill.py "${stacks[@]}" --kills "$(size 1 20)"
  "$1" stacks-unprivileged eng/stacks/drill.py "${stacks[@]}" --kills "$(size 1 20)" --user "${SUDO_USER:-quil}"
  "$1" stacks-docker eng/stacks/docker.sh "${stacks[@]}"
  "$1" soak-tests env QUIL_PRECOMPILE=1 QUIL_SEEDS="$(size 3 100)" QUIL_CUTS="$(size 3 50)" ./quil test --soak
}

is_among() { local one; for one in "${@:2}"; do [ "$one" != "$1" ] || return 0; done; return 1; }
remember() { known+=("$1"); }
list() { printf '%-20s %s\n' "$1" "${*:2}"; }

build_old() {
  [ -z "${OLD:-}" ] || return 0
  if [ ! -e "$old_checkout" ]; then
    mkdir -p "$old_checkout.part" && git archive $last_release | tar -x -C "$old_checkout.part" &&
      mv "$old_checkout.part" "$old_checkout"
  fi && "$old" version
}

run() { # name, command...
  is_among "$1" "${names[@]}" || return 0
  local log=$logs/$1.log started=$SECONDS
  printf '%-20s ' "$1"
  if { { ! is_among "$old" "$@" || build_old; } && "${@:2}"; } >"$log" 2>&1 </dev/null; then
    passed=$((passed + 1))
    echo "passed in $((SECONDS - started)) s"
  else
    failed=$((failed + 1))
    echo "FAILED after $((SECONDS - started)) s; $log ends with:"
    tail -n 8 "$log" | sed 's/^/    /'
  fi
}

each_drill remember
for argument; do
  case $argument in
    --full) full=1 ;;
    --list) action=list ;;
    -h | --help) sed -n '2,7s/^# //p' eng/drills.sh; exit ;;
    *)
      is_among "$argument" "${known[@]}" || { echo "there is no drill '$argument', only: ${known[*]}" >&2; exit 2; }
      names+=("$argument") ;;
  esac
done
[ ${#names[@]} -gt 0 ] || names=("${known[@]}")

mkdir -p "$logs"
each_drill $action
[ $action = list ] || echo "$passed passed, $failed failed"
[ $failed = 0 ]
