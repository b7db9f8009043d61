using System.Collections.Immutable;
using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>Executes the coin requests of one frame in order (a UTXO model). A spent coin is locked until the frame
/// ends, so two requests for one coin are decided by their order alone. Spending needs the owner's signature, and
/// outputs equal inputs less fees, which are burned.</summary>
/// <param name="before">The state before the frame.</param>
/// <param name="frame">Its number.</param>
sealed class CoinRules(ChainState before, ulong frame, Fees fees = default)
{
    readonly HashSet<Bytes32> _locked = [];

    /// <summary>The coins made, or spent (null), which are not in the trie yet.</summary>
    readonly Dictionary<Bytes32, Coin?> _changes = [];
    MerkleMap<Coin> _coins = before.Coins;

    /// <summary>The coins after the requests executed so far. Their changes enter the trie here, as one batch.
    /// </summary>
    public MerkleMap<Coin> Coins
    {
        get
        {
            _coins = _coins.With([.. _changes.Select(static change => (change.Key, change.Value))]);
            _changes.Clear();
            return _coins;
        }
    }

    /// <summary>The scores after the claims executed so far.</summary>
    public ImmutableSortedDictionary<Bytes32, ScoreEntry> Scores { get; private set; } = before.Scores;

    /// <summary>A map without coins.</summary>
    public static MerkleMap<Coin> None { get; } = new(static coin => ChainHashes.Coin.Of(Canonical.ToArray(coin)));

    /// <summary>Decodes a request's body; null if it does not match the kind or could never succeed.</summary>
    public static ICoinRequest? Read(Request request) => (RequestKind)request.Kind switch
    {
        RequestKind.Transfer => request.BodyAs<Transfer>(),
        RequestKind.Split when request.BodyAs<Split>() is { Amounts.Count: > 1 } split
            && !split.Amounts.Contains(UInt128.Zero) => split,
        RequestKind.MintClaim => request.BodyAs<Claim>(),
        RequestKind.Merge when request.BodyAs<Merge>() is { Coins.Count: > 1 } merge
            && merge.Coins.Distinct().Count() == merge.Coins.Count => merge,
        RequestKind.Pay when request.BodyAs<Pay>() is { IsWellFormed: true } pay => pay,
        _ => null,
    };

    /// <summary>The most coins that a request can make, including the change of its fee.</summary>
    public static int NewCoinsOf(Request request) => (request.Fee == 0 ? 0 : 1) + (RequestKind)request.Kind switch
    {
        RequestKind.Split => request.BodyAs<Split>()?.Amounts.Count ?? 0,
        RequestKind.Pay => request.BodyAs<Pay>()?.Outputs.Count ?? 0,
        RequestKind.Transfer or RequestKind.Merge or RequestKind.MintClaim or RequestKind.WithdrawEscrow => 1,
        _ => 0,
    };

    /// <summary>Whether the request is of a kind that a chain at this level does not know yet.</summary>
    public static bool IsEarly(Request request, int level)
        => request.Kind == (byte)RequestKind.Pay && level < ChainLevel.Integrity;

    /// <param name="request">Its signature was checked.</param>
    /// <param name="hash">Its request hash, from which the ids of new coins are derived.</param>
    public RequestResult Execute(Request request, Bytes32 hash)
    {
        if (OwnerOf(request) is not { } owner)
            return RequestResult.NotAuthorized;
        if (!TryBurnFee(request, hash, out var change))
            return RequestResult.FeeTooLow;
        return Read(request) switch
        {
            Transfer transfer => ExecuteTransfer(transfer with { Coin = Left(transfer.Coin) }, hash, owner),
            Split split => ExecutePay(
                new([Left(split.Coin)], [.. split.Amounts.Select(one => new PayOutput(owner, one))]), hash, owner),
            Pay pay => ExecutePay(pay with { Inputs = [.. pay.Inputs.Select(Left)] }, hash, owner),
            Merge merge => ExecuteMerge(new Merge([.. merge.Coins.Select(Left)]), hash, owner),
            Claim claim => Mint(claim.Proof.Source, owner),
            _ => RequestResult.BadBody,
        };

        // The change replaces the coin that paid the fee; otherwise an owner's only coin could never be spent.
        Bytes32 Left(Bytes32 coin) => fees.AreAsked && coin == request.FeeCoin ? change ?? coin : coin;
    }

    /// <summary>Whether a request offers the required fee from a coin that its signer owns.</summary>
    public bool CanPay(Request request) => (request.Fee == 0
        || (OwnerOf(request) is { } owner
            && FindSpendable(request.FeeCoin, owner, out var coin) == RequestResult.Applied
            && coin!.Amount >= request.Fee)) && request.Fee >= fees.Of(request);

