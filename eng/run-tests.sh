#!/usr/bin/env bash
# Runs the built tests for `./quil test`, and ends with "N passed, N failed, N skipped".
#   (no option), --fast   every rule and one real network: all tests but those with the trait speed=slow
#   --all                 all tests
#   --soak                all tests, with many more seeds, rounds and inputs
# Other arguments go to `dotnet test`. A --filter without a tier selects from all tests.
# With QUIL_LISTED_SKIPS_ONLY=1, a skipped test that tests/allowed-skips.txt does not list counts as failed.
set -euo pipefail
cd "$(dirname "$0")/.."

tier= filter= arguments=()
while [ $# -gt 0 ]; do
  case $1 in
    --fast | --all | --soak) tier=$1 ;;
    --filter) filter=${2:?--filter needs an expression, such as a part of a test name}; shift ;;
    --filter=*) filter=${1#*=} ;;
    *) arguments+=("$1") ;;
  esac
  shift
done
case $tier in
  --soak) export QUIL_SOAK=1 QUIL_NIGHTLY=1 QUIL_SEEDS=${QUIL_SEEDS:-100} QUIL_CUTS=${QUIL_CUTS:-50} ;;
  --fast) filter="speed!=slow${filter:+&($filter)}" ;;
esac
long=${QUIL_SOAK:-}${QUIL_NIGHTLY:-}${QUIL_CUTS:-}${QUIL_SEEDS:-}
[ -n "$tier$filter$long" ] || filter='speed!=slow'
[ -z "$filter" ] || arguments+=(--filter "$filter")
# A test that hangs is ended and named, unless long runs are asked for.
[ -n "$long" ] || arguments+=(--blame-hang-timeout 8m --blame-hang-dump-type none)

mkdir -p artifacts/test-results
results=$(mktemp -d "$PWD/artifacts/test-results/run-XXXXXX")
others=()
for project in tests/*.Tests; do
  project=$(basename "$project" .Tests)
  case $project in Cli | Host | Protocols | Simulation | Actors) ;; *) others+=("$project") ;; esac
done

# Two lanes. Real nodes keep real deadlines, so their tests go first and get the processors; tests that only compute
# take what is left. Actors goes to the lane that ends first.
status=0
printf '%s\n' "0 Cli Host ${others[*]}" '6 Protocols Simulation' '6 Actors' | xargs -P 2 -I LANE bash -c '
  read -r niceness projects <<<"$0"
  status=0
  for project in $projects; do
    nice -n "$niceness" dotnet test "tests/$project.Tests" -c Release --no-build --nologo -v m \
      --logger "trx;LogFileName=$project.trx" "$@" 2>&1 || status=1
  done
  exit $status' LANE --results-directory "$results" "${arguments[@]}" | tee "$results/output.txt" || status=$?

shopt -s nullglob
awk -v status="$status" -v strict="${QUIL_LISTED_SKIPS_ONLY:-}" -v allowed=tests/allowed-skips.txt \
  -f eng/test-report.awk "$results"/*.trx "$results/output.txt"
