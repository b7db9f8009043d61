using System.Globalization;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Actors.Net;
using QuilActors.Actors.Ports;
using QuilActors.Actors.Topics;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Admin;

/// <summary>Converts actor replies to admin API records.</summary>
sealed class AdminViews(AdminSettings settings)
{
    public MeshViews Mesh { get; } = new(settings);

    public ConsensusViews Consensus => new(this);

    internal ChainId Chain => settings.Chain;

    internal string ChainAddressOf(Bytes32 address) => CoinAddress.Format(address, Chain);

    public string NameOf(Bytes32 address)
        => address == settings.Identity.Address
            ? settings.Identity.Name
            : settings.Names.GetValueOrDefault(address, "");

    public string NameOrAddress(Bytes32 address)
        => NameOf(address) is { Length: > 0 } name ? name : address.ToShortString();

    public static NodePhase PhaseOf(ChainPhase phase) => phase switch
    {
        ChainPhase.Starting => NodePhase.Starting,
        ChainPhase.Recovering => NodePhase.Recovering,
        ChainPhase.Syncing => NodePhase.Syncing,
        ChainPhase.Following => NodePhase.Following,
        ChainPhase.Leading => NodePhase.Leading,
        ChainPhase.Degraded => NodePhase.Degraded,
        _ => throw new System.Diagnostics.UnreachableException(phase.ToString()),
    };

    public HeadView? HeadOf(ChainStatus chain)
        => chain.Head is not { } head
            ? null
            : new HeadView(head.Number, chain.HeadSelector, head.Timestamp, head.Prover, NameOf(head.Prover));

    /// <param name="head">The newest head's number, which the finality state may briefly lag behind.</param>
    public FinalityView FinalityOf(FinalityState finality, ulong head) => new(
        finality.Final.Number, finality.Final.Selector, head - Math.Min(head, finality.Final.Number),
        ReasonOf(finality));

    /// <summary>A node that catches up has not seen the members' votes, and cannot judge them.</summary>
    internal FinalityView FinalityOf(FinalityState finality, ulong head, ChainPhase phase)
        => finality.IsLate && phase is ChainPhase.Recovering or ChainPhase.Syncing
            ? FinalityOf(finality, head) with { Reason = "this node is still catching up" }
            : FinalityOf(finality, head);

    string ReasonOf(FinalityState finality)
    {
        var (voters, needed, silent) = (finality.Voters, finality.Needed, finality.Silent);
        if (!finality.IsLate)
            return "";
        if (silent.Count == 0 || voters - silent.Count >= needed)
            return "the members voted for different branches, and vote again at the next checkpoint";
        return $"{voters - silent.Count} of {voters} members vote and {needed} are needed: waiting for "
            + string.Join(", ", silent.Select(NameOrAddress).Order(StringComparer.Ordinal));
    }

    /// <summary>Lists the members, followed by the applicants.</summary>
    public MembersView MembersOf(MembershipStatus standing) => new()
    {
        Aim = $"{standing.Aim}",
        State = standing.State is { } state ? $"{state}" : "None",
        Copies = standing.Copies,
        IsVoter = standing.IsVoter,
        WaitsFor = standing.WaitsFor,
        AreInvitationsSuspended = !standing.KeyHistory.IsEmpty,
        Filter = standing.Filter,
        Frame = standing.Head,
        Items = [.. standing.Members.OrderBy(one => one.Position < 0).ThenBy(one => one.Member.JoinFrame)
            .ThenByDescending(one => one.Member.Seniority).Select(one => MemberOf(one.Member.PublicKey) with
            {
                State = $"{one.Member.State}",
                IsRevoked = standing.KeyHistory.Excludes(one.Member.PublicKey),
                Since = one.Since,
                Seniority = one.Member.Seniority,
                Silence = one.Silence,
                Position = one.Position < 0 ? null : one.Position,
            }),
            .. standing.Applicants.Select(key => MemberOf(key) with { State = "Applicant" })],
    };

    MemberView MemberOf(Bytes32 publicKey)
    {
        var (address, peer) = (NodeIdentity.AddressOf(publicKey), PeerId.FromEd25519(publicKey.ToArray()));
        return new MemberView
        {
            Name = NameOf(address),
            PeerId = peer.ToString(),
            Address = address,
            ChainAddress = ChainAddressOf(address),
            PublicKey = publicKey,
        };
    }

