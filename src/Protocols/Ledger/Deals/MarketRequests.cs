using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ownership;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Ledger.Deals;

/// <summary>A request to the storage market. It names no fee coin: a fee is taken from the money that it concerns.
/// </summary>
interface IMarketRequest : IRequestBody
{
    /// <summary>Enough for a proof with the longest paths.</summary>
    const int BodyBytesMax = 26 * 1024;

    /// <summary>With the kind and the signer, identifies the requests of which only one is pooled.</summary>
    Bytes32 Subject { get; }

    static bool IsKind(byte kind)
        => (RequestKind)kind is (>= RequestKind.SetDeal and <= RequestKind.ConfirmSeats) or RequestKind.ReplaceKey
            or RequestKind.Redeem or RequestKind.ReleaseAllowance or RequestKind.Ticket;

    /// <summary>Decodes the body; null for another kind or a malformed request.</summary>
    static IMarketRequest? Of(Request request)
    {
        if (request.Fee != 0 || request.Body.Length > BodyBytesMax)
            return null;
        return (RequestKind)request.Kind switch
        {
            RequestKind.SetDeal => request.BodyAs<SetDeal>(),
            RequestKind.ProveDeal => request.BodyAs<ProveDeal>(),
            RequestKind.EndDeal => request.BodyAs<EndDeal>(),
            RequestKind.FundEscrow => request.BodyAs<FundEscrow>(),
            RequestKind.WithdrawEscrow => request.BodyAs<WithdrawEscrow>(),
            RequestKind.Offer => request.BodyAs<StorageOffer>(),
            RequestKind.CommitManifest => request.BodyAs<CommitManifest>(),
            RequestKind.OpenMarket => request.BodyAs<MarketVote>(),
            RequestKind.OpenConsensus => request.BodyAs<ConsensusVote>(),
            RequestKind.RegisterValidator => request.BodyAs<RegisterValidator>(),
            RequestKind.LeaveValidators => request.BodyAs<LeaveValidators>(),
            RequestKind.ConfirmSeats => request.BodyAs<ConfirmSeats>(),
            RequestKind.ReplaceKey => request.BodyAs<ReplaceKey>(),
            RequestKind.Redeem => request.BodyAs<Redeem>(),
            RequestKind.ReleaseAllowance => request.BodyAs<ReleaseAllowance>(),
            RequestKind.Ticket => request.BodyAs<Ticket>(),
            _ => null,
        };
    }
}

/// <summary>Opens a deal, changes its limit or raises its allowance. The account signs it, or on a closed market an
/// Active member.</summary>
/// <param name="Epoch">The account epoch.</param>
sealed record SetDeal(Bytes32 Account, Bytes32 Holder, uint Epoch, ulong Price, ulong LimitBytes)
    : IMarketRequest, ICanonical<SetDeal>
{
    /// <summary>Units for reading one TiB. It counts only when the deal is opened.</summary>
    public ulong ReadPrice { get; init; }

    /// <summary>Ignored unless it is above the deal's.</summary>
    public ulong Allowance { get; init; }

    public bool UsesVouchers => ReadPrice > 0 || Allowance > 0;

    public RequestKind Kind => RequestKind.SetDeal;

    public Bytes32 Subject => ChainDeal.KeyOf(Account, Holder);

    public byte[] ToArray() => Canonical.ToArray(this);

    public void Write(CanonicalWriter writer)
    {
        writer.B32(Account);
        writer.B32(Holder);
        writer.U32(Epoch);
        writer.U64(Price);
        writer.U64(LimitBytes);
        if (!UsesVouchers)
            return;
        writer.U64(ReadPrice);
        writer.U64(Allowance);
    }

    public static SetDeal Read(ref CanonicalReader reader)
    {
        var set = new SetDeal(reader.B32(), reader.B32(), reader.U32(), reader.U64(), reader.U64());
        var isExtended = reader.Remaining > 0;
        if (isExtended)
            set = set with { ReadPrice = reader.U64(), Allowance = VoucherTotal.ReadUnits(ref reader) };
        if (set.LimitBytes is 0 or > MarketTerms.DealBytesMax || set.Account == set.Holder
            || isExtended != set.UsesVouchers)
            reader.Fail();
        return set;
    }
}

/// <summary>The holder names the piece list for which it is paid and challenged from now on.</summary>
sealed record CommitManifest(DealManifest Manifest, byte[] AccountSignature)
    : IMarketRequest, ICanonical<CommitManifest>
{
    /// <summary>The key of the signature, if the account's first key has been replaced.</summary>
    public Bytes32? Signer { get; init; }

    public RequestKind Kind => RequestKind.CommitManifest;

    public Bytes32 Subject => Manifest.Account;

    public byte[] ToArray() => Canonical.ToArray(this);

    public void Write(CanonicalWriter writer)
    {
        Manifest.Write(writer);
        writer.Raw(AccountSignature);
        if (Signer is { } signer)
            writer.B32(signer);
    }

    public static CommitManifest Read(ref CanonicalReader reader)
    {
        var manifest = DealManifest.Read(ref reader);
        if (manifest.Chunks < 0 || manifest.Chunks > manifest.Bytes || manifest.Bytes > (long)MarketTerms.DealBytesMax
            || manifest.Bytes > manifest.Chunks * FrameLimits.ChunkBytesMax)
            reader.Fail();
        return new CommitManifest(manifest, reader.Raw(FrameLimits.SignatureBytes).ToArray())
        {
            Signer = reader.Remaining > 0 ? reader.B32() : null,
        };
    }
}

