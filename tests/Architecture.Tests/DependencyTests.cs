using System.Reflection;
using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace QuilActors.Architecture.Tests;

/// <summary>The allowed dependencies between projects and between folders; see
/// docs/internals/architecture.md.</summary>
public sealed partial class DependencyTests
{
    static readonly Dictionary<string, string[]> Allowed = new()
    {
        ["Hocon"] = [],
        ["Crypto"] = [],
        ["Protocols"] = ["Crypto"],
        ["Query"] = ["Protocols"],
        ["Sandbox"] = ["Protocols", "Crypto"],
        ["Storage"] = ["Query", "Protocols", "Crypto"],
        ["Actors"] = ["Protocols", "Storage"],
        ["Gateways"] = ["Actors", "Protocols", "Storage", "Query", "Crypto"],
        ["Host"] = ["Gateways", "Sandbox", "Actors", "Storage", "Query", "Protocols", "Crypto", "Hocon"],
        ["Client"] = ["Query", "Protocols", "Crypto"],
        ["Cli"] = ["Host", "Sandbox", "Client", "Hocon", "Protocols", "Crypto", "TestKit"],
        ["TestKit"] = ["Actors", "Storage", "Protocols", "Hocon"],
    };

    /// <summary>A folder of Protocols may use the folders of lower levels and its own.</summary>
    static readonly Dictionary<string, int> Levels = new()
    {
        ["Wire"] = -1,
        ["Peers"] = 0,
        ["Commitments"] = 0,
        ["Rollback"] = 0,
        ["Ownership"] = 0,
        ["Transport"] = 1,
        ["Discovery"] = 1,
        ["PortMapping"] = 1,
        ["Vdf"] = 1,
        ["Scoring"] = 1,
        ["Frames"] = 1,
        ["BlossomSub"] = 2,
        ["Hypergraph"] = 2,
        ["Ledger"] = 2,
        ["Comms"] = 2,
        ["Consensus"] = 3,
        ["Oblivious"] = 3,
        ["Machines"] = 3,
        ["Raft"] = 3,
        ["Keys"] = 3,
        ["Spaces"] = 3,
        ["Services"] = 4,
        ["Admin"] = 4,
        ["Lookups"] = 4,
        ["Market"] = 4,
        ["Audit"] = 5,
        ["Alerts"] = 5,
        ["Hosts"] = 5,
        ["Logs"] = 5,
        ["Files"] = 5,
        ["Stripes"] = 6,
        ["Routes"] = 6,
    };

    [Fact]
    public void Projects_reference_only_the_projects_their_row_names()
    {
        var findings =
            from project in Allowed.Keys
            let path = Path.Combine(Repository.Root, "src", project, $"QuilActors.{project}.csproj")
            from reference in XDocument.Load(path).Descendants("ProjectReference")
            let target = Path.GetFileNameWithoutExtension(reference.Attribute("Include")!.Value)["QuilActors.".Length..]
            where !Allowed[project].Contains(target)
            select $"src/{project} references {target}";
        Assert.Empty(findings);
        Assert.Equal(Allowed.Keys.Order(), Repository.Projects);
    }

    [Fact]
    public void A_release_packs_the_client_and_the_test_kit_with_all_that_they_reference()
    {
        var packed = File.ReadAllText(Path.Combine(Repository.Root, "eng", "release.sh"))
            .Split("for project in ")[1].Split(';')[0].Split(' ').ToHashSet();
        Assert.Subset(packed, new HashSet<string> { "Client", "TestKit" });
        // The tool contains its dependencies.
        Assert.Subset(packed, packed.Except(["Cli"]).SelectMany(project => Allowed[project]).ToHashSet());
    }

    [Fact]
    public void The_sample_of_the_test_kit_names_the_versions_of_the_checkout()
    {
        var versions = Elements("Directory.Packages.props", "PackageVersion").Select(Package)
            .Append(("QuilActors.TestKit", Elements("Directory.Build.props", "Version").Single().Value));
        Assert.Empty(
            Elements("samples/SplitBrain/SplitBrain.csproj", "PackageReference").Select(Package).Except(versions));

        static IEnumerable<XElement> Elements(string path, string name)
            => XDocument.Load(Path.Combine(Repository.Root, path)).Descendants(name);

        static (string, string) Package(XElement item)
            => (item.Attribute("Include")!.Value, item.Attribute("Version")!.Value);
    }

