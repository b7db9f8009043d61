#!/usr/bin/env bash
# Precompiles the built program (ReadyToRun), as a release does, in the output of the tests. Each of their many
# short-lived processes would otherwise compile the same code again. CI runs it after the build.
#   eng/precompile.sh [FOLDER...]    precompiles these copies of the built program instead; paths start at the checkout
set -euo pipefail
cd "$(dirname "$0")/.."
source eng/framework.sh
program=src/Cli/$build_output
[ $# -gt 0 ] || set -- tests/{Actors,Cli,Gateways,Host,Sandbox,Simulation,Storage}.Tests/"$build_output"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# Outside the checkout, so that its package rules do not apply.
cat >"$work/compiler.csproj" <<'PROJECT'
<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup>
    <TargetFramework>$(Framework)</TargetFramework>
    <NuGetAudit>false</NuGetAudit>
  </PropertyGroup>
  <ItemGroup>
    <PackageDownload Include="Microsoft.NETCore.App.Crossgen2.$(NETCoreSdkPortableRuntimeIdentifier)"
      Version="[$(BundledNETCoreAppPackageVersion)]" />
  </ItemGroup>
</Project>
PROJECT
dotnet restore "$work/compiler.csproj" --packages "$work/packages" -v q "-p:Framework=$framework"
compiler=("$work"/packages/*crossgen2*/*/tools/crossgen2)

runtime_folder() { dotnet --list-runtimes | sed -n "s|^$1 \($dotnet_major\.[^ ]*\) \[\(.*\)\]|\2/\1|p" | tail -n 1; }

assemblies=(
  quil QuilActors.{Protocols,Actors,Client,Crypto,Gateways,Hocon,Host,Query,Sandbox,Storage}
  Akka{,.Hosting,.Persistence,.Persistence.Sql,.Streams} Google.Protobuf linq2db Microsoft.Data.Sqlite Newtonsoft.Json
  Spectre.Console SQLite3MC.PCLRaw.provider SQLitePCLRaw.core System.CommandLine Wasmtime.Dotnet Yarp.ReverseProxy
)
# The compiler allocates heavily, and would collect its garbage often.
export DOTNET_gcServer=0 DOTNET_GCgen0size=0x8000000
# Two at once, because the compiler begins and ends on one thread.
printf '%s.dll\n' "${assemblies[@]}" | xargs -P 2 -I NAME "${compiler[0]}" -O -o "$work/NAME" "$program/NAME" \
  -r "$program/*.dll" -r "$(runtime_folder Microsoft.NETCore.App)/*.dll" \
  -r "$(runtime_folder Microsoft.AspNetCore.App)/*.dll" >/dev/null
for name in "${assemblies[@]/%/.dll}"; do
  for copy in "${@/%//$name}"; do
    ! cmp -s "$program/$name" "$copy" || cp --remove-destination "$work/$name" "$copy"
  done
done
