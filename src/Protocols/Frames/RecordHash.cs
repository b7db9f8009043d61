using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Frames;

/// <summary>A field in which an immutable record keeps one of its hashes. The field takes no part in the record's
/// equality, and a copy made by <c>with</c> computes its own hash.</summary>
struct RecordHash : IEquatable<RecordHash>
{
    // One reference, so that other threads see a whole entry or none.
    Entry? _entry;

    public Bytes32 Of<T>(T record, Func<T, Bytes32> compute) where T : class
        => (_entry is { } known && ReferenceEquals(known.Record, record)
            ? known : _entry = new Entry(record, compute(record))).Hash;

    public readonly bool Equals(RecordHash other) => true;

    public override readonly bool Equals(object? obj) => obj is RecordHash;

    public override readonly int GetHashCode() => 0;

    sealed record Entry(object Record, Bytes32 Hash);
}
