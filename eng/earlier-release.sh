#!/usr/bin/env bash
# Builds an earlier commit with the installed SDK. The program contains the .NET runtime that the commit targets.
#   eng/earlier-release.sh COMMIT DIR           makes DIR/quil, unless it exists
#   eng/earlier-release.sh COMMIT DIR --bench   also DIR/bench.sh, which takes the arguments of `./quil bench`
set -euo pipefail
fail() { echo "earlier-release: $1" >&2; exit 2; }

[[ $# = 2 || ($# = 3 && $3 = --bench) ]] || fail "usage: $0 COMMIT DIR [--bench]"
eng=$(realpath "$(dirname "$0")")
commit=$(git -C "$eng" rev-parse --quiet --verify "$1^{commit}") || fail "this checkout has no commit '$1'"
mkdir -p "$2"
cd "$2"
[ -z "$(ls -A)" ] || grep -qsxF "$commit" .commit || fail "$2 has other files; name a new folder"
echo "$commit" >.commit
if [ -L quil ] && { [ $# = 2 ] || [ -e bench.sh ]; }; then exit; fi

rm -f quil
git -C "$eng/.." archive "$commit" | tar -x && rm quil
sed -i.old 's/"rollForward": *"[A-Za-z]*"/"rollForward": "latestMajor"/' global.json
publish() { # project
  DOTNET_CLI_TELEMETRY_OPTOUT=1 dotnet publish "$1" -c Release -v q --nologo -o lib --use-current-runtime \
    -p:SelfContained=true -p:RunAnalyzers=false -p:TreatWarningsAsErrors=false -p:SourceRevisionId="$commit"
}
[ $# = 2 ] || publish bench/QuilActors.Bench
publish src/Cli
[ ! -e lib/QuilActors.Sandbox.runtimeconfig.json ] || python3 "$eng/release/bundle_sandbox.py" lib
ln -s lib/quil quil
[ $# = 3 ] || exit 0
# The benchmarks start their nodes through `dotnet`, which also runs a program with a runtime of its own.
cat >bench.sh <<'SCRIPT'
#!/bin/sh
exec dotnet "$(dirname "$0")/lib/QuilActors.Bench.dll" "$@"
SCRIPT
chmod +x bench.sh
