using System.Collections.Concurrent;
using Akka.Actor;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Net;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Shards;

/// <summary>To /user/shards: take the advisory lock on an atom. Answer: <see cref="AtomLocked"/>, or
/// <see cref="ShardFailed"/>: Busy when others had it all the time.</summary>
/// <remarks>Handled by <see cref="AtomLockActor.Try"/>.</remarks>
sealed record LockAtom(Bytes32 Atom) : IShardRequest<AtomLocked>;

/// <param name="WasContended">It was not granted at the first attempt.</param>
sealed record AtomLocked(Bytes32 Atom, ulong Ticket, bool WasContended = false);

/// <summary>To /user/shards: release the lock.</summary>
sealed record UnlockAtom(AtomLocked Held) : IShardRequest<AtomUnlocked>;

sealed record AtomUnlocked;

/// <summary>/user/shards/claims: this replica's <see cref="AtomLockTable"/>, and the client through which this node's
/// writers get and renew leases at a majority of the members. All ask the same member first, so that one of several
/// writers proceeds and the others retry until <see cref="Deadlines.Claim"/>. Slow members are asked last.</summary>
sealed class AtomLockActor : ReceiveActor, IInspectable
{
    /// <summary>How long the claim of a writer that died blocks others.</summary>
    static readonly TimeSpan Lease = TimeSpan.FromSeconds(5);

    static readonly TimeSpan RenewEvery = Lease / 4;
    static readonly TimeSpan SlowAfter = TimeSpan.FromSeconds(1);
    static readonly TimeSpan RetryAfter = TimeSpan.FromMilliseconds(40);

    readonly AtomLockTable _locks = new();
    readonly ActorSystem _system = Context.System;
    readonly IActorRef _self = Context.Self;
    readonly ShardSettings _settings;
    readonly HgClient _client;
    readonly Bytes32 _own;
    readonly Dictionary<AtomLocked, List<Asked>> _held = [];

    /// <summary>Members that have not answered since they missed <see cref="SlowAfter"/>.</summary>
    readonly ConcurrentDictionary<Bytes32, bool> _slow = new();
    IReadOnlyList<Bytes32> _members;
    ulong _tickets;

    AtomLockActor(ShardSettings settings)
    {
        _settings = settings;
        _client = new HgClient(settings.Net, settings.RequestDeadline);
        _own = settings.Signer.PublicKey;
        _members = settings.CurrentMembers.PublicKeys;
        // Seeded from the clock so that tickets differ after a restart.
        _tickets = (ulong)Clock.Now(_system).Ticks;
        Receive<SetMembers>(message => _members = message.PublicKeys);
        Receive<RemoteRequest>(message => Sender.Tell(new SendResponse(Answer(message).Encode())));
        Receive<LockAtom>(message => Try(new Attempt(message.Atom, Now, Sender)));
        Receive<Attempt>(Try);
        Receive<AttemptEnded>(OnEnded);
        Receive<Renew>(OnRenew);
        Receive<UnlockAtom>(message =>
        {
            _held.Remove(message.Held, out var asked);
            Background.Pipe(() => LeaveAsync(message.Held, asked ?? []), Sender);
            // Any answer restores a slow member's place in the order.
            foreach (var member in _members.Where(_slow.ContainsKey))
                Background.Run(() => AskAsync(member, new ReleaseAtom(message.Held.Atom, message.Held.Ticket)));
        });
    }

    Instant Now => Clock.Steady(_system);

