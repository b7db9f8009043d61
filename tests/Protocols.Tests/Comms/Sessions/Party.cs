using QuilActors.Protocols.Comms.Identities;
using QuilActors.Protocols.Comms.Sessions;
using QuilActors.Protocols.Wire;
using QuilActors.Tests.Shared;

namespace QuilActors.Protocols.Tests.Comms.Sessions;

/// <summary>An identity with its prekeys.</summary>
sealed class Party
{
    public static readonly Instant Start = Instant.FromUnixMilliseconds(1_800_000_000_000);

    public Party(int seed)
    {
        Entropy = new SeededBytes(seed).Next;
        Keys = IdentityKeys.Create(Entropy, Start);
        PreKeys = new PreKeys(Keys, Notes.Recover(), Notes, Entropy);
        Bundle = PreKeys.Renew(default, Start);
    }

    public Entropy Entropy { get; }

    public IdentityKeys Keys { get; }

    public NotedParts Notes { get; } = new();

    public PreKeys PreKeys { get; private set; }

    public PreKeyBundle Bundle { get; }

    public void Restart()
    {
        Notes.Commit();
        PreKeys = new PreKeys(Keys, Notes.Recover(), Notes, Entropy);
    }

    public (Ratchet Ratchet, Hello Hello, byte[] First) Call(PreKeyBundle bundle, OneTimeKey? once = null)
    {
        Assert.Null(Handshake.Call(Keys, bundle, once, Entropy, Start, out var call));
        return (call.Ratchet, call.Hello, call.Ratchet.Encrypt(0, "first"u8, Entropy));
    }
}
