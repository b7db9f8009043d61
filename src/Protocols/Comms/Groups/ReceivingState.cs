using QuilActors.Protocols.Comms.Identities;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Groups;

/// <summary>The receiving state for another member: its epoch, and messages that arrived before that epoch was
/// known.</summary>
sealed class ReceivingState(IdentityAddress address, SenderKey key) : IWritten
{
    /// <summary>Before writing more than this in an epoch, a sender welcomes members not known to be in it.</summary>
    public const int HeldBytesMax = 8 * 1024;

    const int UpdatesMax = 8;

    public IdentityAddress Address => address;

    public SenderKey Key { get; private set; } = key;

    /// <summary>Null while its epoch is unknown.</summary>
    public SenderChain? Chain { get; set; }

    public List<GroupMessage> Held { get; private init; } = [];

    /// <summary>Updates that arrived before their parent epoch.</summary>
    public List<Update> Updates { get; private init; } = [];

    public uint Said => Chain?.Next ?? Key.Said;

    public static ReceivingState Read(ref CanonicalReader reader) => new(reader.Address(), SenderKey.Read(ref reader))
    {
        Chain = reader.Maybe(SenderChain.Read),
        Held = [.. reader.Stored(GroupMessage.Read)],
        Updates = [.. reader.Stored(Update.Read)],
    };

    public void MoveTo(SenderKey next)
    {
        Chain?.Erase();
        (Key, Chain) = (next, null);
        Held.Clear();
    }

    public CommsError? Hold(GroupMessage message)
    {
        if (SenderChain.CheckHead(message.Wire, Key.Epoch) is { } error)
            return error;
        if (Held.Exists(held => held.Wire.SequenceEqual(message.Wire)))
            return CommsError.Replay;
        if (Held.Sum(static held => held.Wire.Length) + message.Wire.Length > HeldBytesMax)
            return CommsError.TooFarAhead;
        Held.Add(message);
        return null;
    }

    /// <summary>Buffers an early update. If it is refused, a welcome delivers the epoch later.</summary>
    public CommsError? Hold(Update update)
    {
        if (Chain is not null || update.Parent != Key.Epoch.Hash || Updates.Count == UpdatesMax)
            return CommsError.StaleParent;
        Updates.Add(update);
        return null;
    }

    public void Write(CanonicalWriter writer)
    {
        writer.B32(address.Hash);
        Key.Write(writer);
        writer.Maybe(Chain);
        writer.Each(Held);
        writer.Each(Updates);
    }
}
