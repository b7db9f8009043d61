using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>The accounts that a holder serves: its own, or those that have a deal with it on a market. It routes their
/// requests, divides the space among them, and schedules their background work.</summary>
sealed class HolderAccounts
{
    public const int CountMax = 4_096, TrustedPerAccountMax = 8;

    readonly SortedList<Bytes32, HeldDeal> _deals = [];
    readonly SortedDictionary<Bytes32, string> _unreadable = [];
    readonly Dictionary<Bytes32, HeldDeal> _trusted = [];
    readonly IAccountDisks? _disks;
    readonly MarketTerms? _terms;
    bool _needsPurge, _isPurging;
    int _scrubbed;

    /// <summary>A holder of one account.</summary>
    /// <exception cref="HolderDiskException">The disk is unreadable, or belongs to someone else.</exception>
    public HolderAccounts(HolderOptions options, IHolderDisk disk)
    {
        Options = options;
        Own = new HeldDeal(new HolderCore(options, disk));
        _deals.Add(default, Own);
    }

    /// <summary>A holder on a market. One account's damaged list does not affect the others.</summary>
    public HolderAccounts(HolderOptions options, IAccountDisks disks, MarketTerms terms)
    {
        (Options, _disks, _terms, _needsPurge, IsLeaving) = (options, disks, terms, true, disks.IsLeaving);
        foreach (var account in disks.Accounts())
            Admit(account);
    }

    public HolderOptions Options { get; }

    /// <summary>Null on a market.</summary>
    public HeldDeal? Own { get; }

    public IList<HeldDeal> Deals => _deals.Values;

    public DealLookups Lookups { get; } = new();

    public bool IsLeaving { get; private set; }

    /// <summary>What the bond covers; unlimited until the market has been read.</summary>
    public long BondBytes { get; set; } = long.MaxValue;

    public string? Problem => _unreadable.Select(static one
        => $"{one.Value}; move deal.log out of the folder {one.Key} and restart, which keeps the pieces")
        .FirstOrDefault();

    public long TrashBytes => Deals.Sum(static deal => deal.TrashBytes);

    public HeldDeal? Find(Bytes32 account) => Own ?? _deals.GetValueOrDefault(account);

    public (long SizeBytes, long FreeBytes) Space()
    {
        if (Own is not null)
            return Own.Core.Space();
        var used = Deals.Sum(static deal => deal.DiskBytes);
        var size = Math.Min(Options.SizeBytes ?? long.MaxValue, used + TrashBytes + _disks!.FreeBytes);
        return (size, Math.Max(0, size - used));
    }

    /// <summary>Like <see cref="HolderCore.Begin"/>. Nothing is stored for an account until its deal is final.
    /// </summary>
    /// <param name="caller">The sender's deal, if the sender is a member of that account.</param>
    public HolderStep Begin(Bytes32 from, ReadOnlyMemory<byte> bytes, Instant now, out HeldDeal? caller)
    {
        caller = null;
        var reader = new CanonicalReader(bytes.Span);
        var credential = HolderCredential.Read(ref reader);
        var kind = (HolderRequest.Kind)reader.U8();
        if (kind == HolderRequest.Kind.GetKeys)
        {
            return Deals.FirstOrDefault(one => one.Core.Log.Certificate?.Owner == credential.Account)
                ?.Core.Begin(from, bytes, now) ?? HolderFault.Unauthorized;
        }
        if (Find(credential.Account) is not { } deal)
            return reader.Failed ? HolderFault.Unauthorized : Refuse(from, credential);
        var step = deal.Core.Begin(from, bytes, now);
        if (!deal.Core.IsMember(from))
            return step;
        caller = deal;
        if (kind is HolderRequest.Kind.Status or HolderRequest.Kind.Amend or HolderRequest.Kind.Pay
            && deal.Core.Account is { } account)
            Lookups.Add(account);
        return step;
    }

    /// <summary>True if the limits on strangers' connections are now lifted for this node. Keys and empty deals cost
    /// nothing, so a market's account gets this only for a few nodes, and only while it stores pieces.</summary>
    public bool TryTrust(Bytes32 node, HeldDeal deal) => !_trusted.ContainsKey(node)
        && (deal == Own || (deal.DiskBytes > 0 && _trusted.Values.Count(one => one == deal) < TrustedPerAccountMax))
        && _trusted.TryAdd(node, deal);

    /// <summary>Forgets and returns the trusted nodes that were shut out, or whose accounts store nothing any more.
    /// </summary>
    public List<Bytes32> RevokeTrust()
    {
        var nodes = _trusted.Where(pair => !pair.Value.Core.IsMember(pair.Key) || (pair.Value != Own
                && (pair.Value.DiskBytes == 0 || Find(pair.Value.Core.Account!.Value) != pair.Value)))
            .Select(static pair => pair.Key).ToList();
        nodes.ForEach(node => _trusted.Remove(node));
        return nodes;
    }

