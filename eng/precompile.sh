#!/usr/bin/env bash
# Precompiles the built program (ReadyToRun), as a release does, in the output of the tests that start real nodes. Each of
# their many short-lived processes would otherwise compile the same code again. CI runs it after the build.
#   eng/precompile.sh [FOLDER...]    precompiles these copies of the built program instead; paths start at the checkout
set -euo pipefail
cd "$(dirname "$0")/.."
output=bin/Release/net10.0
program=src/Cli/$output
[ $# -gt 0 ] || set -- tests/{Cli,Host}.Tests/"$output"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# Outside the checkout, so that its package rules do not apply.
cat >"$work/compiler.csproj" <<'PROJECT'
<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup>
    <TargetFramework>net10.0</TargetFramework>
    <NuGetAudit>false</NuGetAudit>
  </PropertyGroup>
  <ItemGroup>
    <PackageDownload Include="Microsoft.NETCore.App.Crossgen2.$(NETCoreSdkPortableRuntimeIdentifier)"
      Version="[$(BundledNETCoreAppPackageVersion)]" />
  </ItemGroup>
</Project>
PROJECT
dotnet restore "$work/compiler.csproj" --packages "$work/packages" -v q
compiler=("$work"/packages/*crossgen2*/*/tools/crossgen2)

runtime_folder() { dotnet --list-runtimes | sed -n "s|^$1 \(10\.[^ ]*\) \[\(.*\)\]|\2/\1|p" | tail -n 1; }

assemblies=(
  quil QuilActors.{Actors,Gateways,Hocon,Host,Protocols,Query,Sandbox,Storage}
  Akka{,.Persistence,.Persistence.Sql,.Streams} Google.Protobuf linq2db Microsoft.Data.Sqlite Newtonsoft.Json
  Spectre.Console System.CommandLine Yarp.ReverseProxy
)
for name in "${assemblies[@]/%/.dll}"; do
  "${compiler[0]}" -O -o "$work/$name" "$program/$name" -r "$program/*.dll" \
    -r "$(runtime_folder Microsoft.NETCore.App)/*.dll" -r "$(runtime_folder Microsoft.AspNetCore.App)/*.dll" >/dev/null
  for copy in "${@/%//$name}"; do
    ! cmp -s "$program/$name" "$copy" || cp --remove-destination "$work/$name" "$copy"
  done
done
