using System.Text.RegularExpressions;
using static QuilActors.Architecture.Tests.Findings;

namespace QuilActors.Architecture.Tests;

/// <summary>The services begin at the floor, so only the chain's rules depend on a lower level. A release that raises
/// the floor adds the names of the levels below it to <see cref="OldLevel"/>, and deletes their checks.</summary>
public sealed partial class LevelTests
{
    static readonly (string Reason, string[] Files)[] ChainUsers =
    [
        ("It accepts or serves requests that a lower chain does not know.",
            ["Actors/Chain/RoundCoordinator.cs", "Actors/Market/MarketServer.cs"]),
        ("It submits what a lower chain would reject.",
        [
            "Actors/Joining/MemberSurvey.cs", "Actors/Keys/KeysActor.cs", "Actors/Shards/Proofs/EntryCoordinator.cs",
            "Actors/Stripes/Buying/DealMaker.cs", "Actors/Stripes/KeyAnnouncement.cs",
            "Actors/Stripes/Steward/NodeStewardPorts.cs", "Actors/Stripes/StorageSupervisor.cs",
            "Gateways/Admin/MarketEndpoints.cs", "Gateways/Admin/RotationEndpoints.cs",
        ]),
        ("A lower chain pays by merges, splits and a transfer.",
            ["Actors/Ledger/BranchReader.cs", "Protocols/Market/CoinStatement.cs"]),
        ("The level of the genesis tells whether the stored log is complete.",
            ["Actors/Stripes/Steward/AmendmentLog.cs"]),
        ("It simulates a lower chain.",
            ["TestKit/Sim/Durability/StorageOperator.cs", "TestKit/Sim/House/TicketWorkload.cs"]),
    ];

    static IEnumerable<SourceFile> Source => Repository.CSharp
        .Where(static file => file.Path.StartsWith("src/", StringComparison.Ordinal));

    [Fact]
    public void Only_the_listed_files_name_a_level_up_to_the_floor()
    {
        var found = from file in Source
                    where !file.Path.StartsWith("src/Protocols/Consensus/", StringComparison.Ordinal)
                        && OldLevel.IsMatch(file.Text)
                    select file.Path["src/".Length..];
        Assert.Equal(ChainUsers.SelectMany(static one => one.Files).Order(StringComparer.Ordinal),
            found.Order(StringComparer.Ordinal));
    }

    [Fact]
    public void No_source_comment_names_a_release()
        => None(from file in Source
                from line in file.Lines
                where ReleaseInComment.IsMatch(line.Line)
                select $"{file.Path}:{line.Number} {line.Line.Trim()}");

    [Theory]
    [InlineData("/// <summary>Null if only 0.5.0 has.</summary>", true)]
    [InlineData("// As release 205bd0d0 does.", true)]
    [InlineData("// Earlier releases wrote it in JSON.", true)]
    [InlineData("// It listens on 127.0.0.1 or 10.0.2.0.", false)]
    public void A_comment_on_a_release_is_recognised(string line, bool isFound)
        => Assert.Equal(isFound, ReleaseInComment.IsMatch(line));

    [GeneratedRegex("""
        ChainLevel\.(Stripes | Market | Safety | Resilience | Longevity | Integrity)\b
        """, RegexOptions.IgnorePatternWhitespace)]
    static partial Regex OldLevel { get; }

    [GeneratedRegex("""
        (^|\s)//.*((?<![\d./])0\.\d+\.0(?!\.?\d) | [Rr]elease\ [0-9a-f]{7,} | [Ee]arlier\ releases?\b)
        """, RegexOptions.IgnorePatternWhitespace)]
    static partial Regex ReleaseInComment { get; }
}
