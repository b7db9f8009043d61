#!/usr/bin/env bash
# Runs all drills, or those with a given name or subject, one after another, and ends with "N passed, N failed".
#   eng/drills.sh [--full] [NAME|SUBJECT...]   --full uses the sizes of a release, which take hours, as soak-tests does
#   eng/drills.sh --resume ...                 leaves out those whose last run, with the same sizes, has passed
#   eng/drills.sh --list ...                   prints each name with its subjects and its command
#   QUIL= (by default a precompiled copy of the checkout's build)  LOGS=artifacts/drills (also has the results)
#   OLD= (the last release's executable; by default it is built from the history)
#   SOURCES=artifacts/image-sources (see eng/stacks/images.py)  SUDO_USER=quil (an ordinary user with subordinate ids)
#   RELEASE= (a folder of eng/release.sh, with the archive for Windows; by default that is built)
# The variables of eng/drill.sh apply too. Each script names what it needs, and fails without it. Some need root.
set -euo pipefail
cd "$(dirname "$0")/.."

last_release=fedc4802
old_checkout=$PWD/artifacts/release-$last_release
# 0.6.0 is below the floor. It can also log a write into a damaged block with a wrong checksum, which the rescue needs.
older_release=5682cf52
older=$PWD/artifacts/release-$older_release/quil
precompiled=$PWD/artifacts/drills-build
export QUIL=${QUIL:-$precompiled/quil}
old=${OLD:-$old_checkout/quil} logs=${LOGS:-artifacts/drills}
commit=$(git describe --always --dirty --abbrev=8 --exclude '*' 2>/dev/null || echo 'an unknown commit')
[ "$QUIL" = "$precompiled/quil" ] || commit+=" with $QUIL"
full='' resumes='' lists='' passed=0 failed=0 known=() wanted=()

size() { if [ -n "$full" ]; then echo "$2"; else echo "$1"; fi; } # default, with --full

