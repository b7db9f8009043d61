using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Rollback;
using QuilActors.Actors.Shards;
using QuilActors.Actors.Topics;
using QuilActors.Protocols.BlossomSub;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Keys;
using QuilActors.Protocols.Rollback;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Plugins;

namespace QuilActors.Actors.Chain;

/// <summary>filter-&lt;id&gt;/members: drives this node to the membership state that its operator set, sponsors
/// applicants, votes on the level, pools membership requests, and sends the member list and the shard layout to the
/// shards. Journal: <see cref="DesiredMembershipChanged"/>.</summary>
sealed class MembersActor : EventSourcedActor, IWithTimers, IInspectable, IHasPools
{
    /// <summary>The interval, in frames, at which this node repeats a request until it is granted.</summary>
    const ulong RepeatFrames = 8;

    /// <summary>The interval, in frames, at which the member list is resent to the shards, which may have
    /// restarted.</summary>
    const ulong TellFrames = 64;

    /// <summary>The size of the request pool. Further requests are ignored, and their senders repeat them.</summary>
    const int RequestsMax = 2 * ConsensusLimits.MembersMax;

    /// <summary>The limit on requests from unknown nodes without the network's key, against Sybil attacks.</summary>
    const int StrangersMax = 64;

    /// <summary>How long, in slots, a frame counts as recent.</summary>
    const int RecentSlots = 32;

    readonly ChainSettings _settings;
    readonly MemberRules _rules;
    readonly string _topic;
    readonly SortedDictionary<(Bytes32 Address, MemberRequestKind Wish), MemberOp> _known = [];
    readonly HashSet<Bytes32> _admitted = [], _expelled = [];
    DesiredMembership _aim;
    FrameNode? _head;
    MemberState? _state;
    SetMembers? _told;
    (SetMembers Members, int Level)? _announced;
    ulong _asked;
    MembershipBarrier? _barrier;
    (DesiredMembership Aim, MemberState? State, ulong Changed)? _barrierFor;

    /// <summary>The rollback episode in which the aim was set. The aim of an earlier one may be outdated.</summary>
    ulong _aimEpisode;

    /// <summary>The level that the operator has asked for since this actor started.</summary>
    int _wantedLevel;

    public MembersActor(ChainSettings settings, MemberRules rules)
    {
        (_settings, _rules) = (settings, rules);
        _topic = TopicNames.Members(settings.Genesis);
        _aim = settings.Genesis.MemberKeys.Contains(settings.Identity.PublicKey) ? DesiredMembership.Member
            : DesiredMembership.Out;
        Recover<DesiredMembershipChanged>(changed => (_aim, _aimEpisode) = changed);
        Command<ReelReady>(ready =>
        {
            _settings.Topics.Tell(new JoinTopic(_topic, Self));
            OnHead(ready.Head);
        });
        Command<FollowHead>(head => OnHead(head.Change.To));
        Command<SetDesiredMembership>(OnAim);
        Command<AdmitMember>(admit =>
        {
            _admitted.Add(admit.PublicKey);
            _asked = 0;
            Sender.Tell(Standing());
        });
        Command<ExpelMember>(expel =>
        {
            _expelled.Add(expel.PublicKey);
            Sender.Tell(Standing());
        });
        Command<VoteForLevel>(vote =>
        {
            _wantedLevel = vote.Level;
            if (_head is { } head)
                Vote(head, vote.Level, head.Number);
            Sender.Tell(Standing());
        });
        Command<GetMembers>(_ => Sender.Tell(Standing()));
        Command<ReplicationProgress>(progress => _barrier?.On(progress));
        Command<MembershipBarrier.TableChecked>(result => _barrier?.On(result));
        Command<Candidate>(candidate => Sender.Tell(new Validated(candidate.Ticket, Validate(candidate.Data.Span))));
        Command<Published>(_ => { });
        Command<PublishFailed>(_ => { });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public void Measure(PoolGauge gauge) => gauge(
        "wishes of members", _known.Count, RequestsMax + Enum.GetValues<MemberRequestKind>().Length);

    public override string PersistenceId => $"members/{_settings.Genesis.ShortFilter}";

    Bytes32 Own => _settings.Identity.Address;

    static StateVerdict Rollback => RollbackStatus.Of(Context.System).Verdict;

    bool IsMarketOpen => _head is { State.Market.IsOpen: true };

    KeyHistory KeyHistory => _settings.Keys.Current.History;

    bool NeedsOperator => _aim == DesiredMembership.Member && _state is null or MemberState.Left
        && (_settings.Keys.View.IsExcluded || !(KeyHistory.IsEmpty || KeyHistory.Admits(_settings.Identity.PublicKey)));

    bool HasData => _barrier?.Obstacle is null;

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["aim"] = $"{_aim}",
        ["state"] = $"{_state}",
        ["wishes"] = $"{_known.Count}",
    };

