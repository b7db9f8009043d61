using System.Security.Cryptography;
using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Net;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Chain;

/// <summary>sync/start: snapshot sync, for a new node and when no peer still has the next frames. It polls the
/// members until a majority offers the same snapshot, then downloads it.</summary>
sealed class SnapshotSyncActor : ReceiveActor, IWithTimers, IInspectable
{
    /// <summary>Beyond any snapshot's end, so the answer has only its digest and size. Seats are too many for each to
    /// send a part.</summary>
    const int ProbeOffset = int.MaxValue;

    static readonly TimeSpan AskPeriod = TimeSpan.FromSeconds(10);
    static readonly TimeSpan RequestDeadline = TimeSpan.FromSeconds(8);

    readonly ChainSettings _settings;
    readonly Dictionary<PeerId, StartPart> _parts = [];
    readonly Dictionary<PeerId, int> _failedDownloads = [];
    SeekStart _seek = new(null);
    IReadOnlyList<PeerId> _others = [];
    StartPoll _poll = new([]);
    Fetch? _fetch;

    public SnapshotSyncActor(ChainSettings settings, IActorRef coordinator)
    {
        _settings = settings;
        Receive<SeekStart>(Seek);
        Receive<AskAll>(_ =>
        {
            if (_fetch?.HasAdvanced() == true)
                return;
            if (_fetch is { From: var source })
                _failedDownloads[source] = _failedDownloads.GetValueOrDefault(source) + 1;
            _fetch = null;
            foreach (var member in _others.Distinct())
                Ask(member, AsksSeats ? ProbeOffset : 0);
        });
        Receive<ResponseReceived>(response =>
        {
            if (_seek.Members is not null && PeerProtocols.Sync.Read(response) is StartPart part
                && Take(response.From, part) is { } start)
                coordinator.Tell(new InstallChainStart(start));
        });
        Receive<RequestFailed>(failed =>
        {
            _poll.OnGone(failed.To);
            ReportProgress();
        });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["looking"] = _seek.Members is null ? "no" : "yes",
        ["members alike"] = $"{_poll.Alike}",
    };

    bool AsksSeats => _poll.Seats > 0;

    void Seek(SeekStart seek)
    {
        (_seek, var members) = (seek, seek.Members);
        var keys = seek.Seats ?? seek.Trusted
            ?? (members?.Active(Bytes32.Zero) ?? []).Select(static one => one.Member.PublicKey);
        _others = [.. keys.Where(key => key != _settings.Identity.PublicKey)
            .Select(static key => PeerId.FromEd25519(key.ToArray()))];
        _poll = new StartPoll(_others) { Seats = seek.Seats?.Count ?? 0 };
        _parts.Clear();
        // A change of the seats does not interrupt a download.
        if (AsksSeats && Timers.IsTimerActive(nameof(AskAll)))
            return;
        _failedDownloads.Clear();
        _fetch = null;
        if (members is null)
            Timers.Cancel(nameof(AskAll));
        else
            Timers.StartPeriodicTimer(nameof(AskAll), AskAll.Instance, TimeSpan.Zero, AskPeriod);
    }

    void Ask(PeerId member, int offset) => _settings.Net.Tell(
        PeerProtocols.Sync.Request(member, new GetStart(_settings.Genesis.Filter, (uint)offset), RequestDeadline));

    /// <returns>The agreed snapshot, once it is complete and verified.</returns>
    ChainStart? Take(PeerId from, StartPart part)
    {
        if (part.Offset != (AsksSeats ? ProbeOffset : 0))
            return _fetch?.From == from ? AppendPart(_fetch, part) : null;
        _parts[from] = AsksSeats ? part with { Bytes = default } : part;
        _poll.On(from, part.Number, part.Digest);
        ReportProgress();
        if (_fetch is not null || _poll.Agreed is not { } agreed)
            return null;
        // The poll does not cover the size. The median keeps a single member from prolonging the download.
        uint[] sizes = [.. _others.Where(agreed.Givers.Contains).Select(giver => _parts[giver].BytesTotal).Order()];
        var size = sizes[(sizes.Length - 1) / 2];
        // A member can announce the right digest and send other bytes, so the next download tries another.
        var source = agreed.Givers.Where(giver => _parts[giver].BytesTotal == size)
            .MinBy(giver => _failedDownloads.GetValueOrDefault(giver))!;
        _fetch = new Fetch(source, agreed.Digest, size);
        if (!AsksSeats)
            return AppendPart(_fetch, _parts[source]);
        Ask(source, 0);
        return null;
    }

    ChainStart? AppendPart(Fetch fetch, StartPart part)
    {
        if (part.Digest != fetch.Digest || part.Offset != fetch.Bytes.Length || part.Bytes.IsEmpty)
            return null;
        fetch.Bytes.Write(part.Bytes.Span);
        if (fetch.Bytes.Length < fetch.BytesTotal)
        {
            Ask(fetch.From, (int)fetch.Bytes.Length);
            return null;
        }
        var bytes = fetch.Bytes.ToArray();
        return new Bytes32(SHA256.HashData(bytes)) == fetch.Digest
            && Canonical.TryRead<ChainStart>(bytes, out var start) && Accepts(start) ? start : null;
    }

    bool Accepts(ChainStart start)
    {
        var (state, isPrivate) = (start.Root.State, _seek.Trusted is not null);
        if (isPrivate && state.Market.IsOpen)
        {
            Context.Parent.Tell(new MarketSeen());
            return false;
        }
        return state.Final >= _seek.FinalMin && start.IsSound(
            _settings.Genesis, AsksSeats || isPrivate ? state.Ring : _seek.Members!, _settings.Signatures);
    }

    void ReportProgress() => Context.Parent.Tell(new StartSought(_poll.Alike, _poll.Needed));

    /// <summary>To the parent: the network has opened a market, whose stricter poll must confirm a snapshot.</summary>
    internal sealed record MarketSeen;

    /// <summary>A download in progress from one of the members that agree.</summary>
    sealed record Fetch(PeerId From, Bytes32 Digest, uint BytesTotal)
    {
        long _checkedBytes;

        public MemoryStream Bytes { get; } = new();

        /// <summary>Whether a full part has arrived since the last call. A large state takes many periods.</summary>
        public bool HasAdvanced()
        {
            var added = Bytes.Length - _checkedBytes;
            _checkedBytes = Bytes.Length;
            return added >= FrameLimits.SyncBytesMax;
        }
    }

    sealed record AskAll
    {
        public static AskAll Instance { get; } = new();
    }
}