each_drill() { # a function that takes a name, its subjects and a command
  "$1" recovery holders,backup env RATE="$(size 32KB/s 512KB/s)" \
    eng/recovery-drill.sh "$(size docs/guides "")"
  "$1" backups backup env MEBIBYTES="$(size 20 400)" eng/backups.py
  "$1" rolling-upgrade upgrades,consensus,s3 eng/rolling-upgrade.sh "$old" "$QUIL"
  "$1" floor-upgrade upgrades,consensus,s3 env APART=1 eng/rolling-upgrade.sh "$older" "$QUIL"
  "$1" private-chat spaces,backup eng/private-chat.py
  "$1" theft keys eng/theft-drill.sh
  "$1" node-keys keys,consensus eng/node-keys-drill.sh
  "$1" open-consensus market,consensus eng/open-consensus.sh "$QUIL"
  "$1" peer-scores network eng/peer-scores.py
  "$1" open-compute market,jobs eng/open-compute.py
  "$1" ledger-upgrade upgrades,market eng/ledger-upgrade.py "$old"
  "$1" three-servers servers,backup,consensus eng/servers/drill.py
  "$1" outages servers,alerts,certificates eng/servers/drill.py --outages
  "$1" servers-upgrade servers,upgrades eng/servers/drill.py --upgrade-from "$old"
  "$1" founder-upgrade servers,upgrades eng/servers/drill.py --upgrade-from "$old" --lose-founder
  "$1" release-upgrade servers,upgrades,market,hosts,spaces eng/servers/release_upgrade.py "$old"
  "$1" public-network servers,market,consensus eng/servers/ledger.py secure --pulse-squarings "$(size 150000 0)"
  "$1" mine-and-pay servers,market eng/servers/ledger.py mine-and-pay
  "$1" home-router market,holders,network eng/servers/home_router.py
  "$1" manual-setup servers eng/manual-setup.sh
  "$1" push servers,builds eng/servers/push.py "${SOURCES:-artifacts/image-sources}"
  "$1" load-balancer s3 env SIZE="$(size 128 256)" eng/load-balancer.sh
  "$1" s3-faults s3,storage eng/soak/s3_faults.py --faults "$(size 6 45)"
  "$1" s3-mixed s3,storage,upgrades eng/soak/s3_faults.py --old "$old" --faults "$(size 6 45)"
  "$1" terraform s3,services eng/terraform.sh
  "$1" proxy apps,hosts eng/proxy.py
  "$1" frameworks builds eng/frameworks.sh
  "$1" package-managers builds eng/package-managers.py
  "$1" sparql graphs eng/sparql-differential.py --quil "$QUIL" --seeds "$(size 3 20)"
  "$1" private-graph graphs,spaces eng/private-graph.py --increments "$(size 10 100)"
  "$1" wasi-suite jobs eng/wasi-suite.py "${WASI_SUITE:-artifacts/wasi-testsuite}"
  "$1" database-faults databases eng/databases/faults.py --rate 20 --faults "$(size 6 200)"
  "$1" database-mixed databases,upgrades eng/databases/faults.py --old "$old" --rate 20 --faults "$(size 6 50)"
  "$1" database-gate-off databases eng/databases/faults.py --gate-off --faults 3
  "$1" database-large databases eng/databases/large.py --size "$(size 128 1088)"
  "$1" database-full-disk databases unshare --mount eng/databases/full_disk.py
  "$1" mishaps databases,volumes unshare --mount eng/databases/mishaps.py
  "$1" year-of-files storage,databases,backup eng/databases/year.py
  "$1" volume-faults volumes eng/databases/faults.py --volume --faults "$(size 6 125)"
  "$1" volume-mixed volumes,upgrades eng/databases/faults.py --old "$old" --volume --faults "$(size 6 44)"
  "$1" volume-gate-off volumes eng/databases/faults.py --volume --gate-off --faults 3
  "$1" volume-large volumes eng/databases/large.py --size "$(size 128 5120)" --files "$(size 5000 200000)"
  "$1" volume-density volumes unshare --mount eng/databases/density.py
  "$1" volume-weeks volumes,backup eng/databases/volume_weeks.py --size "$(size 128 4096)" --files "$(size 4000 100000)"
  "$1" volume-upgrade volumes,upgrades unshare --mount eng/databases/volume_upgrade.py "$old"
  "$1" volume-integrity volumes unshare --mount eng/databases/integrity.py --size "$(size 96 512)"
  "$1" volume-rescue volumes,upgrades,backup eng/databases/rescue.py "$older"
  "$1" volume-guards volumes eng/databases/guards.py
  "$1" host-guards hosts eng/hosts/rights.py
  "$1" scale s3 eng/scale/drill.py --objects "$(size 20000 1000000)"
  "$1" dashboard-scale dashboard env OBJECTS="$(size 10000 100000)" eng/dashboard-scale.sh
  local stacks=(--sources "${SOURCES:-artifacts/image-sources}")
  "$1" stacks compose eng/stacks/drill.py "${stacks[@]}" --kills "$(size 1 20)"
  "$1" stacks-unprivileged compose eng/stacks/drill.py "${stacks[@]}" --kills "$(size 1 20)" \
    --user "${SUDO_USER:-quil}"
  "$1" hosts hosts,servers eng/servers/hosts.py "${stacks[@]}" --faults "$(size 3 20)"
  "$1" stacks-links compose,hosts eng/stacks/links.py "${stacks[@]}" --deploys "$(size 3 20)" \
    --secrets "$(size 1 5)" --kills "$(size 1 5)"
  "$1" link-speed compose eng/stacks/link_speed.py "${stacks[@]}"
  "$1" stacks-docker compose eng/stacks/docker.sh "${stacks[@]}"
  "$1" stacks-comparison compose eng/stacks/docker.sh compare
  "$1" stacks-move compose,volumes eng/stacks/docker.sh move "${stacks[@]}"
  "$1" stacks-upgrade compose,upgrades eng/stacks/upgrade.py "$old" "${stacks[@]}"
  "$1" stacks-limits compose,servers eng/stacks/limits.py
  "$1" postgres compose,volumes,backup eng/stacks/postgres.py "${stacks[@]}" --rows "$(size 100000 5000000)"
  "$1" windows compose,builds eng/release/wine.py ${RELEASE:+"$RELEASE"}
  "$1" soak-tests soak env QUIL_PRECOMPILE=1 QUIL_SEEDS="$(size 3 100)" QUIL_CUTS="$(size 3 50)" ./quil test --soak
}

