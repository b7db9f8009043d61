#!/usr/bin/env bash
# Builds the artifacts of a release from the last commit. It needs the .NET SDK, npm, Python 3 and dpkg-deb.
#   eng/release.sh DIR    PLATFORMS="linux-x64 linux-arm64"
set -euo pipefail
fail() { echo "release: $1" >&2; exit 2; }
say() { printf '%4ds  %s\n' "$SECONDS" "$1"; }

[[ $# = 1 && $1 != -* ]] || fail "usage: $0 DIR"
read -ra platforms <<<"${PLATFORMS:-linux-x64 linux-arm64}"
declare -A debian_names=([linux-x64]=amd64 [linux-arm64]=arm64)
for platform in "${platforms[@]}"; do
  [ -n "${debian_names[$platform]:-}" ] || fail "PLATFORMS may name only ${!debian_names[*]}"
done
# Without npm the build would succeed, but lack the dashboard and the JavaScript runtime.
for tool in dotnet npm python3 dpkg-deb git; do
  command -v $tool >/dev/null || fail "$tool is not installed"
done
mkdir -p "$1"
out=$(realpath "$1")
[ -z "$(ls -A "$out")" ] || fail "$1 is not empty; name a new folder"
cd "$(dirname "$0")/.."
git diff --quiet HEAD || say 'uncommitted changes are left out'

umask 022
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
SOURCE_DATE_EPOCH=$(git log -1 --format=%ct)
export SOURCE_DATE_EPOCH DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 npm_config_update_notifier=false
options=(-c Release -v q -p:RunAnalyzers=false "-p:SourceRevisionId=$(git rev-parse HEAD)")
# A copy, because a restore for one platform rewrites the lock files.
git archive --prefix=source/ HEAD | tar -x -C "$work"
cd "$work/source"
version=$(dotnet msbuild src/Cli -getProperty:Version)
grep -qxF "## $version" CHANGELOG.md || fail "CHANGELOG.md has no section for $version"

pack_nuget() {
  local project
  dotnet build src/Cli "${options[@]}" -p:RestoreLockedMode=true
  python3 eng/release/dependencies.py src/Cli/bin/Release/*/quil.deps.json artifacts/notices
  # The tool, and the client with the projects that it depends on.
  for project in Cli Client Query Protocols Crypto; do
    dotnet pack src/$project "${options[@]}" --no-build -o "$out"
  done
}

publish() { # platform, folder
  # Unless libraries get the platform too, Host builds the sandbox's program for this machine.
  dotnet publish src/Cli "${options[@]}" -r "$1" -o "$2/lib" -p:SelfContained=true -p:PublishReadyToRun=true \
    -p:IsRidAgnostic=false
  rm "$2"/lib/*.xml
  python3 eng/release/bundle_sandbox.py "$2/lib"
  ln -s lib/quil "$2/quil"
  cp -r --parents LICENSE README.md CHANGELOG.md bench/RESULTS.md docs hocon/sim samples "$2"
  python3 eng/release/prune_links.py "$2"
  python3 eng/release/dependencies.py "$2/lib/quil.deps.json" "$2"
  chmod -R u=rwX,go=rX "$2"
}

say "building the NuGet packages of $version"
pack_nuget
for platform in "${platforms[@]}"; do
  name=quil-$version-$platform
  say "building $name"
  publish "$platform" "$work/$name"
  tar -C "$work" --sort=name --owner=0 --group=0 --mtime="@$SOURCE_DATE_EPOCH" -czf "$out/$name.tar.gz" "$name"
  eng/release/debian.sh "$work/$name" "$version" "${debian_names[$platform]}" "$out"
done
cp CHANGELOG.md "$work/$name/DEPENDENCIES.md" "$out"
cd "$out"
sha256sum -- * >SHA256SUMS
du --si --apparent-size -- *
