using System.Diagnostics.CodeAnalysis;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Stripes;

/// <param name="Reason">For an operator; reads well after the holder's name and a colon.</param>
sealed record HolderFailure(HolderFault Fault, string Reason)
{
    public static HolderFailure Wrong(string what) => new(HolderFault.WrongAnswer, $"it sent a wrong {what}");
}

/// <summary>A holder's verified answer, or why there is none.</summary>
readonly record struct HolderResult<T>(T? Value, HolderFailure? Failure) where T : class
{
    [MemberNotNullWhen(true, nameof(Value))]
    [MemberNotNullWhen(false, nameof(Failure))]
    public bool IsOk => Failure is null;

    public static implicit operator HolderResult<T>(T value) => new(value, null);

    public static implicit operator HolderResult<T>(HolderFailure failure) => new(null, failure);
}

/// <summary>Unverified bytes from a holder.</summary>
/// <param name="Lent">Their pooled buffer, if any. The receiver may change it, and give it back once.</param>
sealed record HolderBytes(ReadOnlyMemory<byte> Bytes, LentBytes? Lent = null)
{
    /// <summary>Null unless they are exactly one record.</summary>
    public T? Decode<T>(CanonicalRead<T> read) where T : class
    {
        var reader = new CanonicalReader(Bytes.Span);
        var value = read(ref reader);
        return reader.Complete ? value : null;
    }
}

/// <summary>A holder's state. The deal and the epoch are verified; the rest is its own claim.</summary>
/// <param name="Deal">Older than the known one if the holder was wiped or rolled back.</param>
/// <param name="Epoch">The highest account epoch that it has seen.</param>
/// <param name="Damaged">Listed pieces that it cannot read. Putting one again heals it.</param>
sealed record HolderReport(Deal Deal, uint Epoch, long SizeBytes, long FreeBytes, IReadOnlyList<Bytes32> Damaged);
