using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>The final checkpoint from which a light client verifies open consensus (weak subjectivity). Its seats
/// have nothing to lose once their bonds are released, so it expires before that.</summary>
/// <param name="Keys">The signing key of each seat.</param>
sealed record TrustedCheckpoint(Bytes32 Filter, Checkpoint At, Instant Time, IReadOnlyList<Bytes32> Keys)
    : ICanonical<TrustedCheckpoint>
{
    public const int NodesMax = 32;

    const byte Version = 1;
    const int AddressBytesMax = 512, RenewalsPerLifetime = 8;

    /// <summary>The time of the checkpoint in the market file from which this one was reached. An operator's newer
    /// file overrules what the client has learned.</summary>
    public Instant Origin { get; init; } = Time;

    /// <summary>Addresses of seated validators, each with a peer id.</summary>
    public IReadOnlyList<Multiaddr> Nodes { get; init; } = [];

    public static TrustedCheckpoint Of(SeatLink link)
        => new(link.Header.Filter, link.Certificate.Source, link.Header.Timestamp, link.Keys);

    /// <summary>Two thirds of the shortest time for which a bond stays locked. The rest is for evidence.</summary>
    public static TimeSpan Lifetime(ConsensusProfile profile)
        => TimeSpan.FromMilliseconds((long)profile.Validators.LockFrames * profile.MinSpacingMilliseconds * 2 / 3);

    public bool IsExpired(ConsensusProfile profile, Instant now) => now - Time > Lifetime(profile);

    /// <summary>Whether it has moved far enough from an earlier one to be worth a write or a request.</summary>
    public bool Outdates(TrustedCheckpoint? old, ConsensusProfile profile)
        => old is null || old.Origin != Origin || SeatTrail.AreApart(old.Keys, Keys) || !old.Nodes.SequenceEqual(Nodes)
            || Time - old.Time >= Lifetime(profile) / RenewalsPerLifetime;

    public void Write(CanonicalWriter writer)
    {
        writer.U8(Version);
        writer.B32(Filter);
        At.Write(writer);
        writer.U64((ulong)Time.Ticks);
        Canonical.WriteHashes(writer, Keys);
        writer.U64((ulong)Origin.Ticks);
        writer.Count(Nodes.Count);
        foreach (var node in Nodes)
            writer.Text(node.ToString());
    }

    public static TrustedCheckpoint Read(ref CanonicalReader reader)
    {
        if (reader.U8() != Version)
            reader.Fail();
        return new TrustedCheckpoint(reader.B32(), Checkpoint.Read(ref reader), new Instant((long)reader.U64()),
            Canonical.ReadHashes(ref reader, ValidatorTerms.SeatsMax))
        {
            Origin = new Instant((long)reader.U64()),
            Nodes = reader.List(NodesMax, 4, ReadNode),
        };
    }

    static Multiaddr ReadNode(ref CanonicalReader reader)
    {
        if (!Multiaddr.TryParse(reader.Text(AddressBytesMax), out var address) || address.Peer is null)
            reader.Fail();
        return address!;
    }
}
