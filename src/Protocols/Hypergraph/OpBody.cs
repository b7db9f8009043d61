using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>An operation without timestamp and signature. There are exactly five kinds, and each targets one
/// incarnation of an atom.</summary>
abstract record OpBody
{
    /// <summary>The estimated size of an op without its payload.</summary>
    const int OverheadBytes = 256;

    private protected OpBody()
    {
    }

    public abstract AtomKey Key { get; }

    public abstract uint Incarnation { get; }

    /// <summary>The approximate size of the canonical encoding.</summary>
    public long Size => OverheadBytes + this switch
    {
        AddAtom { Content: var content } => content.Body.Length + (long)content.Members.Count * Member.Length,
        SetValue { Value: { } value } => value.Body.Length,
        AddValue { Value: var value } => value.Body.Length,
        RemoveValue remove => (long)remove.Dots.Count * Bytes32.Length,
        _ => 0,
    };

    internal abstract OpCode Code { get; }

    internal abstract void Write(ref CanonicalWriter writer);
}

/// <summary>The ops' numbers on the wire.</summary>
enum OpCode : byte
{
    Add = 1,
    Remove = 2,
    Set = 3,
    AddValue = 4,
    RemoveValue = 5,
}

/// <summary>Adds an atom.</summary>
sealed record AddAtom(AtomContent Content) : OpBody
{
    public override AtomKey Key => Content.Key;

    public override uint Incarnation => Content.Incarnation;

    internal override OpCode Code => OpCode.Add;

    internal override void Write(ref CanonicalWriter writer) => Content.Write(ref writer);
}

/// <summary>Removes one incarnation of an atom. It also counts when it arrives before the addition.</summary>
sealed record RemoveAtom(AtomKey Atom, uint Inc) : OpBody
{
    public override AtomKey Key => Atom;

    public override uint Incarnation => Inc;

    internal override OpCode Code => OpCode.Remove;

    internal override void Write(ref CanonicalWriter writer)
    {
        Atom.Write(ref writer);
        writer.U32(Inc);
    }
}

/// <summary>Sets a single-valued register; null = no value. The last writer by (hlc, author, opHash) wins.</summary>
sealed record SetValue(AtomKey Atom, uint Inc, Bytes32 PropertyId, Value? Value) : OpBody
{
    public override AtomKey Key => Atom;

    public override uint Incarnation => Inc;

    internal override OpCode Code => OpCode.Set;

    internal override void Write(ref CanonicalWriter writer)
    {
        Atom.Write(ref writer);
        writer.U32(Inc);
        writer.B32(PropertyId);
        writer.Flag(Value is not null);
        Value?.Write(ref writer);
    }
}

/// <summary>Adds a value to a set-valued register; its dot is the op's hash.</summary>
sealed record AddValue(AtomKey Atom, uint Inc, Bytes32 PropertyId, Value Value) : OpBody
{
    public override AtomKey Key => Atom;

    public override uint Incarnation => Inc;

    internal override OpCode Code => OpCode.AddValue;

    internal override void Write(ref CanonicalWriter writer)
    {
        Atom.Write(ref writer);
        writer.U32(Inc);
        writer.B32(PropertyId);
        Value.Write(ref writer);
    }
}

/// <summary>Removes values of a set-valued register by their dots: 1 to 1,024, ascending.</summary>
sealed record RemoveValue(AtomKey Atom, uint Inc, Bytes32 PropertyId, IReadOnlyList<Bytes32> Dots) : OpBody
{
    public override AtomKey Key => Atom;

    public override uint Incarnation => Inc;

    internal override OpCode Code => OpCode.RemoveValue;

    internal override void Write(ref CanonicalWriter writer)
    {
        Atom.Write(ref writer);
        writer.U32(Inc);
        writer.B32(PropertyId);
        writer.Count(Dots.Count);
        foreach (var dot in Dots)
            writer.B32(dot);
    }
}
