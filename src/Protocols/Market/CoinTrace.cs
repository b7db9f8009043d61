using System.Numerics;
using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Orders;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Market;

/// <summary>Some coins of an earlier frame's state, each with a proof of its presence or absence.</summary>
sealed record PastCoins(
    FrameHeader Header, Bytes32 LedgerRoot, Bytes32 RestRoot, IReadOnlyList<ProvedRange<Coin>> Ranges)
{
    public IEnumerable<Coin> Present => Ranges.SelectMany(static range => range.Records);

    public static PastCoins Of(FrameNode node, IEnumerable<Bytes32> ids)
        => new(node.Header, node.State.Coins.Root, node.State.RestRoot, [.. ids
            .Select(id => node.State.Coins.ProveRange(MapKeys.Only(id), 1))
            .Select(static range => new ProvedRange<Coin>(range.Values, range.Proof))]);

    public bool Proves(IReadOnlyList<Bytes32> ids)
        => Header.StateRoot == ChainState.RootOf(LedgerRoot, RestRoot) && ids.Count == Ranges.Count
            && ids.Select(MapKeys.Only).Zip(Ranges).All(pair => pair.Second.Proof.Rest(pair.First) is null
                && pair.Second.Proof.Proves(LedgerRoot, pair.First, [.. pair.Second.Records.Select(
                    static coin => (coin.Id, ChainHashes.Coin.Of(Canonical.ToArray(coin))))]));

    public void Write(CanonicalWriter writer)
    {
        Header.Write(writer);
        writer.B32(LedgerRoot);
        writer.B32(RestRoot);
        Canonical.WriteList(writer, Ranges);
    }

    public static PastCoins Read(ref CanonicalReader reader) => new(FrameHeader.Read(ref reader), reader.B32(),
        reader.B32(), Canonical.ReadList<ProvedRange<Coin>>(ref reader, Coin.AtOnceMax, sizeof(int)));
}

/// <summary>The states just before and after a coin was spent. They show which request spent it, even if that
/// request's outputs have been spent since. The final header commits to the list of all earlier ones, which proves
/// both headers. This composition is experimental.</summary>
/// <param name="Peaks">Of the list of headers before the first of the two.</param>
/// <param name="Later">The hashes of the headers after the second, up to and including the final one.</param>
sealed record CoinTrace(PastCoins Before, PastCoins After, IReadOnlyList<Bytes32> Peaks, IReadOnlyList<Bytes32> Later)
{
    /// <param name="branch">A final frame and its ancestors, newest first.</param>
    /// <returns>Null if the coin was not spent in these frames.</returns>
    public static CoinTrace? Of(IReadOnlyList<FrameNode> branch, CoinQuery query)
    {
        var age = branch.TakeWhile(node => node.State.Coins.Find(query.Spent) is null).Count();
        if (age == 0 || age + 1 >= branch.Count || query.Ids.Count > Coin.AtOnceMax)
            return null;
        return new(PastCoins.Of(branch[age], [query.Spent]), PastCoins.Of(branch[age - 1], query.Ids),
            branch[age + 1].Headers.Peaks,
            [.. branch.Take(age - 1).Reverse().Select(static node => node.Header.HeaderHash())]);
    }

    public bool Proves(CoinQuery query, FrameHeader final)
    {
        var count = (uint)Before.Header.Number;
        Bytes32[] hashes = [Before.Header.HeaderHash(), After.Header.HeaderHash(), .. Later];
        if (Peaks.Count != BitOperations.PopCount(count) || count + (ulong)hashes.Length != final.Number + 1
            || hashes[^1] != final.HeaderHash())
            return false;
        var headers = ListRootAccumulator.Restore(count, Peaks);
        foreach (var hash in hashes[..^1])
            headers.Append(hash.ToArray());
        return headers.Root == final.MmrRoot && Before.Proves([query.Spent]) && Before.Present.Any()
            && After.Proves([.. query.Ids]) && !After.Present.Any(coin => coin.Id == query.Spent)
            && query.Ids.Contains(query.Spent);
    }

    /// <summary>The query for a step of which an input is missing: that input and the first outputs.</summary>
    public static CoinQuery QueryFor(OrderStep step, Bytes32 missing, Bytes32 owner)
        => new([missing, .. step.Witnesses(owner).Skip(1).Take(Coin.AtOnceMax - 1)]) { Spent = missing };

    /// <summary>What the answer to <see cref="QueryFor"/> proves; null for nothing. A payee can spend its coin in the
    /// frame that makes it, so only the absence of the payer's own output proves a failure.</summary>
    public Outcome? OutcomeOf(OrderStep step, Bytes32 owner)
    {
        var at = new Checkpoint(After.Header.Number, default);
        return After.Present.FirstOrDefault() is { } output ? new(output.OriginFrame, at, "", IsFeeBurned: true)
            : step.Effect.Outputs.Any(coin => coin.Owner == owner)
                ? new(at.Number, at, "another request has spent one of its coins", IsFeeBurned: false) : null;
    }

    public void Write(CanonicalWriter writer)
    {
        Before.Write(writer);
        After.Write(writer);
        Canonical.WriteHashes(writer, Peaks);
        Canonical.WriteHashes(writer, Later);
    }

    public static CoinTrace Read(ref CanonicalReader reader) => new(PastCoins.Read(ref reader),
        PastCoins.Read(ref reader), Canonical.ReadHashes(ref reader, 32),
        Canonical.ReadHashes(ref reader, ConsensusLimits.ReelFrames));
}
