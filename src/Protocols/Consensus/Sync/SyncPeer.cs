using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>The sync state of one peer: its head, retained history and backoff.</summary>
sealed class SyncPeer
{
    /// <summary>After more failures in a row, this node does not wait to reach the peer's head.</summary>
    const int FailuresMax = 3;

    /// <summary>It begins short, since the connection may recover.</summary>
    static readonly ExponentialBackoff TimeoutBackoff = new(TimeSpan.FromSeconds(2), TimeSpan.FromSeconds(16));

    static readonly TimeSpan SlowBackoff = TimeSpan.FromSeconds(20);

    /// <summary>The backoff for a peer that sent invalid data.</summary>
    static readonly TimeSpan FaultBackoff = TimeSpan.FromSeconds(60);

    int _failures;
    Instant _backoffUntil;

    /// <summary>Its branch was validated and lost the fork choice.</summary>
    bool _isOnLosingFork;

    /// <summary>Its last status; null before the first, and for a peer of another network.</summary>
    public SyncStatus? Status { get; private set; }

    /// <summary>The peer belongs to another network.</summary>
    public bool IsForeign { get; private set; }

    /// <summary>It is an active member, as far as this node knows.</summary>
    public bool IsMember { get; set; }

    /// <summary>Number of its head, or 0 if it is ignored. A peer that announces frames and never delivers them must
    /// not keep this node from leading.</summary>
    public ulong HeadToReach => _failures > FailuresMax || _isOnLosingFork ? 0 : Status?.HeadNumber ?? 0;

    /// <summary>When it first reported its current head.</summary>
    public Instant HeadSince { get; private set; }

    public void On(SyncStatus status, Bytes32 filter, Bytes32 genesis, Instant now)
    {
        if (status.HeadSelector != Status?.HeadSelector)
            HeadSince = now;
        IsForeign = status.Filter != filter || (status.FinalNumber == 0 && status.FinalSelector != genesis);
        Status = IsForeign ? null : status;
    }

    /// <summary>The oldest frame after frame 0 that it keeps, if it has reported pruning.</summary>
    public ulong FramesFrom { get; private set; }

    /// <summary>The oldest pulse that it keeps, if it has reported pruning.</summary>
    public ulong PulsesFrom { get; private set; }

    /// <summary>This node has not reached its head since it connected. Gossip does not repeat earlier frames.</summary>
    public bool IsNew { get; set; } = true;

    /// <summary>It sent a frame with an unknown parent. Its status may be older than that parent, so this outlasts the
    /// run that the frame starts.</summary>
    public bool SentOrphan { get; set; }

    public bool IsUsable(Instant now) => Status is not null && _backoffUntil <= now;

    /// <summary>The peer reported that it has pruned older frames or pulses.</summary>
    public void OnNotKept(NotKept left)
    {
        if (left.IsOfPulses) PulsesFrom = left.From;
        else FramesFrom = left.From;
    }

    /// <summary>A run with this peer completed.</summary>
    public void OnDone() => (_failures, _isOnLosingFork, IsOnUnverifiableFork, IsNew) = (0, false, false, false);

    /// <summary>The peer is on a deep fork that lost the fork choice.</summary>
    public void OnLosingFork() => (_failures, _isOnLosingFork, IsOnUnverifiableFork) = (0, true, false);

    /// <summary>Its branch diverged so long ago that it can no longer be validated.</summary>
    public bool IsOnUnverifiableFork { get; set; }

    /// <summary>The peer is slow, so others are preferred for a while.</summary>
    public void MarkSlow(Instant now) => (_backoffUntil, _failures) = (now + SlowBackoff, 0);

    /// <summary>A hedged request won. Wait out this peer's reply, so that it is not matched to another
    /// request.</summary>
    public void OnOvertaken(Instant asked) => _backoffUntil = asked + ChainSync.RequestDeadline;

    /// <summary>Backs off from the peer.</summary>
    /// <param name="isFault">It sent invalid data.</param>
    public void BackOff(Instant now, bool isFault)
    {
        _backoffUntil = now + (isFault ? FaultBackoff : TimeoutBackoff.At(_failures));
        _failures++;
    }
}
