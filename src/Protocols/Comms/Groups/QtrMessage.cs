using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Groups;

/// <summary>A group protocol message, sent inside a pairwise session. Duplicates are harmless.</summary>
abstract record QtrMessage : IWritten
{
    /// <summary>The index in this list is the message's first byte on the wire.</summary>
    static readonly (Type Type, CanonicalRead<QtrMessage> Read)[] Kinds =
    [
        Kind(GroupMessage.Read), Kind(Charter.Read), Kind(Act.Read), Kind(static (ref _) => new GroupStateLost()),
        Kind(Round1.Read), Kind(Dealing.Read), Kind(Complaint.Read), Kind(Confirm.Read),
        Kind(SenderKey.Read), Kind(Update.Read), Kind(Welcome.Read), Kind(ShareHelp.Read),
        Kind(Vote.Read), Kind(SignOffer.Read), Kind(SignRequest.Read), Kind(SignPart.Read),
        Kind(StreamPosition.Read), Kind(Report.Read), Kind(Resync.Read), Kind(Resent.Read),
    ];

    public static QtrMessage Decode(ref CanonicalReader reader)
    {
        var kind = reader.U8();
        if (kind < Kinds.Length)
            return Kinds[kind].Read(ref reader);
        reader.Fail();
        return new GroupStateLost();
    }

    public static bool IsCharter(byte[] encoded) => Kinds[encoded[0]].Type == typeof(Charter);

    public abstract void Write(CanonicalWriter writer);

    public byte[] Encode() => Fields.Join(writer =>
    {
        writer.U8((byte)Array.FindIndex(Kinds, kind => kind.Type == GetType()));
        Write(writer);
    });

    static (Type, CanonicalRead<QtrMessage>) Kind<T>(CanonicalRead<T> read) where T : QtrMessage => (typeof(T), read);
}

/// <summary>The sender has no state for the group and asks for a resync.</summary>
sealed record GroupStateLost : QtrMessage
{
    public override void Write(CanonicalWriter writer)
    {
    }
}
