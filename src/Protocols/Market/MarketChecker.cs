using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Vdf;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Market;

/// <summary>Verifies the answers of a market's nodes, trusting only its genesis or a checkpoint.</summary>
/// <param name="IsProved">Verifies the VDF proof of a header, which binds it to the selector that was voted for.
/// </param>
sealed record MarketChecker(SignatureScheme Signatures, Func<FrameHeader, bool> IsProved)
{
    public const string NeedsFile = "get a current market.json from a source that you trust (`quil market file` at a "
        + "seated validator), for a holder's folder or `quil account join`; nothing is deleted meanwhile";

    const int HeadersRemembered = 64;

    /// <summary>With an expired checkpoint, any seats are believed. Only for hints that are verified otherwise.
    /// </summary>
    public bool AcceptsExpired { get; init; }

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

    /// <summary>What to ask before an answer can be verified; null if the trusted seats vouch for it.</summary>
    public static TrailQuery? MissingTrail(Genesis genesis, MarketAnswer answer, TrustedCheckpoint? trusted)
        => answer.Link is { } link && KeysOf(genesis, answer, trusted) is var keys && !link.IsVouchedBy(keys)
            ? new TrailQuery(trusted?.At.Number ?? 0, keys, link.Header.Number) : null;

    /// <summary>Why the answer is invalid or outdated; null if it can be used.</summary>
    /// <param name="trusted">Null while the client knows only the genesis.</param>
    /// <param name="trail">The response to <see cref="MissingTrail"/>.</param>
    public string? Fault(
        Genesis genesis, MarketQuery query, MarketAnswer answer, Instant now, TrustedCheckpoint? trusted = null,
        SeatTrail? trail = null)
    {
        var (header, summary) = (answer.Balance.Header, answer.Summary);
        if (header.Filter != genesis.Filter)
            return "it follows another network; get the market's current market.json";
        if (trusted is not null && (answer.Link is null || header.Number < trusted.At.Number))
            return $"it is behind the trusted checkpoint, frame {trusted.At.Number}";
        var fault = answer.Link is null
            ? answer.Balance.Fault(genesis, Signatures, query.CoinOwner, IsProved, answer.Trail)
            : SeatsFault(genesis, answer, trusted, trail?.Links ?? [], now)
                ?? answer.Balance.CoinsFault(query.CoinOwner);
        if (fault is not null)
            return fault;
        if (ChainState.RootOf(answer.LevelRoot, summary.Root) != answer.Balance.ShardsRoot
            || !ProvesValidators(query, answer)
            || (query.Coins is { } coins && answer.Coins?.Proves(coins, answer.Balance) != true)
            || !Proves(summary.EscrowsRoot, query.Escrows, answer.Escrows, static one => (one.Owner, one.ValueHash()))
            || !Proves(summary.OffersRoot, query.Offers, answer.Offers, static one => (one.Key, one.ValueHash()))
            || !Proves(summary.DealsRoot, query.Deals, answer.Deals, static one => (one.Key, one.ValueHash())))
            return $"its records do not match frame {header.Number}";
        return now - header.Timestamp <= AgeMax(genesis.Profile) ? null
            : $"its final frame {header.Number} is outdated; the market has halted, or this machine's clock is ahead";
    }

    /// <summary>Without a checkpoint, the founders vouch for the first seats.</summary>
    static IReadOnlyList<Bytes32> KeysOf(Genesis genesis, MarketAnswer answer, TrustedCheckpoint? trusted)
        => trusted?.Keys ?? [.. answer.Trail.Voters(genesis).Select(static voter => voter.PublicKey)];

    /// <summary>Walks from the trusted seats to the answer's. No seats vouch after they have expired.</summary>
    string? SeatsFault(
        Genesis genesis, MarketAnswer answer, TrustedCheckpoint? trusted, IReadOnlyList<SeatLink> trail, Instant now)
    {
        var profile = genesis.Profile;
        if (AcceptsExpired && trusted?.IsExpired(profile, now) == true)
            return answer.Link!.Fault(genesis, Signatures, IsProved);
        if (trusted is null && answer.Trail.Fault(genesis, Signatures, IsProved) is { } broken)
            return broken;
        foreach (var link in trail.Append(answer.Link!))
        {
            var frame = link.Header.Number;
            // The count of frames also protects a client whose clock is behind.
            if (trusted is not null
                && (trusted.IsExpired(profile, now) || frame >= trusted.At.Number + profile.Validators.LockFrames))
                return $"the checkpoint of frame {trusted.At.Number} has expired; {NeedsFile}";
            if (frame < trusted?.At.Number || !link.IsVouchedBy(KeysOf(genesis, answer, trusted)))
                return $"too few trusted seats vouch for frame {frame}; if all nodes say so, {NeedsFile}";
            if (link.Fault(genesis, Signatures, IsProved) is { } fault)
                return fault;
            if (link.Header.Timestamp - now > AgeMax(profile))
                return $"its frame {frame} is from the future; this machine's clock is behind";
            trusted = TrustedCheckpoint.Of(link);
        }
        return null;
    }

    static bool ProvesValidators(MarketQuery query, MarketAnswer answer) => answer.Seats is not { } seats
        || (seats.Matches(answer.Balance.Header) && Proves(seats.Summary.RegistryRoot, query.Validators ?? [],
            answer.Validators, static one => (one.Owner, one.ValueHash())));

    /// <summary>Only a full page may end before its range does. The deals of an account never fill one.</summary>
    static bool Proves<T>(
        Bytes32 root, IReadOnlyList<MapKeys> asked, IReadOnlyList<ProvedRange<T>> ranges,
        Func<T, (Bytes32, Bytes32)> entryOf)
        where T : class, ICanonical<T>
        => asked.Count == ranges.Count && asked.Zip(ranges).All(
            pair => pair.Second.Proof.Proves(root, pair.First, [.. pair.Second.Records.Select(entryOf)])
                && (pair.Second.Records.Count == MarketQuery.RecordsMax || pair.Second.Proof.Rest(pair.First) is null));
}