    /// <summary>Starts to serve an account of the market; null if that is not possible.</summary>
    public HeldDeal? Admit(Bytes32 account)
    {
        // Empty deals pay no rent, so they give way. Such an account is admitted again when it next calls.
        if (_deals.Count >= CountMax && Deals.Where(static deal => deal.Core.Billing.UnredeemedUnits == 0)
            .OrderBy(static deal => deal.TrashBytes)
            .FirstOrDefault(static deal => deal.Core.Trash.HasDeal || deal.Core.IsEmpty) is { } empty)
            Remove(empty.Core.Account!.Value);
        if (_deals.Count >= CountMax || _unreadable.ContainsKey(account))
            return null;
        try
        {
            var options = Options with
            {
                Account = account,
                Quota = () => QuotaOf(_deals[account]),
                TrashBytes = () => TrashBytes,
                EvictTrash = length => EvictTrash(_deals[account], length),
            };
            return _deals[account] = new HeldDeal(new HolderCore(options, _disks!.Open(account)));
        }
        catch (HolderDiskException e)
        {
            _unreadable[account] = e.Message;
            return null;
        }
    }

    /// <summary>Deletes everything of an account of the market.</summary>
    public void Remove(Bytes32 account)
    {
        _disks!.Remove(account);
        _deals.Remove(account);
        _needsPurge = true;
    }

    /// <param name="account">The first digits of the keys of the accounts that it applies to.</param>
    public void Execute(TrashOrder order, string account = "")
    {
        foreach (var deal in Deals.Where(one => $"{one.Core.Account}".StartsWith(account, StringComparison.Ordinal))
            .ToList())
        {
            var trash = deal.Core.Trash;
            switch (order)
            {
                case TrashOrder.Restore:
                    deal.RestoreTrash();
                    break;
                case TrashOrder.Prune when deal.IsUnknown:
                    trash.HasDeal = true;
                    break;
                case TrashOrder.Prune:
                    deal.Core.Prune();
                    break;
                case TrashOrder.Empty when trash.HasDeal:
                    Remove(deal.Core.Account!.Value);
                    break;
                default:
                    while (trash.Count > 0)
                        trash.TryDeleteOldest();
                    break;
            }
        }
    }

    public void SetLeaving(bool isLeaving) => IsLeaving = _disks!.IsLeaving = isLeaving;

    /// <summary>The next step of a scrub or purge; null if none is due. Finish each before asking again.</summary>
    public HolderStep? NextBackgroundStep(Instant now)
    {
        _isPurging = _needsPurge;
        if (_needsPurge)
        {
            _needsPurge = false;
            return new HolderStep.DiskWork(() =>
            {
                _disks!.Purge();
                return HolderStep.Done;
            });
        }
        for (var left = Deals.Count; left > 0; left--)
        {
            _scrubbed = (_scrubbed + 1) % Deals.Count;
            if (Deals[_scrubbed].Core.Scrub.Next(now) is { } step)
                return step;
        }
        return null;
    }

    /// <summary>The writer's own trash goes first, so that storing and dropping cannot flush that of others.</summary>
    void EvictTrash(HeldDeal writer, int length)
    {
        for (var i = 0; i < HolderCore.EvictionsMax && TrashBytes > 0 && LacksRoom(length); i++)
        {
            var deal = writer.Core.Trash.Count > 0 ? writer : Deals.MaxBy(static one => one.Core.Trash.Bytes)!;
            if (deal.Core.Trash.TryDeleteOldest())
                continue;
            // The space of a whole deal is freed in the background, so one is enough until then.
            if (!_needsPurge && !_isPurging && Deals.Where(one => one != writer && one.Core.Trash.HasDeal)
                .MinBy(static one => one.Core.Log.Standing.NoticeAt) is { } ended)
                Remove(ended.Core.Account!.Value);
            return;
        }
    }

    bool LacksRoom(int length) => _disks!.FreeBytes < length + Deals.Sum(static deal => deal.Core.WritingBytes)
        || Deals.Sum(static deal => deal.DiskBytes + deal.TrashBytes) + length > Options.SizeBytes;

    HolderFault Refuse(Bytes32 from, HolderCredential credential)
    {
        if (credential.Member != from || credential.Holder != Options.Key || !credential.IsSigned(Options.Signatures))
            return HolderFault.Unauthorized;
        if (_unreadable.ContainsKey(credential.Account))
            return HolderFault.DiskError;
        Lookups.AddStranger(credential.Account, from);
        return HolderFault.Unauthorized;
    }

    /// <summary>The least of the deal's limit, the free space and the free bond. A limit reserves nothing, since an
    /// account pays only for what it stores.</summary>
    long QuotaOf(HeldDeal deal)
    {
        var (space, bond) = ((Options.SizeBytes ?? long.MaxValue) - deal.Core.RetainedBytes, BondBytes);
        foreach (var other in Deals.Where(other => other != deal))
            (space, bond) = (space - other.DiskBytes, bond - (long)_terms!.Billed((ulong)other.DiskBytes));
        var standing = deal.Core.Log.Standing;
        var isRefused = IsLeaving || deal.IsUnknown || deal.Core.Trash.HasDeal || standing.Notice != DealNotice.None;
        return isRefused || bond < (long)_terms!.DealBytesMin ? 0
            : Math.Min((long)standing.LimitBytes, Math.Min(space, bond));
    }
}
