using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Serialization;
using QuilActors.Protocols.Frames;

namespace QuilActors.Actors.Machines;

/// <summary>Messages between machines in their canonical encoding, each under a short name. It stands for all objects
/// that Akka.NET itself does not declare, so that one that is missing here fails where it is sent.</summary>
public sealed class MachineSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    static readonly Kind[] _kinds =
    [
        Kind.Of<MachineReport>("report"), Kind.Of<LeaveMachines>("leave"),
        Kind.Of<ProofWanted>("proof-wanted"), Kind.Of<ProofSteered>("proof-steered"),
        Kind.Of<ProofGoesOn>("proof-goes-on"), Kind.Of<ProofEnded>("proof-ended"),
        Kind.Of<CheckWanted>("check-wanted"), Kind.Of<CheckEnded>("check-ended"),
        Kind.Of<ShardWanted>("shard-wanted"), Kind.Of<ShardTaken>("shard-taken"), Kind.Of<ShardMoves>("shard-moves"),
        Kind.Of<LinePart>("line-part"), Kind.Of<LineClosed>("line-closed"),
        Kind.Of<FindHome>("find-home"), Kind.Of<HomeFound>("home-found"),
    ];

    /// <summary>The messages that may go to other machines.</summary>
    public static IEnumerable<Type> Declared => _kinds.Select(static kind => kind.Type);

    public override int Identifier => 1_100;

    /// <exception cref="SerializationException">It may not leave this machine.</exception>
    public override string Manifest(object o) => KindOf(o).Name;

    /// <exception cref="SerializationException">It may not leave this machine.</exception>
    public override byte[] ToBinary(object obj) => KindOf(obj).Write(obj);

    /// <exception cref="SerializationException">There is no such message, or the bytes are none.</exception>
    public override object FromBinary(byte[] bytes, string manifest)
        => Array.Find(_kinds, kind => kind.Name == manifest)?.Read(bytes) is { } message
            ? message
            : throw new SerializationException($"no message of another machine: '{manifest}' of {bytes.Length} bytes");

    static Kind KindOf(object message) => Array.Find(_kinds, kind => kind.Type == message.GetType())
        ?? throw new SerializationException(
            $"{message.GetType()} is no message for other machines: declare it in {nameof(MachineSerializer)}");

    sealed record Kind(Type Type, string Name, Func<object, byte[]> Write, Func<byte[], object?> Read)
    {
        public static Kind Of<T>(string name)
            where T : class, IMachineMessage, ICanonical<T>
            => new(typeof(T), name, static message => Canonical.ToArray((T)message),
                static bytes => Canonical.TryRead<T>(bytes, out var message) ? message : null);
    }
}