    void OnAim(SetDesiredMembership set)
    {
        if (set.Aim == _aim && _aimEpisode == Rollback.Episode)
        {
            Sender.Tell(Standing());
            return;
        }
        Persist(new DesiredMembershipChanged(set.Aim, Rollback.Episode), changed =>
        {
            Apply(changed);
            Sender.Tell(Standing());
        });
    }

    void Apply(DesiredMembershipChanged changed)
    {
        (_aim, _aimEpisode) = changed;
        RenewBarrier();
    }

    void RenewBarrier()
    {
        if (_head is not { State: var state } || _barrierFor == (_aim, _state, state.PendingChanges.Changed))
            return;
        (_barrierFor, _asked) = ((_aim, _state, state.PendingChanges.Changed), 0);
        var step = MembershipStep.Of(_settings.Identity.PublicKey, _aim, _state,
            [.. state.Ring.Active(Bytes32.Zero).Select(static member => member.Member.PublicKey)],
            hasJoined: state.PendingChanges.Changed > 0
                && state.Ring.Find(Bytes32.Zero, Own)?.Since == state.PendingChanges.Changed);
        _barrier = step is null ? null : new MembershipBarrier(_settings, step);
    }

    void OnHead(FrameNode head)
    {
        _head = head;
        foreach (var old in _known.Where(pair => pair.Value.Frame + (4 * RepeatFrames) < head.Number).ToArray())
            _known.Remove(old.Key);
        _state = StateOf(Own);
        RenewBarrier();
        TellShards(head);
        if (head.State.Level > LevelStatus.Of(Context.System).Chain)
            Context.System.EventStream.Publish(new LevelReached(head.State.Level));
        if (IsRecent(head))
        {
            if (ShardPlan.Of(_settings.Genesis, head.State) is { } plan)
                Shards.Tell(plan);
            if (Rollback.Check == StateCheck.Confirmed)
                Reconcile(head);
        }
        Context.Parent.Tell(new MemberRequestsKnown([.. _known.Values]));
    }

    void Reconcile(FrameNode head)
    {
        if (_aimEpisode != Rollback.Episode && _state is { } state)
        {
            Persist(new DesiredMembershipChanged(MembershipReconciler.AimOf(state, _aim), Rollback.Episode), Apply);
            return;
        }
        _barrier?.Poll(Context);
        if (head.Number >= _asked + RepeatFrames)
            Ask(head);
        // On an open market each operator decides, so a vote is repeated until the others have followed.
        if (IsMarketOpen && _wantedLevel > head.State.Level)
            Vote(head, _wantedLevel, head.Number);
        if (!IsMarketOpen && LevelVotes.Supporting(head, _known.Values) is var (level, frame))
            Vote(head, level, frame);
    }

    void Vote(FrameNode head, int level, ulong frame)
    {
        var isRepeated = _known.TryGetValue((Own, MemberRequestKind.Level), out var last)
            && frame < last.Frame + RepeatFrames;
        if (!isRepeated && level <= _settings.SupportedLevel())
            Request(head, MemberRequestKind.Level, ChainLevel.Encode(level), frame);
    }

