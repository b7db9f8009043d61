using QuilActors.Protocols.Peers;

namespace QuilActors.Protocols.BlossomSub;

/// <summary>A received message that awaits its signature check or validation.</summary>
sealed class PendingMessage(long ticket, Seen seen, Key key, Arrival first)
{
    /// <summary>Copies with the same id and other bytes that wait for the first one's signature check: with an id that
    /// does not bind the data, a forged copy must not suppress the true one.</summary>
    public const int AlternatesMax = 4;

    public long Ticket { get; } = ticket;

    public Seen Seen { get; } = seen;

    public Key Key { get; } = key;

    public Arrival First { get; } = first;

    public IReadOnlyList<Arrival> Alternates { get; set; } = [];

    /// <summary>False once the message is with the validators.</summary>
    public bool SignaturePending { get; set; }
}

/// <summary>One received copy.</summary>
sealed record Arrival(PeerId From, MessageView View, MessageAuth Auth);
