using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>The proofs of a newer state. Each needs the account's key, so no holder can forge one. The numbers are
/// stored.</summary>
enum FenceCause : byte
{
    /// <summary>A signed piece list that no <see cref="AmendmentIntent"/> covers.</summary>
    PieceList = 1,

    RecoveryPoint = 2,

    /// <summary>The account was restored elsewhere.</summary>
    Epoch = 3,
}

/// <summary>The record that the account has a newer state than these members, which makes them read-only.</summary>
/// <param name="Witness">Who showed the proof, such as "holder h1".</param>
sealed record AccountFence(FenceCause Cause, string Witness)
{
    const byte Version = 1;

    public static AccountFence OfMarket { get; } = new(FenceCause.Epoch, "the market");

    /// <summary>Holders refuse these members' writes, so the fence cannot be lifted.</summary>
    public bool IsSuperseded => Cause == FenceCause.Epoch;

    public string Reason => "this network is read-only: " + Cause switch
    {
        FenceCause.Epoch => $"it is superseded, since {Witness} shows that the account was restored elsewhere",
        FenceCause.RecoveryPoint => $"{Witness} has a recovery point that is newer than the members' data",
        _ => $"{Witness} has a piece list that is newer than the members' data, so that data is an old copy, or a "
            + "second copy of the account is running",
    };

    public string Remedy => IsSuperseded
        ? "copy any newer objects to the restored home and stop this one; if that home is lost, run "
            + "`quil account restore` again"
        : "use the newer members, or recover their data with `quil account restore`; to give it up and continue "
            + "here, stop any other copy and run `quil account backup --force`";

    public string Message => $"{Reason}; {Remedy}";

    public void Write(CanonicalWriter writer)
    {
        writer.U8(Version);
        writer.U8((byte)Cause);
        writer.Text(Witness);
    }

    public static AccountFence Read(ref CanonicalReader reader)
    {
        if (reader.U8() != Version)
            reader.Fail();
        return new AccountFence((FenceCause)reader.U8(), reader.Text(HolderRecord.TextBytesMax));
    }
}
