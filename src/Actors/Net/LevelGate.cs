using QuilActors.Protocols.Consensus;

namespace QuilActors.Actors.Net;

/// <summary>Keeps the members' protocols from a peer that has not announced <see cref="NetSettings.MemberLevel"/>. A
/// starting peer announces its level late, so those messages first wait, in their order.</summary>
sealed class LevelGate(NetSettings settings)
{
    public const string TooOld = "the peer runs a release that is too old for this one";

    /// <summary>A peer that resets a stream frees its other budgets, although the message stays here.</summary>
    const int HeldMax = 1024, InboundBytesMax = 1 << 20;

    /// <summary>Null once the wait has ended.</summary>
    List<object>? _held = [];
    int _inboundBytes;

    public bool IsOpen { get; private set; } = settings.MemberLevel == ChainLevel.Initial;

    public bool IsWaiting => !IsOpen && _held is not null;

    public bool Blocks(string protocolId) => !IsOpen && protocolId != settings.Discovery.ProtocolId
        && PeerProtocols.AudienceOf(protocolId) == PeerAudience.Members;

    public bool Delays(string protocolId) => Blocks(protocolId) && _held is { Count: < HeldMax };

    /// <returns>False if the message is to be handled or refused now.</returns>
    public bool TryHold(string protocolId, object message, int inboundBytes = 0)
    {
        if (!Delays(protocolId) || inboundBytes > InboundBytesMax - _inboundBytes)
            return false;
        _inboundBytes += inboundBytes;
        _held!.Add(message);
        return true;
    }

    public void OnIdentified(IEnumerable<string> protocols)
        => IsOpen = ChainLevel.AnnouncedBy(protocols) >= settings.MemberLevel;

    /// <returns>The messages that were held.</returns>
    public List<object> EndWait()
    {
        var held = _held ?? [];
        _held = null;
        return held;
    }
}
