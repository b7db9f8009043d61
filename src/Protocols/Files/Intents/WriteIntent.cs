using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Files.Versions;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Files.Intents;

/// <summary>What a fenced write is about: a bucket, or one of its keys.</summary>
readonly record struct IntentSubject(string Bucket, Bytes32 Address)
{
    public static IntentSubject Of(string bucket) => new(bucket, Vocabulary.BucketAddress(bucket));

    public static IntentSubject Of(string bucket, string key) => new(bucket, Vocabulary.ObjectAddress(bucket, key));
}

/// <summary>A single-valued register of a vertex.</summary>
readonly record struct RegisterId(Bytes32 Address, Bytes32 Property)
{
    public AtomKey Atom => AtomKey.Vertex(Vocabulary.App, Address);

    public static IEnumerable<RegisterId> In(IEnumerable<OpBody> ops)
        => ops.OfType<SetValue>().Select(static set => new RegisterId(set.Atom.Id.Data, set.PropertyId));
}

/// <summary>The body of an osx:WriteIntent vertex: its author is about to set these registers.</summary>
sealed record WriteIntent(IntentSubject Subject, IReadOnlyList<RegisterId> Registers)
{
    public const string Type = Vocabulary.OsxPrefix + "WriteIntent";

    const int RegisterBytes = 2 * Bytes32.Length;

    static readonly PrefixHash Addresses = new("QA/os/intent/v1");

    public static bool TryRead(ReadOnlySpan<byte> bytes, out WriteIntent intent)
    {
        var reader = new CanonicalReader(bytes);
        intent = new WriteIntent(new IntentSubject(reader.Text(ObjectRules.BucketBytesMax), reader.B32()),
            reader.List(HypergraphLimits.BodyBytesMax / RegisterBytes, RegisterBytes,
                static (ref r) => new RegisterId(r.B32(), r.B32())));
        return reader.Complete;
    }

    /// <summary>The vertex. It is in the subject's shard unless there are very many shards, so a replica that has the
    /// write also has its intent.</summary>
    /// <param name="seed">A random value, or the address of the writer's previous intent.</param>
    /// <param name="placement">Of the shards.</param>
    public AtomContent ToAtom(Bytes32 seed, ShardPlacement placement)
    {
        var (address, shard) = (Addresses.Of(seed.ToArray()), placement.ShardOf(Subject.Address));
        while (placement.ShardOf(address) != shard && placement.ShardBits <= NamePlanner.SameShardBitsMax)
            address = Addresses.Of(address.ToArray());
        return AtomContent.ChosenVertex(Vocabulary.App, address, 0, Type, Canonical.Write(this, Write));
    }

    static void Write(ref CanonicalWriter writer, WriteIntent intent)
    {
        writer.Text(intent.Subject.Bucket);
        writer.B32(intent.Subject.Address);
        writer.Count(intent.Registers.Count);
        foreach (var register in intent.Registers)
        {
            writer.B32(register.Address);
            writer.B32(register.Property);
        }
    }
}
