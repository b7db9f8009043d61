using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Identities;

/// <summary>The successions as of a head.</summary>
/// <param name="Final">The newest frame that is final by the votes in the head's branch.</param>
sealed record SuccessionsAt(Successions State, ulong Head, ulong Final);

/// <summary>The next step of a pending rotation, recovery or veto.</summary>
/// <param name="Request">The request to submit; null while waiting.</param>
/// <param name="Text">The status shown to the user.</param>
sealed record KeyChangeStep(IPcasRequest? Request, string Text);

/// <summary>A node's identities, one of which is in use, and their pending rotations, recoveries and vetoes. Only the
/// intent is stored. Progress is read from the chain each time, so reorgs and restarts need no special
/// handling.</summary>
sealed class Keyring
{
    public const int IdentitiesMax = 64;

    /// <summary>The number of frames within which a request must be included.</summary>
    public const ulong ExpiryFrames = 32;

    const byte Version = 1;

    static readonly CommsRefused Full = new(CommsError.TooLarge, $"the keyring is full: {IdentitiesMax} identities",
        "remove former ones with `quil key rm`");

    readonly List<Entry> _entries;

    public Keyring(HeldIdentity first) => _entries = [new Entry(first)];

    Keyring(List<Entry> entries) => _entries = entries;

    public IdentityKeys InUse => _entries[0].Held.Keys!;

    /// <summary>The one in use first.</summary>
    public IEnumerable<HeldIdentity> All => _entries.Select(static entry => entry.Held);

    public bool HasErrands => _entries.Exists(static entry => entry.HasErrand);

    public static CommsRefused Unknown(IdentityAddress address)
        => new(CommsError.UnknownName, $"this node does not hold {address}", "see `quil key ls`");

    public HeldIdentity? Find(IdentityAddress address) => EntryOf(address)?.Held;

    /// <summary>Puts an identity in use. The former one stays in the ring.</summary>
    public CommsRefused? Use(HeldIdentity identity)
    {
        if (identity.Keys is null)
        {
            return new(CommsError.NotAllowed, $"only the recovery key of {identity} is available",
                "name a successor with `quil key recover`");
        }
        if (Hold(identity) is not { } entry)
            return Full;
        PutFirst(entry);
        return null;
    }

    /// <summary>Creates a successor, which replaces the current identity once a final frame names it. Repeating the
    /// call meanwhile has no effect.</summary>
    public CommsRefused? Rotate(SuccessionsAt chain, Entropy entropy, Instant now)
    {
        var old = _entries[0];
        if (old.Reveal is not null)
            return null;
        if (WhyNoSuccessor(old.Held, chain) is { } refused)
            return refused;
        if (Hold(HeldIdentity.Create(entropy, now, PcasSuite.Standard)) is not { } successor)
            return Full;
        old.Name(successor.Held.Record, entropy);
        return null;
    }

    /// <summary>Names the identity in use as the successor of another one.</summary>
    public CommsRefused? Recover(HeldIdentity lost, SuccessionsAt chain, Entropy entropy)
    {
        if (lost.Address == InUse.Address)
        {
            return new(CommsError.NotAllowed, $"{lost} is in use here, so it is not lost",
                "`quil key rotate` gives it a successor");
        }
        if (EntryOf(lost.Address)?.Reveal is not null || IsNamed(chain.State.Of(lost.Address), InUse.Address))
            return null;
        if (WhyNoSuccessor(lost, chain) is { } refused)
            return refused;
        if (Hold(lost) is not { } entry)
            return Full;
        entry.Name(InUse.Record, entropy);
        return null;
    }

    public CommsRefused? Veto(IdentityAddress address, SuccessionsAt chain)
    {
        if (EntryOf(address) is not { Held.Keys: not null } entry)
        {
            return new(CommsError.UnknownName, $"this node does not hold the signing key of {address}",
                "veto on the node that does, or after `quil key restore`");
        }
        if (chain.State.Of(address) is not { } named || !(named.IsVetoed || named.IsOpenAt(chain.Head + 1)))
            return new(CommsError.NotAllowed, $"no recovery of {address} is in its timelock", "see `quil key show`");
        entry.WantsVeto = true;
        return null;
    }

    public CommsRefused? Remove(IdentityAddress address)
    {
        if (EntryOf(address) is not { } entry)
            return Unknown(address);
        if (entry == _entries[0])
            return new(CommsError.NotAllowed, $"{address} is in use", "`quil key create` puts another in its place");
        if (entry.HasErrand || _entries.Exists(other => other.Reveal?.Successor.Address == address))
            return new(CommsError.NotAllowed, $"a change of {address} is under way", "wait for it; see `quil key ls`");
        _entries.Remove(entry);
        return null;
    }