is_among() { local one; for one in "${@:2}"; do [ "$one" != "$1" ] || return 0; done; return 1; }
remember() { local word; for word in "$1" ${2//,/ }; do is_among "$word" "${known[@]}" || known+=("$word"); done; }
is_wanted() { local word; for word in "$1" ${2//,/ }; do ! is_among "$word" "${wanted[@]}" || return 0; done; false; }
if_wanted() { if is_wanted "$1" "$2"; then "$action" "$@"; fi; }
each_wanted() { action=$1; each_drill if_wanted; }

list() { printf '%-20s %-26s %s\n' "$1" "$2" "${*:3}"; }
result_of() { echo "$logs/$1$(size '' .full).result"; }
has_passed() { grep -qs '^passed' "$(result_of "$1")"; }
forget() { rm -f "$(result_of "$1")"; }

build_new() { # The copy is kept until the build changes, and a build during the drills does not affect it.
  source eng/framework.sh
  local built=src/Cli/$build_output sum
  ./quil version
  sum=$(find "$built" -type f -exec cksum {} + | sort | cksum)
  ! grep -qsxF "$sum" "$precompiled/.source" || return 0
  rm -rf "$precompiled"
  mkdir -p "$precompiled"
  cp -a "$built/." "$precompiled"
  eng/precompile.sh "$precompiled"
  echo "$sum" >"$precompiled/.source"
}

build_old() { # the words of a command
  if is_among "$older" "$@"; then
    eng/earlier-release.sh $older_release "${older%/quil}"
  elif is_among "$old" "$@" && [ -z "${OLD:-}" ]; then
    eng/earlier-release.sh $last_release "$old_checkout"
  fi
}

run() { # name, subjects, command...
  ! has_passed "$1" || return 0
  local log=$logs/$1.log started=$SECONDS outcome='passed in'
  printf '%-20s ' "$1"
  { build_old "$@" && "${@:3}"; } >"$log" 2>&1 </dev/null || outcome='FAILED after'
  echo "$outcome $((SECONDS - started)) s at $commit" | tee "$(result_of "$1")"
  has_passed "$1" || { echo "  $log ends with:"; tail -n 8 "$log" | sed 's/^/    /'; }
}

summarize() {
  printf '%-20s %s\n' "$1" "$(cat "$(result_of "$1")")"
  if has_passed "$1"; then passed=$((passed + 1)); else failed=$((failed + 1)); fi
}

each_drill remember
for argument; do
  case $argument in
    --full) full=1 ;;
    --resume) resumes=1 ;;
    --list) lists=1 ;;
    -h | --help) sed -n '2,10s/^# //p' eng/drills.sh; exit ;;
    *)
      is_among "$argument" "${known[@]}" ||
        { echo "there is no drill '$argument'; the names and subjects are: ${known[*]}" >&2; exit 2; }
      wanted+=("$argument") ;;
  esac
done
[ ${#wanted[@]} -gt 0 ] || wanted=("${known[@]}")
[ -z "$lists" ] || { each_wanted list; exit; }

trap 'echo "interrupted; add --resume to continue" >&2; exit 130' INT
mkdir -p "$logs"
[ -n "$resumes" ] || each_wanted forget
[ "$QUIL" != "$precompiled/quil" ] || build_new
each_wanted run
printf '\nSummary\n'
each_wanted summarize
echo "$passed passed, $failed failed"
[ $failed = 0 ]