    public VdfStatus VdfOf(ChainStatus chain) => new()
    {
        Profile = chain.Vdf.Profile,
        Difficulty = chain.Vdf.Difficulty,
        Path = settings.VdfPath,
        Position = chain.Vdf.Position,
        Total = chain.Vdf.Total,
        PerSecond = chain.Vdf.PerSecond,
        SecondsLeft = chain.Vdf is { Total: > 0, PerSecond: > 0 } vdf
            ? (vdf.Total - Math.Min(vdf.Position, vdf.Total)) / vdf.PerSecond
            : 0,
        Secure = chain.Vdf.Secure,
        NotResumable = chain.Vdf.NotResumable ?? "",
    };

    public FrameView FrameOf(ChainFrame frame) => new()
    {
        Number = frame.Header.Number,
        Filter = frame.Header.Filter,
        Selector = frame.Selector,
        ParentSelector = frame.Header.ParentSelector,
        MasterNumber = frame.Header.MasterNumber,
        Timestamp = frame.Header.Timestamp,
        Difficulty = frame.Header.Difficulty,
        Prover = frame.Header.Prover,
        ProverName = NameOf(frame.Header.Prover),
        Requests = frame.Requests,
        Proofs = frame.Proofs,
        EmissionUnits = frame.EmissionUnits,
        State = frame.IsFinal ? "final" : "head",
        SpacingMilliseconds = frame.SpacingMilliseconds,
        SizeBytes = frame.SizeBytes,
    };

    public PeerView PeerOf(PeerInfo peer)
    {
        var id = peer.Id.ToString();
        return new PeerView
        {
            Id = id,
            Name = settings.PeerNames.GetValueOrDefault(id, ""),
            Addresses = [.. peer.Addresses.Select(address => address.ToString())],
            Direction = peer.Direction == PeerDirection.Inbound ? "inbound" : "outbound",
            Source = peer.Source.ToString().ToLowerInvariant(),
            Protocols = peer.Protocols,
            Agent = peer.Agent,
            ConnectedSince = peer.ConnectedSince,
            RoundTripMilliseconds = peer.RoundTrip?.TotalMilliseconds,
            SilentSeconds = peer.Silence?.TotalSeconds,
        };
    }

    public static TopicView TopicOf(TopicState topic) => new()
    {
        Topic = topic.Topic,
        Mesh = [.. topic.Mesh.Select(peer => peer.ToString())],
        Subscribers = topic.Subscribers.Count,
        Delivered = (ulong)topic.Traffic.Delivered,
        Duplicates = (ulong)topic.Traffic.Duplicates,
        Rejected = (ulong)topic.Traffic.Rejected,
        Published = (ulong)topic.Traffic.Published,
    };

    /// <summary>This node's part of the ledger. Zeroes with the phase while it has none.</summary>
    public EarningsView EarningsOf(ChainEarnings ledger, NodePhase phase, UInt128 hourUnits)
    {
        var address = settings.Identity.Address;
        var own = ledger.Provers.FirstOrDefault(prover => prover.Prover == address);
        var (score, earned) = (own?.Score ?? 0, own?.NowUnits ?? 0);
        return new EarningsView
        {
            Address = address,
            Phase = phase,
            Pending = !ledger.IsRead,
            Frame = ledger.Frame,
            AccruedUnits = own?.AccruedUnits ?? 0,
            ConfirmedUnits = own?.ConfirmedUnits ?? 0,
            TotalUnits = (own?.AccruedUnits ?? 0) + (own?.ConfirmedUnits ?? 0),
            RevertedUnits = ledger.RevertedUnits,
            NowUnits = earned,
            HourUnits = hourUnits,
            Score = score,
            ScoreTotal = ledger.ScoreTotal,
            EmissionUnits = ledger.EmissionUnits,
            Terms = own is null ? [] : TermsOf(own),
            Formula = FormulaOf(score, ledger.ScoreTotal, ledger.EmissionUnits, earned),
            ProofsAccepted = own?.ProofsAccepted ?? 0,
            ProofsMissed = own?.ProofsMissed ?? 0,
        };
    }

    public static EarningEntryView EntryOf(FrameRewardEntry entry) => new()
    {
        Frame = entry.Frame,
        Selector = entry.Selector,
        Timestamp = Instant.FromUnixMilliseconds(entry.TimestampMs),
        State = entry.State,
        Units = entry.Units,
        Score = entry.Score,
        ScoreTotal = entry.ScoreTotal,
        EmissionUnits = entry.EmissionUnits,
        ProofsAccepted = (ulong)entry.ProofsAccepted,
        Reason = entry.Reason.Length > 0 ? entry.Reason : null,
    };

    public static ShardView ShardOf(ShardInfo shard) => ShardOf(shard, NodeVitals.None);

