using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Vdf;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Market;

/// <summary>Verifies the answers of a market's nodes, trusting only its genesis.</summary>
/// <param name="IsProved">Verifies the VDF proof of a header, which binds it to the selector that was voted for.
/// </param>
sealed record MarketChecker(SignatureScheme Signatures, Func<FrameHeader, bool> IsProved)
{
    const int HeadersRemembered = 64;

    /// <summary>Thread-safe.</summary>
    public static MarketChecker Real(Genesis genesis)
    {
        var proved = new HashSet<Bytes32>();
        WesolowskiVerifier? verifier = null;
        return new MarketChecker(SignatureScheme.Ed25519, header =>
        {
            lock (proved)
            {
                if (proved.Contains(header.HeaderHash()))
                    return true;
                if (!VdfProfile.TryFind(genesis.Profile.VdfProfile, out var profile))
                    return false;
                if (proved.Count == HeadersRemembered)
                    proved.Clear();
                verifier ??= new WesolowskiVerifier(profile, VdfArithmetics.Auto().Create(), new());
                return verifier.Verify(header.VdfInput().ToArray(), header.Difficulty, header.VdfOutput.Span).IsValid
                    && proved.Add(header.HeaderHash());
            }
        });
    }

    /// <summary>Skips VDF proofs. Use it only for the answers of this node itself, or in a simulation.</summary>
    public static MarketChecker Trusting(SignatureScheme signatures) => new(signatures, static _ => true);

    /// <summary>An older final frame decides nothing: 360 slots, which is an hour on a mainnet.</summary>
    public static TimeSpan AgeMax(ConsensusProfile profile)
        => TimeSpan.FromMilliseconds(360L * profile.SlotMilliseconds);

    /// <summary>Why the answer is invalid or outdated; null if it can be used.</summary>
    public string? Fault(Genesis genesis, MarketQuery query, MarketAnswer answer, Instant now)
    {
        var (header, summary) = (answer.Balance.Header, answer.Summary);
        if (header.Filter != genesis.Filter)
            return "it follows another network; get the market's current market.json";
        if (answer.Balance.Fault(genesis, Signatures, query.CoinOwner, IsProved, answer.Trail) is { } fault)
            return fault;
        if (ChainState.RootOf(answer.LevelRoot, summary.Root) != answer.Balance.ShardsRoot
            || !Proves(summary.EscrowsRoot, query.Escrows, answer.Escrows, static one => (one.Owner, one.ValueHash()))
            || !Proves(summary.OffersRoot, query.Offers, answer.Offers, static one => (one.Key, one.ValueHash()))
            || !Proves(summary.DealsRoot, query.Deals, answer.Deals, static one => (one.Key, one.ValueHash())))
            return $"its records do not match frame {header.Number}";
        return now - header.Timestamp <= AgeMax(genesis.Profile) ? null
            : $"its final frame {header.Number} is outdated; the market has halted, or this machine's clock is ahead";
    }

    /// <summary>Only a full page may end before its range does. The deals of an account never fill one.</summary>
    static bool Proves<T>(
        Bytes32 root, IReadOnlyList<MapKeys> asked, IReadOnlyList<ProvedRange<T>> ranges,
        Func<T, (Bytes32, Bytes32)> entryOf)
        where T : class, ICanonical<T>
        => asked.Count == ranges.Count && asked.Zip(ranges).All(
            pair => pair.Second.Proof.Proves(root, pair.First, [.. pair.Second.Records.Select(entryOf)])
                && (pair.Second.Records.Count == MarketQuery.RecordsMax || pair.Second.Proof.Rest(pair.First) is null));
}
