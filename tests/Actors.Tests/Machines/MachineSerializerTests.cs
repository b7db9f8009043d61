using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch.SysMsg;
using Akka.Serialization;
using QuilActors.Actors.Machines;
using QuilActors.Protocols.Machines;

namespace QuilActors.Actors.Tests.Machines;

public sealed class MachineSerializerTests : IDisposable
{
    static readonly Machine Sample = new() { Name = "m1", Host = "127.0.0.1", Port = 0, Roles = MachineRoles.Network };

    readonly ActorSystem _system = ActorSystem.Create("test", ConfigurationFactory.ParseString("""
        akka.remote.dot-netty.tcp.enable-ssl = off
        """).WithFallback(MachineSystem.SettingsOf(Sample, "127.0.0.1")));

    public void Dispose() => _system.Dispose();

    [Fact]
    public void Every_message_for_other_machines_is_declared()
        => Assert.Equal(
            typeof(IMachineMessage).Assembly.GetTypes()
                .Where(static type => type.IsClass && type.IsAssignableTo(typeof(IMachineMessage)))
                .Select(static type => type.Name).Order(),
            MachineSerializer.Declared.Select(static type => type.Name).Order());

    [Fact]
    public void A_declared_message_comes_back_and_any_other_fails_where_it_is_sent()
    {
        var report = new MachineReport(Sample);
        var bytes = _system.Serialization.FindSerializerFor(report).ToBinary(report);
        Assert.Equal(report, _system.Serialization.Deserialize(bytes, 1_100, "report"));
        Assert.Throws<SerializationException>(() => _system.Serialization.Deserialize(bytes, 1_100, "other"));
        Assert.Throws<SerializationException>(() => _system.Serialization.Deserialize([1], 1_100, "report"));
        var undeclared = new Drop("m1");
        Assert.Throws<SerializationException>(
            () => _system.Serialization.FindSerializerFor(undeclared).ToBinary(undeclared));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    [InlineData(6)]
    [InlineData(11)]
    [InlineData(22)]
    [InlineData(36)]
    public void No_type_is_loaded_by_a_name_from_the_wire(int serializer)
        => Assert.Contains("' is not allowed", Assert.Throws<SerializationException>(() => _system.Serialization
            .Deserialize("{}"u8.ToArray(), serializer, "QuilActors.Actors.Machines.Drop, QuilActors.Actors")).Message,
            StringComparison.Ordinal);

    /// <summary>For any other kind Akka.NET loads the type that the manifest names before it asks the serializer.
    /// </summary>
    [Fact]
    public void Every_serializer_is_handed_its_manifest_as_text()
    {
        var types = _system.Settings.Config.GetConfig("akka.actor.serializers").AsEnumerable()
            .Select(static one => Type.GetType(one.Value.GetString(), throwOnError: true)!).ToList();
        Assert.Contains(typeof(HomesSerializer), types);
        Assert.DoesNotContain(types, static type => !type.IsAssignableTo(typeof(SerializerWithStringManifest)));
    }

    [Fact]
    public void An_exception_is_not_read_and_what_remoting_needs_is()
    {
        Assert.Throws<SerializationException>(() => There(new Status.Failure(new InvalidOperationException())));
        Assert.Throws<SerializationException>(() => There(new Recreate(new InvalidOperationException())));
        Assert.Equal("id", Assert.IsType<Identify>(There(new Identify("id"))).MessageId);
        Assert.IsType<DeathWatchNotification>(There(new DeathWatchNotification(_system.DeadLetters, true, false)));
    }

    object There(object message)
    {
        var serializer = (SerializerWithStringManifest)_system.Serialization.FindSerializerFor(message);
        return _system.Serialization.Deserialize(
            _system.Serialization.Serialize(message), serializer.Identifier, serializer.Manifest(message));
    }
}