    internal static ShardView ShardOf(ShardInfo shard, NodeVitals vitals) => new()
    {
        Id = shard.ShardId,
        Address = shard.ShardAddress,
        Atoms = (ulong)shard.Atoms,
        Bytes = shard.Bytes,
        Leaves = shard.LeafCount,
        ChunkRoot = shard.ChunkRoot,
        ContentRoot = shard.ContentRoot,
        Members = shard.Holders,
        Unreachable = [.. shard.Holders.Intersect(vitals.Unreachable)],
        Coverage = vitals.ReplicasOf(shard) switch { >= 3 => "healthy", 2 => "warning", _ => "halt-risk" },
        CommittedFrame = shard.CommittedFrame,
        Epoch = shard.Epoch,
    };

    public static AtomView AtomOf(AtomInfo atom) => new()
    {
        Address = atom.Address.ToString(),
        Kind = atom.Kind,
        Class = atom.Type,
        ShardId = atom.ShardId,
        Visible = atom.Visible,
        MemberCount = atom.Members,
        Properties = [.. atom.Properties.OrderBy(pair => pair.Key, StringComparer.Ordinal)
            .Select(pair => new NamedValue(pair.Key, pair.Value))],
    };

    public static BucketView BucketOf(BucketInfo bucket) => new(bucket.Name, bucket.Created)
    {
        Versioning = bucket.Rules.Versioning == default ? null : $"{bucket.Rules.Versioning}",
        IsPublic = bucket.Rules.Policy?.IsPublic,
        Settings = Enum.GetValues<BucketSetting>().Where(setting => bucket.TextOf(setting) is not null).Select(NameOf)
            .ToArray() is [_, ..] set ? set : null,
    };

    public static string NameOf(BucketSetting setting)
        => System.Text.Json.JsonNamingPolicy.CamelCase.ConvertName($"{setting}");

    public static ObjectView ObjectOf(ObjectInfo info) => new()
    {
        Bucket = info.Bucket,
        Key = info.Key,
        Size = info.Size,
        Etag = info.ETag,
        ContentType = info.ContentType,
        Modified = info.Modified,
        FileAddress = info.FileAddress,
        Blocks = info.BlockCount,
        Metadata = info.Metadata.Where(static entry => !ObjectRules.IsNote(entry.Key)).ToDictionary(),
        Version = info.Version,
        IsLatest = info.Version is null ? null : info.IsLatest,
        IsDeleteMarker = info.Version is null ? null : info.IsMarker,
        LockMode = info.Retention?.Mode,
        RetainUntil = info.Retention?.Until,
        LegalHold = info.LegalHold is { } hold ? hold == Protocols.Files.Objects.ObjectLock.On : null,
        Expires = info.Expiry?.At,
        KmsKey = info.Metadata.GetValueOrDefault(Protocols.Files.Objects.ObjectKey.NamedNote)?.Split(' ')[0],
    };

    public ObjectStatView StatOf(ObjectStat stat) => new()
    {
        Object = ObjectOf(stat.Info),
        FileVertex = stat.FileVertex,
        FileShardId = stat.FileShardId,
        PartSizes = stat.Info.PartSizes,
        Blocks = [.. stat.Blocks.Select(block => new BlockView(
            block.Number, block.Address, block.Size, block.ShardId, block.Holders,
            [.. block.Holders.Select(NameOf)]) { Stripe = block.Stripe })],
    };

    static ScoreTermView[] TermsOf(ProverEarnings own)
    {
        var terms = new List<ScoreTermView>
        {
            new("storage", $"{MiB(own.StorageBytes)} MiB proved", own.StorageScore),
        };
        if (own.LeaderScore > 0)
            terms.Add(new("leader", "made this frame", own.LeaderScore));
        var rest = own.Score - own.StorageScore - own.LeaderScore;
        if (rest > 0)
            terms.Add(new("network", "median of the mesh scores that others reported", rest));
        return [.. terms];
    }

    static string FormulaOf(UInt128 score, UInt128 total, UInt128 emission, UInt128 earned)
        => total == 0
            ? "no work was scored in this frame: nothing is emitted"
            : $"score {Fixed(score)} of {Fixed(total)} x emission {Amounts.Quil(emission)} = {Amounts.Quil(earned)}";

    static string MiB(ulong bytes)
        => string.Create(CultureInfo.InvariantCulture, $"{bytes / 1048576}.{bytes % 1048576 * 100 / 1048576:00}");

    /// <summary>Q32.32 with two decimals, rounded down.</summary>
    static string Fixed(UInt128 value)
        => string.Create(CultureInfo.InvariantCulture,
            $"{value >> 32}.{(ulong)((value & uint.MaxValue) * 100 >> 32):00}");
}
