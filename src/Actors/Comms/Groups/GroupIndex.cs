using Akka.Actor;
using QuilActors.Actors.Ports;
using QuilActors.Protocols.Comms.Identities;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Comms.Groups;

/// <summary>The persistent list of an identity's groups, each with its inviter.</summary>
sealed class GroupIndex : EncryptedActor
{
    const byte Version = 1;

    public GroupIndex(IdentityKeys self, Vault vault)
        : base(vault)
    {
        PersistenceId = CommsNames.IdOf(self, "groups");
        Command<Enlist>(enlist =>
        {
            Put(enlist.Group.ToString(), [Version, .. enlist.Group.ToArray(), .. enlist.Inviter.Hash.ToArray()]);
            WhenStored(() => Context.Parent.Tell(new Enlisted(enlist)));
        });
        Command<Delist>(delist => Erase(delist.Group.ToString()));
    }

    public override string PersistenceId { get; }

    protected override void Restore(IReadOnlyDictionary<string, byte[]> parts, bool isLost)
        => Context.Parent.Tell(new Listed([.. parts.Values.Select(static part => Fields.Split(part, ReadEntry))]));

    static (Bytes32, IdentityAddress) ReadEntry(ref CanonicalReader reader)
    {
        reader.Version(Version);
        return (reader.B32(), new(reader.B32()));
    }

    /// <param name="First">The group actor's first message, held back until a restart would find the group.</param>
    internal sealed record Enlist(Bytes32 Group, IdentityAddress Inviter, object First, IActorRef Sender);

    internal sealed record Enlisted(Enlist Entry);

    internal sealed record Delist(Bytes32 Group);

    /// <summary>Sent to the parent at each start.</summary>
    internal sealed record Listed(IReadOnlyList<(Bytes32 Group, IdentityAddress Inviter)> Groups);
}
