using QuilActors.Protocols.Services;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Services.Hosts;

/// <summary>Base class of the tests in which a host of a <see cref="HostedWorld"/> makes calls.</summary>
public abstract class HostedTest
{
    private protected HostedWorld World { get; } = new();

    /// <summary>The stack's primary.</summary>
    private protected Bytes32 Host => World.Primary(HostedWorld.Shop);

    private protected void Refused(string code, Bytes32 host, Call call)
        => Assert.Equal(code, World.Ask(host, call).Code);

    /// <param name="call">One that a member makes.</param>
    private protected void Refused(string code, Call call) => Assert.Equal(code, World.Ask(call).Code);
}
