using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Keys;

/// <summary>An entry of the <see cref="KeyHistory"/>.</summary>
abstract record KeyChange : ICanonical<KeyChange>
{
    const byte RevocationTag = 1, RotationTag = 2, AdmissionTag = 3;
    const int WrappedBytesMax = 128;

    /// <summary>Whether the history already has its effect.</summary>
    public abstract bool IsIn(KeyHistory history);

    /// <summary>Why it cannot follow this history; null if it can.</summary>
    public abstract string? ObstacleIn(KeyHistory history);

    public abstract void Write(CanonicalWriter writer);

    public static KeyChange Read(ref CanonicalReader reader)
    {
        switch (reader.U8())
        {
            case RevocationTag:
                return new Revocation(reader.B32());
            case RotationTag:
                return new Rotation(SignedRotation.Read(ref reader), reader.Bytes(WrappedBytesMax).ToArray());
            case AdmissionTag:
                return new Admission(reader.U32(), SealedKey.Read(ref reader));
            default:
                reader.Fail();
                return new Revocation(Bytes32.Zero);
        }
    }

    static string? FindRevoked(KeyHistory history, IEnumerable<SealedKey> keys)
        => keys.FirstOrDefault(key => history.Revoked.Contains(key.Node)) is { } revoked
            ? $"the key {revoked.Node.ToShortString()} is revoked; give its node a new one with `quil shard replace`"
            : null;

    static string Outdated(KeyHistory history) => $"the key epoch is now {history.Epoch}; repeat the command";

    /// <summary>Excludes a node's key permanently.</summary>
    public sealed record Revocation(Bytes32 Node) : KeyChange
    {
        public override bool IsIn(KeyHistory history) => history.Revoked.Contains(Node);

        public override string? ObstacleIn(KeyHistory history) => null;

        public override void Write(CanonicalWriter writer)
        {
            writer.U8(RevocationTag);
            writer.B32(Node);
        }
    }

    /// <summary>Starts an epoch, and excludes every node that the owner has not confirmed.</summary>
    /// <param name="PreviousKey">Wrapped under the new key.</param>
    public sealed record Rotation(SignedRotation Order, byte[] PreviousKey) : KeyChange
    {
        public override bool IsIn(KeyHistory history) => history.Rotations.Any(one => one.Digest() == Order.Digest());

        public override string? ObstacleIn(KeyHistory history)
            => Order.Epoch != history.Epoch + 1 ? Outdated(history)
                : !Order.IsSigned || !Order.Certificate.Follows(history.LastRotation?.Certificate)
                    ? "the account's owner has not signed this rotation; use the owner's current words"
                : FindRevoked(history, Order.Members);

        public override void Write(CanonicalWriter writer)
        {
            writer.U8(RotationTag);
            Order.Write(writer);
            writer.Bytes(PreviousKey);
        }
    }

    /// <summary>Gives one more node the key of the current epoch.</summary>
    public sealed record Admission(uint Epoch, SealedKey Key) : KeyChange
    {
        public override bool IsIn(KeyHistory history) => history.Admits(Key.Node);

        public override string? ObstacleIn(KeyHistory history)
            => Epoch != history.Epoch ? Outdated(history) : FindRevoked(history, [Key]);

        public override void Write(CanonicalWriter writer)
        {
            writer.U8(AdmissionTag);
            writer.U32(Epoch);
            Key.Write(writer);
        }
    }
}
