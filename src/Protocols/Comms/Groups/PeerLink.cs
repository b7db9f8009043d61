using QuilActors.Protocols.Comms.Identities;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Groups;

/// <summary>Which of a peer's letters are accepted.</summary>
enum LinkStage : byte
{
    InSync,

    /// <summary>Letters are missing or unreadable. Later ones are discarded, which keeps the order.</summary>
    Broken,

    /// <summary>Still broken, but the peer is sending the roster from its beginning.</summary>
    Roster,

    /// <summary>In sync again; resent messages are accepted too.</summary>
    Resynced,
}

/// <summary>The two streams of letters between this member and one peer.</summary>
sealed class PeerLink(IdentityAddress peer) : IWritten
{
    const byte Version = 1;

    public IdentityAddress Peer => peer;

    /// <summary>Running hash of the letters that the session has taken.</summary>
    public Bytes32 Sent { get; set; }

    public Bytes32 Received { get; set; }

    /// <summary>The peer needs no kept message up to this number.</summary>
    public long Acknowledged { get; set; }

    public ulong LastRead { get; set; }

    /// <summary>This member's open request for a resync.</summary>
    public ulong Request { get; set; }

    /// <summary>The peer's newest request that was answered.</summary>
    public ulong Served { get; set; }

    public ulong Echo { get; set; }

    public LinkStage Stage { get; set; }

    public Instant? ReportDue { get; set; }

    /// <summary>Until when the peer's messages may wait for their epoch.</summary>
    public Instant? WelcomeDue { get; set; }

    public bool IsBroken => Stage is LinkStage.Broken or LinkStage.Roster;

    public void ReportBy(Instant due) => ReportDue = ReportDue < due ? ReportDue : due;

    public static PeerLink Read(ref CanonicalReader reader)
    {
        reader.Version(Version);
        return new(reader.Address())
        {
            Sent = reader.B32(),
            Received = reader.B32(),
            Acknowledged = reader.I64(),
            LastRead = reader.U64(),
            Request = reader.U64(),
            Served = reader.U64(),
            Echo = reader.U64(),
            Stage = (LinkStage)reader.U8(),
            ReportDue = reader.Time(),
            WelcomeDue = reader.Time(),
        };
    }

    public void Write(CanonicalWriter writer)
    {
        writer.U8(Version);
        writer.B32(peer.Hash);
        writer.B32(Sent);
        writer.B32(Received);
        writer.I64(Acknowledged);
        writer.U64(LastRead);
        writer.U64(Request);
        writer.U64(Served);
        writer.U64(Echo);
        writer.U8((byte)Stage);
        writer.Time(ReportDue);
        writer.Time(WelcomeDue);
    }
}
