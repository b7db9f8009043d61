using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Keys;

/// <summary>What a <see cref="KeyAcceptor"/> stores, and its reply to every <see cref="KeyRequest"/>.</summary>
/// <param name="Votes">The proof that the history was chosen.</param>
/// <param name="Promised">The highest ballot that it has seen for the next change.</param>
sealed record KeyState(
    KeyHistory History, IReadOnlyList<KeyVote> Votes, Ballot Promised = default, AcceptedChange? Accepted = null)
    : ICanonical<KeyState>
{
    public const string Manifest = "qa.keys.state/1";

    public static KeyState Of(KeyHistory history) => new(history, []);

    public void Write(CanonicalWriter writer)
    {
        History.Write(writer);
        Canonical.WriteList(writer, Votes);
        Promised.Write(writer);
        writer.Flag(Accepted is not null);
        Accepted?.Change.Write(writer);
        Accepted?.Vote.Write(writer);
    }

    public static KeyState Read(ref CanonicalReader reader) => new(
        KeyHistory.Read(ref reader), KeyVote.ReadAll(ref reader), Ballot.Read(ref reader),
        reader.Flag() ? new(KeyChange.Read(ref reader), KeyVote.Read(ref reader)) : null);
}

sealed record AcceptedChange(KeyChange Change, KeyVote Vote);

/// <summary>Offers the sender's history. With a ballot it is also Paxos's prepare request for the next change, and with
/// a change its accept request.</summary>
sealed record KeyRequest(
    KeyHistory History, IReadOnlyList<KeyVote> Votes, Ballot Ballot = default, KeyChange? Change = null)
    : ICanonical<KeyRequest>
{
    public const string ProtocolId = "/quilactors/keys/1";

    /// <summary>The limit for requests and replies.</summary>
    public const int BytesMax = KeyHistory.BytesMax + (128 << 10);

    public void Write(CanonicalWriter writer)
    {
        History.Write(writer);
        Canonical.WriteList(writer, Votes);
        Ballot.Write(writer);
        writer.Flag(Change is not null);
        Change?.Write(writer);
    }

    public static KeyRequest Read(ref CanonicalReader reader) => new(
        KeyHistory.Read(ref reader), KeyVote.ReadAll(ref reader), Ballot.Read(ref reader),
        reader.Flag() ? KeyChange.Read(ref reader) : null);
}