    [Fact]
    public void Folders_of_Protocols_use_only_lower_levels()
    {
        var uses = FolderGraph.Of("Protocols").Where(use => !use.From.Contains('/')).ToList();
        Assert.Contains(uses, use => use is { From: "Services", To: "Raft" });
        Assert.All(uses, use => Assert.True(Levels[use.To] < Levels[use.From], use.ToString()));
    }

    [Fact]
    public void Folders_form_no_cycles()
    {
        var findings = Repository.Projects.SelectMany(project => FolderGraph.OnCycles(FolderGraph.Of(project)));
        var text = string.Join('\n', findings);
        Assert.True(text.Length == 0, $"move what these folders share to a folder that both can use:\n{text}");
    }

    [Fact]
    public void A_cycle_through_a_third_folder_is_found()
    {
        List<FolderUse> cycle = [new("a", "b", ""), new("b", "c", ""), new("c", "a", "")];
        Assert.Equal(cycle, FolderGraph.OnCycles([.. cycle, new("c", "d", ""), new("e", "a", "")]));
    }

    [Fact]
    public void The_client_restores_no_actor_or_database_packages()
    {
        var packages = File.ReadAllText(Path.Combine(Repository.Root, "src", "Client", "packages.lock.json"));
        Assert.Contains("dotNetRdf", packages, StringComparison.Ordinal);
        foreach (var name in (string[])["Akka", "Npgsql", "Sqlite"])
            Assert.DoesNotContain($"{name}\":", packages, StringComparison.OrdinalIgnoreCase);
    }

    [Fact]
    public void Actors_use_only_the_ports_of_Storage()
        => Assert.Empty(
            from file in Repository.CSharp
            where file.Path.StartsWith("src/Actors/", StringComparison.Ordinal)
            from Match match in StorageUse.Matches(file.Text)
            where match.Groups[1].Value is not ("Ports" or "Events" or "Plugins")
            select $"{file.Path} uses Storage.{match.Groups[1].Value}");

    [Fact]
    public void Only_the_table_client_calls_the_service_table()
        => Assert.Equal(["src/Actors/Services/TableClient.cs"],
            from file in Repository.CSharp
            where file.Path.Split('/') is ["src", not "TestKit", ..]
                && (file.Text.Contains("new MakeCall(", StringComparison.Ordinal)
                    || file.Text.Contains("Ask<TableSeen>", StringComparison.Ordinal))
            select file.Path);

    [Fact]
    public void Only_the_simulator_uses_Hyperion_and_it_decodes_nothing()
    {
        var user = Assert.Single(Repository.CSharp, static file
            => file.Path.StartsWith("src/", StringComparison.Ordinal)
                && file.Text.Contains("using Hyperion", StringComparison.Ordinal));
        Assert.Equal("src/TestKit/Sim/MessageBytes.cs", user.Path);
        Assert.DoesNotContain(".Deserialize", user.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Native_calls_stand_only_in_Crypto()
        => Assert.Empty(
            from file in Repository.Files
            where file.Path.StartsWith("src/", StringComparison.Ordinal)
                && !file.Path.StartsWith("src/Crypto/", StringComparison.Ordinal)
                && (file.Path.EndsWith(".cs", StringComparison.Ordinal)
                    || file.Path.EndsWith(".csproj", StringComparison.Ordinal))
                && NativeCall.IsMatch(file.Text)
            select file.Path);

    [Fact]
    public void The_program_ships_no_test_framework()
    {
        var packages = File.ReadAllText(Path.Combine(Repository.Root, "src", "Cli", "packages.lock.json"));
        Assert.Contains("\"Akka\"", packages, StringComparison.Ordinal);
        foreach (var framework in (string[])["xunit", "Akka.TestKit", "FsCheck", "Microsoft.NET.Test.Sdk"])
            Assert.DoesNotContain($"\"{framework}", packages, StringComparison.OrdinalIgnoreCase);
    }

    [Theory]
    [InlineData("QuilActors.Protocols")]
    [InlineData("QuilActors.Actors")]
    public void Cores_and_actors_do_not_know_sockets_or_http(string assembly)
    {
        var references = Assembly.Load(assembly).GetReferencedAssemblies().Select(a => a.Name);
        Assert.DoesNotContain("System.Net.Sockets", references);
        Assert.DoesNotContain("System.Net.Http", references);
    }

    [GeneratedRegex(@"\bQuilActors\.Storage\.(\w+)")]
    static partial Regex StorageUse { get; }

    [GeneratedRegex(@"DllImport|LibraryImport|<AllowUnsafeBlocks>|\bunsafe\s")]
    static partial Regex NativeCall { get; }
}
