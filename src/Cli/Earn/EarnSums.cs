using QuilActors.Protocols.Wire;

namespace QuilActors.Cli.Earn;

/// <summary>Totals a range of frames in two ways: the emission that the rules require, and the payments to each prover
/// that the journal records.</summary>
sealed class EarnSums
{
    readonly SortedDictionary<string, ProverSum> _provers = new(StringComparer.Ordinal);

    public int Frames { get; private set; }

    /// <summary>The required emission, summed over all frames.</summary>
    public UInt128 Emitted { get; private set; }

    /// <summary>The recorded payments, summed over all provers.</summary>
    public UInt128 Paid => _provers.Values.Aggregate(UInt128.Zero, static (sum, prover) => checked(sum + prover.All));

    /// <summary>The first frame whose payments are not what the rules say; null when there is none.</summary>
    public FrameAccountView? Wrong { get; private set; }

    public IReadOnlyList<ProverSum> Provers => [.. _provers.Values];

    public void Add(FrameAccountView frame)
    {
        Frames++;
        Emitted = checked(Emitted + frame.RuleUnits);
        foreach (var share in frame.Shares)
        {
            var sum = Of(share.Prover, share.Name);
            sum.ByState[share.State] = checked(sum.ByState.GetValueOrDefault(share.State) + share.Units);
        }
        foreach (var profile in frame.Profiles)
        {
            foreach (var (prover, units) in profile.Paid ?? [])
            {
                var sum = Of(prover, "");
                sum.ByProfile[profile.Name] = checked(sum.ByProfile.GetValueOrDefault(profile.Name) + units);
            }
        }
        if (frame.EmissionUnits != frame.RuleUnits
            || frame.Shares.Any(share => share.Units != share.FloorUnits + share.RemainderUnits))
            Wrong ??= frame;
    }

    ProverSum Of(Bytes32 address, string name)
    {
        var key = address.ToString();
        if (!_provers.TryGetValue(key, out var sum))
            _provers[key] = sum = new ProverSum(name.Length > 0 ? name : address.ToShortString());
        return sum;
    }
}

/// <summary>What one prover earned in a range of frames.</summary>
/// <param name="Name">The node's name, or a prefix of its address.</param>
sealed record ProverSum(string Name)
{
    public Dictionary<string, UInt128> ByState { get; } = [];

    public Dictionary<string, UInt128> ByProfile { get; } = [];

    public UInt128 All => ByState.Values.Aggregate(UInt128.Zero, static (sum, units) => checked(sum + units));
}