    public static Props Props(ShardSettings settings) => NodeProps.Of(() => new AtomLockActor(settings));

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["claims"] = _locks.Count,
        ["slow members"] = _members.Count(_slow.ContainsKey),
    };

    ClaimReply Answer(RemoteRequest message) => message.Request switch
    {
        AcquireAtomLock claim => new ClaimReply(_locks.TryLease(claim.Atom, message.From, claim.Ticket, Now, Lease)),
        ReleaseAtom release => new ClaimReply(_locks.Release(release.Atom, message.From, release.Ticket, Now)),
        _ => throw new System.Diagnostics.UnreachableException(),
    };

    void Try(Attempt attempt) => Background.Pipe(() => ClaimAsync(attempt,
        new AtomLocked(attempt.Atom, ++_tickets, attempt.IsRetry),
        [.. _members.Order().OrderBy(_slow.ContainsKey)]), Self);

    void OnEnded(AttemptEnded message)
    {
        var (attempt, claim, asked, isGranted) = message;
        var waited = Now - attempt.Since;
        // After the deadline the asker may be gone, and a claim that is held for nobody would block all others.
        if (isGranted == true && waited <= Deadlines.Claim)
        {
            _held.Add(claim, asked);
            _system.Scheduler.ScheduleTellOnce(RenewEvery, Self, new Renew(claim, Now + AtomLockTable.HeldMax), Self);
            attempt.Sender.Tell(claim);
            return;
        }
        Background.Run(() => LeaveAsync(claim, asked));
        if (isGranted is null && waited >= _settings.QuorumDeadline)
            attempt.Sender.Tell(new ShardFailed(ShardFault.NoQuorum,
                $"no majority of the {_members.Count} replicas answered; see `quil node peers`"));
        else if (waited > Deadlines.Claim)
            attempt.Sender.Tell(new ShardFailed(ShardFault.Busy, "other requests are changing the object"));
        else
            // The jitter separates writers that disagree about the order of the members.
            _system.Scheduler.ScheduleTellOnce(
                RetryAfter + TimeSpan.FromMilliseconds((long)((_own.Prefix ^ _tickets) % 23)), Self,
                attempt with { IsRetry = true }, Self);
    }

    void OnRenew(Renew renew)
    {
        if (Now >= renew.Until)
            _held.Remove(renew.Claim);
        if (!_held.TryGetValue(renew.Claim, out var asked))
            return;
        _held[renew.Claim] = [.. asked.Select(one => one.Reply.IsCompleted ? Claim(one.Member, renew.Claim) : one)];
        _system.Scheduler.ScheduleTellOnce(RenewEvery, Self, renew, Self);
    }

    async Task<AttemptEnded> ClaimAsync(Attempt attempt, AtomLocked claim, Bytes32[] members)
    {
        var (asked, pending, granted) = (new List<Asked>(), new List<Task>(), 0);
        while (granted <= members.Length / 2)
        {
            List<Task> awaited = [];
            if (asked.Count < members.Length)
            {
                // The first grant has decided between the writers, and this node's own costs no round trip.
                var left = members.Except(asked.Select(static one => one.Member)).ToList();
                asked.Add(Claim(granted > 0 && left.Contains(_own) ? _own : left[0], claim));
                pending.Add(asked[^1].Reply);
                awaited.Add(_system.Delay(SlowAfter));
            }
            if (pending.Count == 0)
                return new AttemptEnded(attempt, claim, asked, null);
            awaited.InsertRange(0, pending);
            if (await Task.WhenAny(awaited) is not Task<bool?> reply)
            {
                _slow[asked[^1].Member] = true;
                continue;
            }
            pending.Remove(reply);
            var isHeld = await reply;
            if (isHeld == false)
                return new AttemptEnded(attempt, claim, asked, false);
            granted += isHeld == true ? 1 : 0;
        }
        return new AttemptEnded(attempt, claim, asked, true);
    }

    Asked Claim(Bytes32 member, AtomLocked claim)
        => new(member, Background.RunAsync(() => AskAsync(member, new AcquireAtomLock(claim.Atom, claim.Ticket))));

    // Waits for the responsive members, so that this node's next writer does not run into the old claim.
    async Task<AtomUnlocked> LeaveAsync(AtomLocked claim, List<Asked> asked)
    {
        var releases = asked.ToLookup(one => _slow.ContainsKey(one.Member), ReleaseAsync);
        await Task.WhenAny(Task.WhenAll(releases[false]), _system.Delay(SlowAfter));
        return new AtomUnlocked();

        // A release must not overtake its claim.
        async Task ReleaseAsync(Asked one)
        {
            if (await one.Reply != false)
                await AskAsync(one.Member, new ReleaseAtom(claim.Atom, claim.Ticket));
        }
    }

    /// <returns>Whether the claim is held there; null without an answer.</returns>
    async Task<bool?> AskAsync(Bytes32 member, HgRequest request)
    {
        if (await (member == _own ? AskOwnAsync(request) : _client.AskAsync(member, request)) is not ClaimReply reply)
            return null;
        _slow.TryRemove(member, out _);
        return reply.IsHeld;
    }

    async Task<HgReply?> AskOwnAsync(HgRequest request)
        => await _self.TryAsk(new RemoteRequest(_own, request), _settings.RequestDeadline) is SendResponse answer
            && HgReply.TryRead(answer.Payload, out var reply) ? reply : null;

    sealed record Asked(Bytes32 Member, Task<bool?> Reply);

    sealed record Attempt(Bytes32 Atom, Instant Since, IActorRef Sender, bool IsRetry = false);

    /// <summary>IsGranted is false when another writer has the atom, and null when no majority answered.</summary>
    sealed record AttemptEnded(Attempt Attempt, AtomLocked Claim, List<Asked> Asked, bool? IsGranted);

    sealed record Renew(AtomLocked Claim, Instant Until);
}