    void Ask(FrameNode head)
    {
        var wish = HasData ? MembershipReconciler.Next(_aim, _state, hasData: true) : null;
        // The chain records one choice for each member, so applicants wait until the excluded members are gone.
        if (wish is null && _state == MemberState.Active && NextToExpel(head) is { } excluded)
        {
            _asked = head.Number;
            Request(head, MemberRequestKind.Revoke, excluded, head.Number);
            return;
        }
        var subject = wish is null && _state == MemberState.Active ? Applicant(head) : null;
        if (wish is null && subject is null)
            return;
        _asked = head.Number;
        if (wish == MemberRequestKind.Join)
        {
            subject = Invitation.Of(
                _settings.ClusterKey.Span, _settings.Genesis.Filter, _settings.Identity.PublicKey);
        }
        Request(head, wish ?? MemberRequestKind.Admit, subject ?? default, head.Number);
    }

    void Request(FrameNode head, MemberRequestKind wish, Bytes32 subject, ulong frame)
    {
        var op = new MemberOp(_settings.Genesis.Filter, subject, wish, frame, _settings.Identity.PublicKey, default)
            .Signed(_settings.Identity.Seed, _settings.Signatures);
        // Publish only what a frame can include, except Join: an applicant has no other way to reach its sponsors.
        if (wish != MemberRequestKind.Join && !_rules.IsValid(op, head))
            return;
        _known[(Own, op.Wish)] = op;
        _settings.Topics.Tell(new Publish(_topic, Canonical.ToArray(op)));
    }

    /// <summary>All members choose the same one. On an open market each operator decides.</summary>
    Bytes32? NextToExpel(FrameNode head) => head.State.Ring.All.Select(static one => one.Member.PublicKey)
        .Where(key => KeyHistory.Excludes(key) && (!IsMarketOpen || _expelled.Contains(key))
            && RevocationVotes.IsRemovable(head.State.Ring, key)).Cast<Bytes32?>().FirstOrDefault();

    /// <summary>The key of the next applicant to sponsor. All members choose the same one, so that it reaches a
    /// quorum.</summary>
    Bytes32? Applicant(FrameNode head) => Admissions.Next(Own, _known.Values
        .Where(op => op.Wish == MemberRequestKind.Join && op.Address != Own && MayJoin(op, StateOf(op.Address)))
        .Select(op => (op.PublicKey, IsInvited(op) && StateOf(op.Address) != MemberState.Kicked)), head);

    /// <summary>A kicked member can be readmitted only by an operator.</summary>
    bool MayJoin(MemberOp op, MemberState? state) => !KeyHistory.Excludes(op.PublicKey)
        && (_admitted.Contains(op.PublicKey) || (state is null or MemberState.Left && IsInvited(op)));

    /// <summary>An open market ignores invitations, with which one member could create any number of voters. After a
    /// revocation or rotation a thief may have the cluster key, so only the key history invites.</summary>
    bool IsInvited(MemberOp op) => !IsMarketOpen && (KeyHistory.IsEmpty
        ? Invitation.IsOf(op.Subject, _settings.ClusterKey.Span, _settings.Genesis.Filter, op.PublicKey)
        : KeyHistory.Admits(op.PublicKey));

    bool IsStranger(MemberOp op) => StateOf(op.Address) is null && !_admitted.Contains(op.PublicKey) && !IsInvited(op);

    Verdict Validate(ReadOnlySpan<byte> bytes)
    {
        if (!Canonical.TryRead<MemberOp>(bytes, out var op) || !Enum.IsDefined(op.Wish))
            return Verdict.Reject;
        // The sender's head may differ from this node's by a few frames.
        if (_head is not { } head || op.Frame > head.Number + RepeatFrames
            || op.Frame + (4 * RepeatFrames) < head.Number
            || (_known.TryGetValue((op.Address, op.Wish), out var known) && known.Frame >= op.Frame)
            || (known is null && _known.Count >= RequestsMax))
            return Verdict.Ignore;
        // Only an applicant may be heard without the newest key, so that an operator can see and admit it.
        if (KeyHistory.Revoked.Contains(op.PublicKey)
            || (KeyHistory.Excludes(op.PublicKey) && RevocationVotes.IsRemovable(head.State.Ring, op.PublicKey)))
            return Verdict.Ignore;
        if (!_rules.IsSigned(op))
            return Verdict.Reject;
        if (known is null && IsStranger(op) && _known.Values.Count(IsStranger) >= StrangersMax)
            return Verdict.Ignore;
        _known[(op.Address, op.Wish)] = op;
        return Verdict.Accept;
    }

