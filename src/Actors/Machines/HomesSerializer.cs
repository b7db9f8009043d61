using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Sharding;
using Akka.DistributedData;
using Akka.Serialization;

namespace QuilActors.Actors.Machines;

/// <summary>Serializes the only Distributed Data value, the Cluster Sharding coordinator's allocation. It replaces
/// Akka.NET's serializer, which would load the value's type by a name from the wire.</summary>
sealed class HomesSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    const string Name = "homes";

    /// <summary>Not public in Akka.NET.</summary>
    static readonly Lazy<Type> _state = new(static () => typeof(ClusterSharding).Assembly
        .GetType("Akka.Cluster.Sharding.ShardCoordinator+CoordinatorState", throwOnError: true)!);

    static Type Register => typeof(LWWRegister<>).MakeGenericType(_state.Value);

    public override int Identifier => 11;

    SerializerWithStringManifest Inner
        => (SerializerWithStringManifest)system.Serialization.FindSerializerForType(_state.Value);

    /// <exception cref="SerializationException">The type is not allowed between machines.</exception>
    public override string Manifest(object o) => o.GetType() == Register
        ? Name
        : throw new SerializationException($"{o.GetType()} may not be sent to another machine");

    public override byte[] ToBinary(object obj)
    {
        var writer = Part<UniqueAddress>(obj, nameof(LWWRegister<>.UpdatedBy));
        var state = Part<object>(obj, nameof(LWWRegister<>.Value));
        using var bytes = new MemoryStream();
        using var to = new BinaryWriter(bytes);
        to.Write(writer.Address.ToString());
        to.Write((long)writer.Uid);
        to.Write(Part<long>(obj, nameof(LWWRegister<>.Timestamp)));
        to.Write(Inner.Manifest(state));
        to.Write(Inner.ToBinary(state));
        return bytes.ToArray();
    }

    /// <exception cref="SerializationException">It is another kind of replicated data.</exception>
    public override object FromBinary(byte[] bytes, string manifest)
    {
        if (manifest != Name)
            throw RefusingSerializer.Refusal(manifest);
        using var from = new BinaryReader(new MemoryStream(bytes));
        var writer = new UniqueAddress(Address.Parse(from.ReadString()), (int)from.ReadInt64());
        var (time, kind) = (from.ReadInt64(), from.ReadString());
        return Activator.CreateInstance(
            Register, writer, Inner.FromBinary(bytes[(int)from.BaseStream.Position..], kind), time)!;
    }

    static T Part<T>(object register, string name) => (T)Register.GetProperty(name)!.GetValue(register)!;
}
