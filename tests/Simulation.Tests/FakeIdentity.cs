using QuilActors.Actors;
using QuilActors.Protocols.Wire;

namespace QuilActors.Simulation.Tests;

/// <summary>Identities for tests in which nothing is signed, so the seed need not match the public key.</summary>
static class FakeIdentity
{
    public static NodeIdentity Of(byte number)
        => new($"n{number}", new byte[32], new Bytes32([number, .. new byte[31]]));
}
