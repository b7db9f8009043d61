using Akka.Actor;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Shards;

/// <summary>The actor of a shard has stopped.</summary>
sealed record ShardStopped(uint Shard);

/// <summary>The shards of one generation at this node: where each runs, and what it holds. Part of the region's actor.
/// </summary>
sealed class ShardGeneration : IDisposable
{
    public const int FailuresMax = 3;

    const int RecentTipsMax = 16;

    public static readonly TimeSpan FailureWindow = TimeSpan.FromMinutes(1);

    public static readonly TimeSpan RestartAfter = TimeSpan.FromSeconds(1);

    readonly IActorContext _context;
    readonly ShardHost[] _hosts;
    readonly LogTips?[] _held;
    readonly Queue<LogTips>[] _recent;
    readonly Dictionary<(uint Shard, Bytes32 Peer), PeerVersions> _heard = [];
    readonly bool[] _wasUp;
    readonly HashSet<uint> _moving = [];
    readonly List<(uint Shard, Instant At)> _stops = [];

    public ShardGeneration(IActorContext context, ShardSettings settings, ShardPlacement placement, IActorRef blobs)
    {
        (_context, Placement) = (context, placement);
        (_held, _wasUp) = (new LogTips?[placement.ShardCount], new bool[placement.ShardCount]);
        _recent = [.. placement.Numbers.Select(static _ => new Queue<LogTips>())];
        _hosts = [.. placement.Numbers.Select(shard => new ShardHost(
            context, settings.Leases, new ShardId((int)shard), $"{shard}", lease => lease is FarLease far
                ? ShardProxy.Props(settings, far, blobs)
                : ShardActor.Props(settings, shard, lease, blobs)))];
        (Entries, Subscribers) = (new CommittedEntries(this), new AtomSubscribers(this));
        foreach (var host in _hosts)
            host.Start();
    }

    public ShardPlacement Placement { get; }

    public CommittedEntries Entries { get; }

    public AtomSubscribers Subscribers { get; }

    /// <summary>Shards that have read their journals.</summary>
    public int Recovered => _held.Count(static versions => versions is not null);

    /// <summary>Null until all shards have read their journals.</summary>
    public IReadOnlyList<LogTips>? Tips => Recovered < _held.Length ? null : [.. _held.OfType<LogTips>()];

    public IEnumerable<uint> StoppedLately => _stops.Select(static stop => stop.Shard);

    public bool AreUp => Placement.Numbers.All(IsUp);

    public ShardHost this[uint shard] => _hosts[Placement.IndexOf(shard)];

    public void Dispose()
    {
        foreach (var host in _hosts)
            host.Dispose();
    }

    public void Tell(object message)
    {
        foreach (var host in _hosts)
            host.Tell(message);
    }

    /// <summary>Null while it does not run, or reads its journal.</summary>
    public VersionVector? HeldBy(uint shard) => _held[Placement.IndexOf(shard)]?.Versions;

    public void OnHeld(uint shard, LogTips? tips)
    {
        _held[Placement.IndexOf(shard)] = tips;
        var recent = _recent[Placement.IndexOf(shard)];
        if (recent.Count == RecentTipsMax)
            recent.Dequeue();
        if (tips is null) recent.Clear();
        else recent.Enqueue(tips);
    }

    /// <summary>A log of the shard ended with this batch a moment ago, so a read need not ask the shard about it.
    /// </summary>
    public bool HeldLately(uint shard, LogEnd end)
        => _held[Placement.IndexOf(shard)]?.Ends.Contains(end) == true
            || _recent[Placement.IndexOf(shard)].Any(tips => tips.Ends.Contains(end));

    /// <returns>False if the peer has reported the same before, and the shard holds all of it.</returns>
    public bool TakeNews(uint shard, PeerVersions told)
    {
        var before = _heard.GetValueOrDefault((shard, told.Peer));
        _heard[(shard, told.Peer)] = told;
        return before?.View != told.View || !before.Tips.Ends.SequenceEqual(told.Tips.Ends)
            || !told.Tips.Ends.All(end => HeldLately(shard, end));
    }

    public bool IsThere(uint shard) => !_context.Child($"{shard}").IsNobody();

    /// <summary>Checks the child too, because a stopped actor disappears before its termination message
    /// arrives.</summary>
    public bool IsUp(uint shard)
    {
        if (!IsThere(shard))
            OnHeld(shard, null);
        return HeldBy(shard) is not null && !_moving.Contains(shard);
    }

    public void OnLease(LeaseNotice notice)
    {
        var shard = (uint)notice.Shard.Number;
        // New requests wait for the shard's next machine; those in flight finish on the current one.
        if (notice is LeaseMoves && IsThere(shard) && _moving.Add(shard))
            this[shard].Tell(new LeaveShard());
        if (this[shard].On(notice) is { } started)
            _context.WatchWith(started, new ShardStopped(shard));
    }

    /// <summary>A restarted shard knows only its journal, so members, subscriptions and watches are sent
    /// again.</summary>
    public void OnRecovered(ShardRecovered message, SetMembers members)
    {
        OnHeld(message.Shard, message.Tips);
        _heard.Clear();
        if (_wasUp[Placement.IndexOf(message.Shard)])
        {
            this[message.Shard].Tell(members);
            Subscribers.OnRestarted(message.Shard);
            Tell(new WatchAgain(message.Shard));
            Entries.AreTold = false;
        }
        _wasUp[Placement.IndexOf(message.Shard)] = true;
    }

    /// <summary>The restart policy. A shard stops itself when a journal write fails, and stays stopped after the third
    /// time in a minute. Losing the lease does not count as a failure; the shard waits for the next lease.</summary>
    /// <param name="isFilled">The shard is a resharding target, so it is always restarted.</param>
    /// <returns>The restart delay; null if no restart is to be scheduled.</returns>
    public TimeSpan? OnStopped(uint shard, Instant now, bool isFilled)
    {
        OnHeld(shard, null);
        // Messages that it received during recovery are lost too.
        _wasUp[Placement.IndexOf(shard)] = true;
        Subscribers.OnStopped(shard);
        _stops.RemoveAll(stop => now - stop.At > FailureWindow);
        var isMoved = _moving.Remove(shard);
        if (this[shard].Ended() && !isMoved)
            _stops.Add((shard, now));
        if (isMoved)
            this[shard].Start();
        else if (_stops.Count(stop => stop.Shard == shard) < FailuresMax)
            return RestartAfter;
        else if (isFilled)
            return FailureWindow;
        else
            ShardLog.Stopped(_context, shard);
        return null;
    }

    /// <summary>Stops all shards permanently. Each lease is released when its actor has stopped.</summary>
    /// <returns>The hosts whose actors are still stopping.</returns>
    public List<(uint Shard, ShardHost Host)> Retire()
    {
        var running = new List<(uint, ShardHost)>();
        foreach (var shard in Placement.Numbers)
        {
            if (IsThere(shard))
            {
                _context.Stop(this[shard].Actor);
                running.Add((shard, this[shard]));
            }
            else
                this[shard].Dispose();
        }
        return running;
    }
}
