#!/usr/bin/env bash
# Uses the NuGet packages of a release outside the checkout. The C# samples and the manual's C# snippets of the last
# release must build unchanged. Then samples/SplitBrain must pass, and fail without its partition. It needs the
# .NET SDK, and the commit of the last release.
#   eng/release/check-packages.sh DIR
set -euo pipefail
fail() { echo "check-packages: $1" >&2; exit 1; }

compgen -G "${1:-}/QuilActors.TestKit.*.nupkg" >/dev/null ||
  { echo "usage: $0 DIR, where eng/release.sh has filled DIR" >&2; exit 2; }
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
root=$(realpath "$(dirname "$0")/../..")
last_release=$(sed -n 's/^last_release=//p' "$root/eng/drills.sh")
mkdir "$work/release" "$work/sample" "$work/last"
cp "$1"/QuilActors.*.nupkg "$work/release"
cp "$root"/samples/SplitBrain/*.{cs,csproj} "$work/sample"
git -C "$root" archive "$last_release" docs samples | tar -x -C "$work/last"
cd "$work"

# The user's cache may hold an earlier build with the same version.
export NUGET_PACKAGES=$work/cache DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
cat >nuget.config <<'END'
<configuration>
  <packageSources><add key="release" value="release" /></packageSources>
  <packageSourceMapping>
    <packageSource key="release"><package pattern="QuilActors.*" /></packageSource>
    <packageSource key="nuget.org"><package pattern="*" /></packageSource>
  </packageSourceMapping>
</configuration>
END

build() { # folder, type of its output, packages; the samples' own project files refer to a checkout
  local package version references=
  for package in "${@:3}"; do
    version=$(sed -n "s/.*Include=\"$package\" Version=\"\([^\"]*\)\".*/\1/p" "$root/Directory.Packages.props")
    references+="<PackageReference Include=\"$package\" Version=\"${version:-*}\" />"
  done
  rm -f "$1"/*.csproj "$1/packages.lock.json"
  cat >"$1/Program.csproj" <<END
<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup>
    $(grep '<TargetFramework>' "$root/Directory.Build.props")
    <OutputType>$2</OutputType>
    <ImplicitUsings>enable</ImplicitUsings>
    <Nullable>enable</Nullable>
    <NoWarn>QA0001</NoWarn>
  </PropertyGroup>
  <ItemGroup>$references</ItemGroup>
</Project>
END
  dotnet build "$1" --disable-build-servers -p:NuGetAudit=false >"$work/log" 2>&1 ||
    { cat "$work/log"; fail "$1 of $last_release does not build"; }
}

# Each snippet becomes a method in a file of its own. Given.cs has what the pages leave to the reader.
mkdir last/snippets
# shellcheck disable=SC2016
find last/docs -name '*.md' -exec awk '
  /^```csharp$/ { inside = 1; count++; usings = body = ""; next }
  inside && /^```$/ {
    inside = 0
    printf "%sclass Snippet%d : Given { async Task RunAsync() {\n%s} }\n", usings, count, body >("last/snippets/" count ".cs")
  }
  inside && /^using [A-Za-z.]+;/ { usings = usings $0 "\n"; next }
  inside { body = body "#line " FNR " \"" FILENAME "\"\n" $0 "\n" }' {} +
[ -f last/snippets/1.cs ] || fail "the manual of $last_release has no C# snippet"
cp last/samples/Bookshelf/Shelf.cs last/snippets
cat >last/snippets/Given.cs <<'END'
global using QuilActors.Client;
global using QuilActors.Protocols.Hypergraph.Rdf;
global using QuilActors.Samples.Bookshelf;
global using QuilActors.TestKit.Sim;
global using QuilActors.TestKit.Sim.House;
using QuilActors.Actors;
using QuilActors.Protocols.Oblivious;

class Given
{
    protected Graph graph = null!;
    protected QuilActors.Client.Private.PrivateClient me = null!;
    protected string keyId = "", secret = "", token = "", name = "";
    protected TimeSpan Minute = TimeSpan.FromMinutes(1);

    // The manual offers these in its prose.
    protected Type[] Offered = [typeof(KeyedClient), typeof(PositionalClient), typeof(ObliviousServer)];
    protected Task DelayAsync(SimNodeContext context) => context.System.Delay(Minute);
}
END
echo 'global using Xunit;' >last/samples/SplitBrain/Usings.cs

build last/snippets Library QuilActors.Client QuilActors.TestKit NBitcoin
build last/samples/Bookshelf Exe QuilActors.Client
build last/samples/PasswordCheck Exe QuilActors.Client
build last/samples/PartitionLab Exe QuilActors.TestKit
build last/samples/PingPong Exe Akka
build last/samples/SplitBrain Library QuilActors.TestKit xunit
echo "the samples and snippets of $last_release build from the packages"

cd sample
run_sample() { dotnet test --disable-build-servers -p:NuGetAudit=false >"$work/log" 2>&1; }

{ run_sample && grep 'Passed: *1,' "$work/log"; } || { cat "$work/log"; fail 'the sample does not pass'; }
sed -i '/\.Partition(/d' SplitBrainTests.cs
! run_sample || fail 'the sample passes without its partition'
grep -m 1 'finality went on' "$work/log" || { cat "$work/log"; fail 'the sample fails for another reason'; }
echo 'the sample passes from the packages, and fails without its partition'
