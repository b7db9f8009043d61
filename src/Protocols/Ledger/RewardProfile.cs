using QuilActors.Protocols.Frames;

namespace QuilActors.Protocols.Ledger;

/// <summary>The rules by which a release of the network paid its provers: frames can be replayed under each of them.
/// </summary>
/// <param name="Name">E.g. <c>v2.1</c>.</param>
/// <param name="Policy">Creates the policy for an emission difficulty.</param>
/// <param name="Note">How its formula is applied to this chain's frames.</param>
sealed record RewardProfile(string Name, Func<ulong, IRewardPolicy> Policy, string Note)
{
    /// <summary>The name of the policy that this chain uses.</summary>
    public const string Own = "qa-1";

    const string Cores = "1,200,000 units per core and increment; whoever proved or led counts as one core";

    /// <summary>Earnings are seen when their epoch is over.</summary>
    public bool PaysAtEpochEnd { get; private init; }

    /// <summary>Oldest first.</summary>
    public static IReadOnlyList<RewardProfile> Others { get; } =
    [
        new("v1.4.18", static _ => new PreDuskReward(), $"{Cores}, and is paid when the epoch ends")
        {
            PaysAtEpochEnd = true,
        },
        new("v1.4.19", static _ => new PreDuskReward(), Cores),
        new("v2.0.1", static _ => new MintReward(), "each shard that was proved counts as one of 256 bits of a filter"),
        new("v2.1", static difficulty => new PomwReward(difficulty), "each frame pays as much as a 10 s frame"),
    ];

    public static RewardProfile? Find(string name) => Others.FirstOrDefault(profile => profile.Name == name);
}

/// <summary>Which frames to account for.</summary>
/// <param name="From">The first frame; null for one epoch's worth of frames.</param>
/// <param name="To">The last frame; null for the head.</param>
/// <param name="Epoch">Selects all frames of this epoch instead of a range.</param>
/// <param name="Profiles">The reward rules of other releases to compare with.</param>
sealed record AccountQuery(ulong? From, ulong? To, ulong? Epoch, IReadOnlyList<RewardProfile> Profiles);
