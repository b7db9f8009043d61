# shellcheck shell=bash disable=SC2034
# Sourced by scripts that need the versions of the platforms, or the paths of a build.
node_major=26
[[ $(<"${BASH_SOURCE[0]%/*}/../Directory.Build.props") =~ \<TargetFramework\>net([0-9]+)\.0 ]]
dotnet_major=${BASH_REMATCH[1]}
framework=net$dotnet_major.0
build_output=bin/Release/$framework
