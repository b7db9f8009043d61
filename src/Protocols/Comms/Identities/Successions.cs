using System.Collections.Immutable;
using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Identities;

/// <summary>The PCAS parameters of a network.</summary>
/// <param name="TimelockFrames">From a reveal without the old key's signature until its successor counts.</param>
/// <param name="TakesDevKeys">Whether <see cref="PcasSuite.Dev"/> keys are accepted.</param>
[Experimental(Experiments.Diagnostic)]
readonly record struct PcasTerms(ulong TimelockFrames, bool TakesDevKeys);

/// <summary>The part of a chain's state that says which identity follows which, and the rules that change it.
/// Immutable.</summary>
[Experimental(Experiments.Diagnostic)]
sealed class Successions : ICanonical<Successions>
{
    /// <summary>Frames from a commit to its reveal.</summary>
    public const ulong RevealFramesMin = 12, RevealFramesMax = 720;

    /// <summary>Longer than a commit is valid, to distinguish a late reveal from a wrong one.</summary>
    const ulong CommitKeptFrames = 2 * RevealFramesMax;

    const byte Version = 1;

    readonly MerkleMap<Commit> _commits;
    readonly ImmutableSortedSet<(ulong Frame, Bytes32 Key)> _byAge;
    readonly MerkleMap<Succession> _spent;

    Successions(MerkleMap<Commit> commits, ImmutableSortedSet<(ulong, Bytes32)> byAge, MerkleMap<Succession> spent)
        => (_commits, _byAge, _spent) = (commits, byAge, spent);

    public static Successions None { get; } = new(
        new(static commit => ChainHashes.Pcas.Of(output => new CanonicalWriter(output).U64(commit.Frame))), [],
        new(static succession => ChainHashes.Pcas.Of(Canonical.ToArray(succession))));

    public bool IsEmpty => _commits.Count == 0 && _spent.Count == 0;

    /// <summary>H_qa/pcas(root of the commits || root of the successions).</summary>
    public Bytes32 Root => ChainHashes.Pcas.Of([.. _commits.Root.ToArray(), .. _spent.Root.ToArray()]);

    /// <summary>Null while its clique is not spent.</summary>
    public Succession? Of(IdentityAddress old) => _spent.Find(old.Hash);

    internal bool HasTimelockAt(ulong frame) => _spent.Any(one => one.IsOpenAt(frame));

    /// <summary>The frame that included the commit; null if there is none or it was pruned.</summary>
    public ulong? FrameOf(PcasCommit commit) => _commits.Find(KeyOf(commit))?.Frame;

    /// <summary>Executes a request in this frame. A refusal leaves the state unchanged.</summary>
    public (Successions State, CommsError? Refusal) After(IPcasRequest request, ulong frame, PcasTerms terms)
        => request switch
        {
            PcasCommit commit => After(commit, frame),
            PcasReveal reveal => After(reveal, frame, terms),
            PcasVeto veto => After(veto, frame),
            _ => throw new UnreachableException(),
        };

    /// <summary>Prunes the commits whose retention ends with this frame.</summary>
    public Successions Aged(ulong frame)
    {
        var next = this;
        while (next._byAge is [var oldest, ..] && oldest.Frame + CommitKeptFrames <= frame)
            next = new(next._commits.Without(oldest.Key), next._byAge.Remove(oldest), _spent);
        return next;
    }

    public void Write(CanonicalWriter writer)
    {
        writer.U8(Version);
        writer.Count(_byAge.Count);
        foreach (var (frame, key) in _byAge)
        {
            writer.B32(key);
            writer.U64(frame);
        }
        Canonical.WriteList(writer, [.. _spent]);
    }

    public static Successions Read(ref CanonicalReader reader)
    {
        reader.Version(Version);
        var state = None;
        for (var left = reader.Count(int.MaxValue, Bytes32.Length + 8); left > 0; left--)
            state = state.With(reader.B32(), reader.U64());
        return Canonical.ReadList<Succession>(ref reader, int.MaxValue, Succession.BytesExact)
            .Aggregate(state, static (all, one) => all.With(one));
    }

    // Anyone can replay a commit, which must not reset its age while it is valid.
    (Successions, CommsError?) After(PcasCommit commit, ulong frame)
        => Of(commit.Address) is not null ? (this, CommsError.PcasSpent)
            : FrameOf(commit) + RevealFramesMax >= frame ? (this, CommsError.Replay)
            : (With(KeyOf(commit), frame), null);

    (Successions, CommsError?) After(PcasReveal reveal, ulong frame, PcasTerms terms)
    {
        var (old, successor) = (reveal.Old.Address, reveal.Successor.Address);
        var known = FrameOf(reveal.Commit());
        if (Of(old)?.YieldsTo(reveal, known ?? frame, frame) == false)
            return (this, CommsError.PcasSpent);
        if (known is not { } committed || old == successor)
            return (this, CommsError.PcasMismatch);
        if (frame < committed + RevealFramesMin)
            return (this, CommsError.PcasTooEarly);
        if (frame > committed + RevealFramesMax)
            return (this, CommsError.PcasExpired);
        if (!reveal.Signature.IsEmpty && !reveal.IsSigned())
            return (this, CommsError.BadSignature);
        if ((reveal.Old.PcasSuite == PcasSuite.Dev.Id && !terms.TakesDevKeys)
            || !PcasSuite.IsCliqueOf(reveal.Old, reveal.Clique.Span))
            return (this, CommsError.PcasNotClique);
        var from = reveal.Signature.IsEmpty ? frame + terms.TimelockFrames : frame;
        return (With(new Succession(old, successor, committed, frame, from, IsVetoed: false)), null);
    }

    (Successions, CommsError?) After(PcasVeto veto, ulong frame) => Of(veto.Old.Address) switch
    {
        null => (this, CommsError.PcasMismatch),
        { IsVetoed: true } => (this, CommsError.Replay),
        var named when !named.IsOpenAt(frame) => (this, CommsError.PcasExpired),
        var named when !veto.IsAgainst(named) => (this, CommsError.BadSignature),
        var named => (With(named with { Changed = frame, IsVetoed = true }), null),
    };

    Successions With(Succession succession) => new(_commits, _byAge, _spent.With(succession.Old.Hash, succession));

    Successions With(Bytes32 key, ulong frame)
    {
        var others = _commits.Find(key) is { } expired ? _byAge.Remove((expired.Frame, key)) : _byAge;
        return new(_commits.With(key, new Commit(frame)), others.Add((frame, key)), _spent);
    }

    static Bytes32 KeyOf(PcasCommit commit) => ChainHashes.Pcas.Of(commit.ToArray());

    sealed record Commit(ulong Frame);
}
