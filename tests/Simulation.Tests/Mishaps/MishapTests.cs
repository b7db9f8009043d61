using QuilActors.Actors.Validating;
using QuilActors.Tests.Shared;

namespace QuilActors.Simulation.Tests.Mishaps;

/// <summary>Runs the tables of promises.md.</summary>
public sealed class MishapTests
{
    const string Validators = "Validators";

    static readonly Dictionary<string, Func<ulong, Role>> Roles = new()
    {
        ["Members"] = static seed => new MemberRole(seed, new()),
        ["Members with holders"] = static seed => new AccountRole(seed),
        ["Holders"] = static seed => new HolderRole(seed),
        ["Hosts"] = static seed => new HostRole(seed, new()),
        [Validators] = static seed => new ValidatorRole(seed),
    };

    static readonly string[] KindsOfFiles =
    [
        "Journal", "Journal's write-ahead log", "Block files", "Packs and segments", "Indexes", "Keys",
        "Copies of certificates", "State files", "Pieces", "File of orders", "Deal log",
        "Holder's payouts", "Wallet's files", "Device's folder", "Validator's files",
        "Backups", "Database", "Temporary copies", "Unpacked files", "Volume's content", "Volume's new large files",
        "Volume's checkpoint", "Volume's replaced content", "Encrypted copies",
    ];

    /// <summary>Each of these gets a network of its own.</summary>
    public static IEnumerable<object[]> Columns
        => from role in Roles.Keys.Except([Validators])
           from promise in Applicable(role)
           where Tier.IsSoak || !MayShareNetwork(promise)
           select new object[] { role, promise.Mishap, promise.Nodes };

    public static TheoryData<string> StoringRoles => [.. Roles.Keys.Except([Validators])];

    /// <summary>How many validators are struck. Only all can lose a last copy, so CI runs that.</summary>
    public static TheoryData<string> ValidatorScopes => Tier.IsSoak ? ["all", "one"] : ["all"];

    [Fact]
    public void Every_stored_format_belongs_to_a_part()
    {
        Assert.Contains("journal", MishapPage.StoredFormats);
        Assert.Empty(MishapPage.StoredFormats.Except(MishapPage.Parts.SelectMany(static part => part.Formats)));
    }

    [Fact]
    public void The_manual_lists_the_parts_that_are_tested()
    {
        var tested = Roles.SelectMany(static pair =>
        {
            using var role = pair.Value(1);
            return role.Parts.ConvertAll(part => (pair.Key, part.Name));
        });

        Assert.Equal(tested.Order(),
            MishapPage.Parts.Where(part => part.Role != MishapPage.DrilledRole)
                .Select(part => (part.Role, part.Name)).Order());
    }

    [Fact]
    public void Every_role_meets_every_mishap_on_one_node_and_on_all()
        => Assert.All(Roles.Keys.Append(MishapPage.DrilledRole), static role => Assert.Equal(
            Trial.Mishaps.Keys.SelectMany(static mishap => new[] { (mishap, "one"), (mishap, "all") }),
            MishapPage.Promises(role).Select(static one => (one.Mishap, one.Nodes)).Where(one => one.Nodes != "two")));

    /// <summary>A test proves a kind of file by the trait <c>wrong-bit</c>.</summary>
    [Fact]
    public void Each_kind_of_file_has_a_test_with_a_wrong_bit()
    {
        Assert.Equal(KindsOfFiles, MishapPage.WrongBits.Select(static row => row.Kind));
        Assert.All(MishapPage.WrongBits, static row =>
        {
            Assert.NotEmpty(row.Tests);
            Assert.All(row.Tests, test => Assert.Contains(
                $"[Trait(\"wrong-bit\", \"{row.Kind}\")]", File.ReadAllText(test), StringComparison.Ordinal));
        });
    }

    [Theory]
    [MemberData(nameof(Columns))]
    [Trait("speed", "slow")]
    public void The_parts_survive(string role, string mishap, string nodes)
    {
        for (var seed = 1; seed <= Tier.Count(fast: 1, all: 1, soak: 3); seed++)
        {
            using var network = Roles[role]((ulong)seed);
            var failure = network.FailureOf(network.SetUpAsync)
                ?? network.FailureOf(new Trial(network, PromiseOf(role, mishap, nodes)).RunAsync);
            Assert.True(failure is null, $"seed {seed}: {failure}");
        }
    }

    [Theory]
    [MemberData(nameof(StoringRoles))]
    [Trait("speed", "slow")]
    public void The_parts_survive_one_mishap_after_another(string role)
    {
        using var network = Roles[role](1);
        Assert.Null(network.FailureOf(network.SetUpAsync));
        foreach (var promise in Applicable(role).Where(MayShareNetwork))
        {
            var failure = network.FailureOf(new Trial(network, promise).StrikeAsync);
            Assert.True(failure is null, $"{promise.Mishap}, on {promise.Nodes}: {failure}");
        }
        Assert.Null(network.FailureOf(network.RequireRecordsWithoutCachesAsync));
    }

    /// <summary>A handover takes long, so one market meets one mishap after the other until it fails.</summary>
    [Theory]
    [MemberData(nameof(ValidatorScopes))]
    [Trait("speed", "slow")]
    public void The_validators_survive(string nodes)
    {
        var promises = Applicable(Validators).Where(one => one.Nodes == nodes);
        var (left, failures) = (new Queue<Promise>(promises), "");
        while (left.Count > 0)
        {
            using var market = new ValidatorRole(seed: 1);
            Assert.Null(market.FailureOf(market.SetUpAsync));
            string? failure = null;
            while (failure is null && left.TryDequeue(out var promise))
                failure = market.FailureOf(new Trial(market, promise).RunAsync)?.Insert(0, $"\n{promise.Mishap}: ");
            failures += failure;
        }
        Assert.True(failures is "", failures);
    }

    /// <summary>Plants the behavior of version 0.4.0: a validator in doubt starts over.</summary>
    [Fact]
    [Trait("speed", "slow")]
    public void Deleting_a_key_in_doubt_is_detected()
    {
        using var market = new ValidatorRole(seed: 1);
        Assert.Null(market.FailureOf(market.SetUpAsync));
        market.World.Every(TimeSpan.FromSeconds(1), () =>
        {
            foreach (var folder in market.Validators.Where(one => one.Node.IsUp).Select(one => one.Ledger))
            {
                var custody = new KeyCustody(folder);
                if (custody.Inspect() is not KeyStanding.Doubted)
                    continue;
                custody.Install(folder.NewKey());
                folder.DeleteRetired();
            }
        });

        var trial = new Trial(market, PromiseOf(Validators, "Folder moved or copied", "all"));

        Assert.StartsWith(ValidatorRole.KeysStay, market.FailureOf(trial.RunAsync), StringComparison.Ordinal);
    }

    /// <summary>These leave the network as it was, so the next one need not grow and age another.</summary>
    static bool MayShareNetwork(Promise promise) => promise is { Mishap: Trial.WrongBit }
        or { Remedies: [], Mishap: "Folder moved or copied" or "Planned stop" or "Old backup restored" or "Wiped" };

    static IEnumerable<Promise> Applicable(string role) => MishapPage.Promises(role).Where(static one => one.Applies);

    static Promise PromiseOf(string role, string mishap, string nodes)
        => MishapPage.Promises(role).Single(one => one.Mishap == mishap && one.Nodes == nodes);
}
