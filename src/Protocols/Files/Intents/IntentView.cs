using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Files.Intents;

/// <summary>An intent that has not been removed. Its write gets timestamps above <paramref name="Hlc"/> and up to
/// <see cref="Limit"/>, or is not made at all.</summary>
sealed record OpenIntent(AtomKey Atom, Bytes32 Author, ulong Hlc, IReadOnlyList<RegisterId> Registers)
{
    /// <summary>One minute of a <see cref="HybridClock"/>. Stored intents depend on this value.</summary>
    const ulong Range = 60_000UL << 16;

    public ulong Limit => Hlc + Range;
}

/// <summary>The open intents of one subject at one moment, and the rules of a fenced write. As in Disk Paxos, a writer
/// announces itself, reads, writes, and reads again; the timestamp range of its intent is its ballot. A writer that
/// finds older intents takes a range above theirs and sets their registers again to the values that it read. An older
/// write is thereby either confirmed, or loses whenever it arrives.</summary>
sealed class IntentView
{
    readonly List<(RegisterId Register, AtomHistory? Atom)> _registers;

    public IntentView(IReadOnlyList<OpenIntent> open, Func<AtomKey, AtomHistory?> find)
    {
        Open = open;
        _registers = [.. open.SelectMany(static intent => intent.Registers).Distinct()
            .Select(register => (register, find(register.Atom)))];
        IsUndecided = _registers.Exists(pair => pair.Atom?.Ops.FirstOrDefault(
                op => op.Body is SetValue set && set.PropertyId == pair.Register.Property) is { } last
            && open.Any(intent => intent.Author == last.Author && intent.Hlc < last.Hlc));
    }

    public static IntentView None { get; } = new([], static _ => null);

    public IReadOnlyList<OpenIntent> Open { get; }

    /// <summary>The write of an open intent is visible here. It may still lose, so no answer may depend on it.
    /// </summary>
    public bool IsUndecided { get; }

    /// <summary>A new intent needs a timestamp above this.</summary>
    public ulong Floor => Open.Count == 0 ? 0 : Open.Max(static intent => intent.Limit);

    /// <summary>What a new intent must declare in order to make these writes.</summary>
    public IReadOnlyList<RegisterId> RegistersFor(IEnumerable<OpBody> writes)
        => [.. _registers.Select(static pair => pair.Register).Union(RegisterId.In(writes))];

    /// <summary>Checks the view that a writer read after a majority had stored its intent.</summary>
    /// <returns>That intent; null when the writer must withdraw it and start again.</returns>
    public OpenIntent? Admit(AtomKey own, IEnumerable<OpBody> writes)
        => Open.FirstOrDefault(intent => intent.Atom == own) is { } found
            && Open.All(other => other.Atom == own || other.Limit < found.Hlc)
            && !RegistersFor(writes).Except(found.Registers).Any() ? found : null;

    /// <summary>Sets the registers of the other intents to their current values, unless the writes set them.</summary>
    public IReadOnlyList<OpBody> RewritesFor(AtomKey own, IEnumerable<OpBody> writes)
    {
        var wanted = Open.Where(intent => intent.Atom != own).SelectMany(static intent => intent.Registers)
            .Except(RegisterId.In(writes)).ToHashSet();
        var ops = new List<OpBody>();
        foreach (var (register, atom) in _registers.Where(pair => wanted.Contains(pair.Register)))
        {
            var value = atom?.Get(register.Property);
            // A replica may have forgotten a name or a bucket that had no value there.
            if (value is not null && atom!.Content is { } content
                && AtomRegisters.MainOf(content.TypeIri) == register.Property)
                ops.Add(new AddAtom(content));
            ops.Add(value is null && register.Property == Vocabulary.Version ? FencedOps.Unmark(register.Atom)
                : new SetValue(register.Atom, 0, register.Property, value));
        }
        return ops;
    }

    /// <summary>Checks the view that a writer read after a majority had stored its write. If no higher intent is
    /// visible, every later writer will read that write, so it is decided.</summary>
    public bool Confirms(OpenIntent own)
        => Open.Any(intent => intent.Atom == own.Atom) && Open.All(intent => intent.Hlc <= own.Limit);
}