    /// <summary>Sends the shards their replicas (the active members) and guests (joining, leaving or absent
    /// members).</summary>
    void TellShards(FrameNode head)
    {
        var members = head.State.Ring.All;
        IReadOnlyList<Bytes32> Keys(Func<MemberState, bool> isOne)
            => [.. members.Where(member => isOne(member.Member.State)).Select(member => member.Member.PublicKey)];
        var now = new SetMembers(Keys(state => state == MemberState.Active),
            Keys(state => state is not (MemberState.Active or MemberState.Left or MemberState.Kicked)),
            Keys(state => state is MemberState.Left or MemberState.Kicked));
        if (_announced is not var (announced, level) || !now.IsLike(announced) || level != head.State.Level)
        {
            _announced = (now, head.State.Level);
            Context.System.EventStream.Publish(new MembersChanged(Standing()));
        }
        var isNew = _told is null ? now.Guests.Count + now.Former.Count > 0
            || !now.PublicKeys.Order().SequenceEqual(_settings.Genesis.MemberKeys.Order())
            : !now.IsLike(_told);
        if (!isNew && (_told is null || head.Number % TellFrames != 0))
            return;
        _told = now;
        Shards.Tell(now);
    }

    MembershipStatus Standing()
    {
        var head = _head;
        var order = head is null ? [] : head.State.Ring.LeaderOrder(head.Selector).Select(one => one.Address).ToList();
        return new MembershipStatus(_aim, _state, head?.Number ?? 0, head is null ? []
            : [.. head.State.Ring.All.Select(member => new MemberFact(
                member.Member, member.Since, member.Silence, order.IndexOf(member.Address)))],
            [.. _known.Values.Where(op => op.Wish == MemberRequestKind.Join && StateOf(op.Address)
                is null or MemberState.Left or MemberState.Kicked).Select(op => op.PublicKey)],
            MembershipReconciler.NeedsData(_aim, _state) && !HasData)
        {
            Filter = _settings.Genesis.Filter,
            IsVoter = head is not null && MemberRules.IsVoter(Own, head.State),
            Changed = head?.State.PendingChanges.Changed ?? 0,
            Final = head?.State.Final ?? 0,
            IsMarketOpen = IsMarketOpen,
            IsRecent = head is not null && IsRecent(head),
            Level = head?.State.Level ?? 0,
            TargetLevel = head is null ? 0 : LevelVotes.Target(head.State),
            Validators = head?.State.Validators ?? ValidatorState.None,
            WaitsFor = NeedsOperator ? "invitations are suspended; waiting until a member runs "
                + $"`quil shard admit {_settings.Identity.PublicKey}`" : _barrier?.Obstacle,
            KeyHistory = KeyHistory,
        };
    }

    MemberState? StateOf(Bytes32 address) => _head?.State.Ring.Find(Bytes32.Zero, address)?.Member.State;

    ActorSelection Shards => Context.System.ActorSelection(_settings.ShardsPath);

    bool IsRecent(FrameNode node) => Clock.Now(Context.System) - node.Header.Timestamp
        <= RecentSlots * TimeSpan.FromMilliseconds(_settings.Genesis.Profile.SlotMilliseconds);
}

/// <summary>Membership event: this node's desired state changed.</summary>
/// <param name="Episode">The rollback episode; not written if it is 0.</param>
sealed record DesiredMembershipChanged(DesiredMembership Aim, ulong Episode) : ICanonical<DesiredMembershipChanged>
{
    public void Write(CanonicalWriter writer)
    {
        writer.U8((byte)Aim);
        if (Episode != 0)
            writer.U64(Episode);
    }

    public static DesiredMembershipChanged Read(ref CanonicalReader reader)
        => new((DesiredMembership)reader.U8(), reader.Remaining > 0 ? reader.U64() : 0);
}