/// <summary>The holder's answer to the <see cref="DealChallenge"/> with this seed.</summary>
sealed record ProveDeal(Bytes32 Account, Bytes32 Seed, IReadOnlyList<DealSample> Samples)
    : IMarketRequest, ICanonical<ProveDeal>
{
    public RequestKind Kind => RequestKind.ProveDeal;

    public Bytes32 Subject => Account;

    public byte[] ToArray() => Canonical.ToArray(this);

    public void Write(CanonicalWriter writer)
    {
        writer.B32(Account);
        writer.B32(Seed);
        writer.Count(Samples.Count);
        foreach (var (path, proof) in Samples)
        {
            path.Write(writer);
            proof.Write(writer);
        }
    }

    public static ProveDeal Read(ref CanonicalReader reader) => new(reader.B32(), reader.B32(), reader.List(
        DealChallenge.Samples, 1, static (ref r) => new DealSample(PiecePath.Read(ref r), PieceProof.Read(ref r))));
}

/// <summary>Either party ends a deal. A last challenge collects what has accrued.</summary>
/// <param name="Epoch">The account epoch; ignored if the holder signs.</param>
/// <param name="OpenedAt">That of the deal, so that a delayed request cannot end its successor.</param>
sealed record EndDeal(Bytes32 Account, Bytes32 Holder, uint Epoch, ulong OpenedAt) : IMarketRequest, ICanonical<EndDeal>
{
    public RequestKind Kind => RequestKind.EndDeal;

    public Bytes32 Subject => ChainDeal.KeyOf(Account, Holder);

    public byte[] ToArray() => Canonical.ToArray(this);

    public void Write(CanonicalWriter writer)
    {
        writer.B32(Account);
        writer.B32(Holder);
        writer.U32(Epoch);
        writer.U64(OpenedAt);
    }

    public static EndDeal Read(ref CanonicalReader reader)
        => new(reader.B32(), reader.B32(), reader.U32(), reader.U64());
}

/// <summary>Moves a whole coin of the signer into the escrow of any address, which pays the fee.</summary>
sealed record FundEscrow(Bytes32 Coin, Bytes32 To) : IMarketRequest, ICanonical<FundEscrow>
{
    public RequestKind Kind => RequestKind.FundEscrow;

    public Bytes32 Subject => Coin;

    public byte[] ToArray() => Canonical.ToArray(this);

    public void Write(CanonicalWriter writer)
    {
        writer.B32(Coin);
        writer.B32(To);
    }

    public static FundEscrow Read(ref CanonicalReader reader) => new(reader.B32(), reader.B32());
}

/// <summary>Takes units from the signer's escrow, and gives it a coin of that amount less the fee.</summary>
/// <param name="Withdrawn">The escrow's total before, so that a repeated request takes nothing more.</param>
sealed record WithdrawEscrow(UInt128 Amount, UInt128 Withdrawn) : IMarketRequest, ICanonical<WithdrawEscrow>
{
    public RequestKind Kind => RequestKind.WithdrawEscrow;

    public Bytes32 Subject => default;

    public byte[] ToArray() => Canonical.ToArray(this);

    public void Write(CanonicalWriter writer)
    {
        writer.U128(Amount);
        writer.U128(Withdrawn);
    }

    public static WithdrawEscrow Read(ref CanonicalReader reader) => new(reader.U128(), reader.U128());
}

/// <summary>Gives an account's coins, escrow and deals to the key that its owner has certified, which signs this.
/// </summary>
/// <param name="Epoch">The account epoch. It replaces any that an earlier key has set.</param>
sealed record ReplaceKey(KeyCertificate Certificate, uint Epoch) : IMarketRequest, ICanonical<ReplaceKey>
{
    public RequestKind Kind => RequestKind.ReplaceKey;

    public Bytes32 Subject => Certificate.Signer;

    public byte[] ToArray() => Canonical.ToArray(this);

    public void Write(CanonicalWriter writer)
    {
        Certificate.Write(writer);
        writer.U32(Epoch);
    }

    public static ReplaceKey Read(ref CanonicalReader reader) => new(KeyCertificate.Read(ref reader), reader.U32());
}

/// <summary>An Active member's vote to open the market with this bond, in units. It replaces its earlier vote.
/// </summary>
sealed record MarketVote(ulong BondPerTiB) : IMarketRequest, ICanonical<MarketVote>
{
    public RequestKind Kind => RequestKind.OpenMarket;

    public Bytes32 Subject => default;

    public byte[] ToArray() => Canonical.ToArray(this);

    public void Write(CanonicalWriter writer) => writer.U64(BondPerTiB);

    public static MarketVote Read(ref CanonicalReader reader)
    {
        var bond = reader.U64();
        if (bond == 0)
            reader.Fail();
        return new MarketVote(bond);
    }
}