    /// <param name="change">The id of the change coin, if there is one.</param>
    public bool TryBurnFee(Request request, Bytes32 hash, out Bytes32? change)
    {
        change = null;
        if (!CanPay(request))
            return false;
        if (request.Fee == 0)
            return true;
        var coin = Find(request.FeeCoin)!;
        Spend([coin]);
        if (coin.Amount > request.Fee)
            change = Make(hash, Coin.ChangeSeq, coin.Amount - request.Fee, coin.Owner);
        return true;
    }

    /// <summary>The address whose coins the signer may spend; null if its key was replaced.</summary>
    Bytes32? OwnerOf(Request request)
        => before.Market.PrincipalOf(request.PublicKey) is { } key ? ChainHashes.AddressOf(key) : null;

    RequestResult ExecuteTransfer(Transfer transfer, Bytes32 hash, Bytes32 owner)
    {
        var result = FindSpendable(transfer.Coin, owner, out var coin);
        if (result != RequestResult.Applied)
            return result;
        Spend([coin!]);
        Make(hash, 0, coin!.Amount, transfer.To);
        return result;
    }

    RequestResult ExecutePay(Pay pay, Bytes32 hash, Bytes32 owner)
    {
        var result = FindSpendable(pay.Inputs, owner, out var inputs, out var left);
        if (result != RequestResult.Applied)
            return result;
        foreach (var output in pay.Outputs)
        {
            if (output.Amount > left)
                return RequestResult.BadSum;
            left -= output.Amount;
        }
        if (left > 0)
            return RequestResult.BadSum;
        Spend(inputs);
        for (var i = 0; i < pay.Outputs.Count; i++)
            Make(hash, (uint)i, pay.Outputs[i].Amount, pay.Outputs[i].Owner);
        return result;
    }

    RequestResult ExecuteMerge(Merge merge, Bytes32 hash, Bytes32 owner)
    {
        var result = FindSpendable(merge.Coins, owner, out var parts, out var units);
        if (result != RequestResult.Applied)
            return result;
        Spend(parts);
        Make(hash, 0, units, owner);
        return result;
    }

    RequestResult FindSpendable(IReadOnlyList<Bytes32> ids, Bytes32 owner, out List<Coin> coins, out UInt128 units)
    {
        (coins, units) = ([], 0);
        foreach (var id in ids)
        {
            var result = FindSpendable(id, owner, out var coin);
            if (result != RequestResult.Applied)
                return result;
            coins.Add(coin!);
            units = checked(units + coin!.Amount);
        }
        return RequestResult.Applied;
    }

    // Mints the earnings up to the checkpoint less earlier claims, so a repeated claim pays nothing.
    RequestResult Mint(Checkpoint final, Bytes32 owner)
    {
        if (before.Checkpoints.FirstOrDefault(known => known.At == final) is not { } line)
            return RequestResult.NotFinal;
        var earned = line.Earned.GetValueOrDefault(owner);
        if (Scores.GetValueOrDefault(owner) is not { } entry || earned <= entry.Confirmed)
            return RequestResult.NothingDue;
        var amount = earned - entry.Confirmed;
        Scores = Scores.SetItem(owner, entry with
        {
            Accrued = entry.Accrued - amount,
            Confirmed = earned,
            ClaimedUpTo = final.Number,
        });
        Make(ChainHashes.Coin.Of(output =>
        {
            var writer = new CanonicalWriter(output);
            writer.B32(owner);
            writer.U64(entry.ClaimedUpTo + 1);
            writer.U64(final.Number);
        }), 0, amount, owner);
        return RequestResult.Applied;
    }

    public RequestResult FindSpendable(Bytes32 id, Bytes32 owner, out Coin? coin)
    {
        coin = Find(id);
        return _locked.Contains(id) ? RequestResult.CoinLocked
            : coin is null ? RequestResult.UnknownCoin
            : coin.Owner != owner ? RequestResult.NotOwner
            : RequestResult.Applied;
    }

    // Only a successful spend locks a coin: somebody else's request must not block the owner's.
    public void Spend(IReadOnlyList<Coin> spent)
    {
        foreach (var coin in spent)
        {
            _locked.Add(coin.Id);
            _changes[coin.Id] = null;
        }
    }

    public Bytes32 Make(Bytes32 origin, uint seq, UInt128 amount, Bytes32 owner)
    {
        var coin = Coin.Of(origin, seq, amount, owner, frame);
        _changes[coin.Id] = coin;
        return coin.Id;
    }

    Coin? Find(Bytes32 id) => _changes.TryGetValue(id, out var changed) ? changed : _coins.Find(id);
}
