using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Serialization;
using QuilActors.Protocols.Frames;

namespace QuilActors.Actors.Machines;

/// <summary>Serializes messages between machines in their canonical encoding, each with a short manifest. It is bound
/// to all types that Akka.NET does not bind itself, so an undeclared message fails at the sender.</summary>
sealed class MachineSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    static readonly Kind[] _kinds =
    [
        Kind.Of<MachineReport>("report"), Kind.Of<LeaveMachines>("leave"),
        Kind.Of<ProofWanted>("proof-wanted"), Kind.Of<ProofSteered>("proof-steered"),
        Kind.Of<ProofGoesOn>("proof-goes-on"), Kind.Of<ProofEnded>("proof-ended"),
        Kind.Of<CheckWanted>("check-wanted"), Kind.Of<CheckEnded>("check-ended"),
        Kind.Of<ShardWanted>("shard-wanted"), Kind.Of<ShardTaken>("shard-taken"), Kind.Of<ShardMoves>("shard-moves"),
        Kind.Of<ChannelFragment>("line-part"), Kind.Of<LineClosed>("line-closed"),
        Kind.Of<FindAllocation>("find-home"), Kind.Of<HomeFound>("home-found"),
    ];

    /// <summary>The messages that may go to other machines.</summary>
    public static IEnumerable<Type> Declared => _kinds.Select(static kind => kind.Type);

    public override int Identifier => 1_100;

    /// <exception cref="SerializationException">The type is not declared.</exception>
    public override string Manifest(object o) => KindOf(o).Name;

    /// <exception cref="SerializationException">The type is not declared.</exception>
    public override byte[] ToBinary(object obj) => KindOf(obj).Write(obj);

    /// <exception cref="SerializationException">The manifest is unknown or the bytes are invalid.</exception>
    public override object FromBinary(byte[] bytes, string manifest)
        => Array.Find(_kinds, kind => kind.Name == manifest)?.Read(bytes) is { } message
            ? message
            : throw new SerializationException(
                $"cannot decode message '{manifest}' of {bytes.Length} bytes from another machine");

    static Kind KindOf(object message) => Array.Find(_kinds, kind => kind.Type == message.GetType())
        ?? throw new SerializationException(
            $"{message.GetType()} cannot be sent to other machines: declare it in {nameof(MachineSerializer)}");

    sealed record Kind(Type Type, string Name, Func<object, byte[]> Write, Func<byte[], object?> Read)
    {
        public static Kind Of<T>(string name)
            where T : class, IMachineMessage, ICanonical<T>
            => new(typeof(T), name, static message => Canonical.ToArray((T)message),
                static bytes => Canonical.TryRead<T>(bytes, out var message) ? message : null);
    }
}
