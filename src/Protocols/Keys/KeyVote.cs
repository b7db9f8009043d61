using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Keys;

/// <summary>A Paxos proposal number. The default is lower than any that is used.</summary>
readonly record struct Ballot(ulong Round, Bytes32 Proposer)
{
    public bool IsAbove(Ballot other) => Round > other.Round || (Round == other.Round && other.Proposer < Proposer);

    public void Write(CanonicalWriter writer)
    {
        writer.U64(Round);
        writer.B32(Proposer);
    }

    public static Ballot Read(ref CanonicalReader reader) => new(reader.U64(), reader.B32());
}

/// <summary>A member's signature on a history: it accepted the last change in this ballot. With the default ballot it
/// is an endorsement: the member has adopted the history. Later members endorse it too, so its proof outlasts those
/// who chose it.</summary>
sealed record KeyVote(Bytes32 Voter, Ballot Ballot, byte[] Signature) : ICanonical<KeyVote>
{
    static readonly TaggedHash Tag = new("qa/keys/vote");

    public bool IsEndorsement => Ballot == default;

    public static byte[] Digest(Bytes32 network, KeyHistory history, Ballot ballot) => Tag.Of(output =>
    {
        var writer = new CanonicalWriter(output);
        writer.B32(network);
        writer.B32(history.Hash);
        ballot.Write(writer);
    }).ToArray();

    public void Write(CanonicalWriter writer)
    {
        writer.B32(Voter);
        Ballot.Write(writer);
        writer.Raw(Signature);
    }

    public static KeyVote Read(ref CanonicalReader reader)
        => new(reader.B32(), Ballot.Read(ref reader), reader.Raw(FrameLimits.SignatureBytes).ToArray());

    public static IReadOnlyList<KeyVote> ReadAll(ref CanonicalReader reader)
        => Canonical.ReadList<KeyVote>(ref reader, 2 * KeyHistory.NodesMax, FrameLimits.SignatureBytes);
}