    /// <summary>Ends the pending requests whose success or failure is final.</summary>
    public void Settle(SuccessionsAt chain)
    {
        foreach (var entry in _entries.ToArray())
        {
            if (chain.State.Of(entry.Held.Address) is not { } named || named.Changed > chain.Final)
                continue;
            entry.WantsVeto &= named.IsOpenAt(chain.Final);
            if (entry.Reveal is not { } reveal || MayReveal(reveal, chain))
                continue;
            entry.Reveal = null;
            if (entry == _entries[0] && IsNamed(named, reveal.Successor.Address))
                PutFirst(EntryOf(named.Successor)!);
        }
    }

    /// <summary>Null when nothing is to be done for it.</summary>
    public KeyChangeStep? ErrandOf(IdentityAddress address, SuccessionsAt chain)
    {
        if (EntryOf(address) is not { HasErrand: true } entry)
            return null;
        var named = chain.State.Of(address);
        // The reveal goes first: after a veto, not even the owner's older commit would count.
        if (entry.Reveal is { } reveal && (named is null || MayReveal(reveal, chain)))
            return Towards(reveal, chain);
        if (named is null)
            return new(null, "the recovery has left the chain; the veto is sent if it comes back");
        return entry.WantsVeto && named.IsOpenAt(chain.Head + 1)
            ? new(PcasVeto.Of(entry.Held.Keys!, named), "sending the veto")
            : new(null, $"waiting until frame {named.Changed} is final");
    }

    /// <summary>Includes the secrets.</summary>
    public void Write(CanonicalWriter writer)
    {
        writer.U8(Version);
        writer.Count(_entries.Count);
        foreach (var entry in _entries)
        {
            entry.Held.Write(writer);
            writer.Flag(entry.Reveal is not null);
            entry.Reveal?.Write(writer);
            writer.Flag(entry.WantsVeto);
        }
    }

    public static Keyring Read(ref CanonicalReader reader)
    {
        reader.Version(Version);
        return new Keyring([.. reader.List(IdentitiesMax, 1, static (ref r) => new Entry(HeldIdentity.Read(ref r))
        {
            Reveal = r.Flag() ? PcasReveal.Read(ref r) : null,
            WantsVeto = r.Flag(),
        })]);
    }

    /// <summary>Even a rejected reveal discloses the clique. So it is sent only after the commit is final, and only if
    /// every frame that could include it lies within the reveal window.</summary>
    static KeyChangeStep Towards(PcasReveal reveal, SuccessionsAt chain)
    {
        var commit = reveal.Commit();
        if (chain.State.FrameOf(commit) is not { } frame || chain.Head >= frame + Successions.RevealFramesMax)
            return new(commit, "sending the commit");
        if (!MayReveal(reveal, chain))
            return new(null, $"the commit of frame {frame} is expiring and will be sent again");
        return frame <= chain.Final && chain.Head + 1 >= frame + Successions.RevealFramesMin
            ? new(reveal, "sending the reveal")
            : new(null, $"waiting until the commit of frame {frame} is final");
    }

    static bool MayReveal(PcasReveal reveal, SuccessionsAt chain) => chain.State.FrameOf(reveal.Commit()) is { } frame
        && chain.Head + ExpiryFrames <= frame + Successions.RevealFramesMax
        && chain.State.Of(reveal.Old.Address)?.YieldsTo(reveal, frame, chain.Head + 1) != false;

    static bool IsNamed(Succession? named, IdentityAddress successor)
        => named is { IsVetoed: false } && named.Successor == successor;

    static CommsRefused? WhyNoSuccessor(HeldIdentity old, SuccessionsAt chain)
    {
        const string Hint = "create a new identity with `quil key create` and inform your contacts yourself";
        return old.Clique.IsEmpty ? new(CommsError.NotAllowed, $"{old} has no recovery key", Hint)
            : chain.State.Of(old.Address) is null ? null
            : new(CommsError.PcasSpent, $"the recovery key of {old} is spent; see `quil key show`", Hint);
    }

    Entry? EntryOf(IdentityAddress address) => _entries.Find(entry => entry.Held.Address == address);

    /// <summary>Adds an identity without discarding any secret already held. Null if the keyring is full.</summary>
    Entry? Hold(HeldIdentity identity)
    {
        var entry = EntryOf(identity.Address);
        if (entry is { Held.Keys: null })
            entry.Held = identity;
        else if (entry is null && _entries.Count < IdentitiesMax)
            _entries.Add(entry = new Entry(identity));
        return entry;
    }

    void PutFirst(Entry entry)
    {
        _entries.Remove(entry);
        _entries.Insert(0, entry);
    }

    sealed class Entry(HeldIdentity held)
    {
        public HeldIdentity Held { get; set; } = held;

        /// <summary>Names the successor that is wanted.</summary>
        public PcasReveal? Reveal { get; set; }

        public bool WantsVeto { get; set; }

        public bool HasErrand => Reveal is not null || WantsVeto;

        public void Name(IdentityRecord successor, Entropy entropy)
            => Reveal = PcasReveal.Of(Held, successor, new Bytes32(entropy(Bytes32.Length)));
    }
}
