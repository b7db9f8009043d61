using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Net;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Stripes;

/// <summary>Answered with <see cref="HolderProcessView"/>, or fails with <see cref="HolderDiskException"/>.</summary>
sealed record GetHolderView;

/// <summary>/user/holder: runs a <see cref="HolderCore"/>. It reads the disk at the first request and has no timer
/// until it serves an account, so it is idle on a member that holds nothing.</summary>
sealed class HolderActor : ReceiveActor, IWithTimers, IInspectable
{
    static readonly TimeSpan TickInterval = TimeSpan.FromSeconds(1), ProblemLasts = TimeSpan.FromMinutes(10);

    readonly string _name;
    readonly HolderOptions _options;
    readonly HolderPorts _ports;
    readonly IActorRef _net;

    // Also remembers a failure, so that a damaged log is not read again for each request.
    readonly Lazy<HolderCore> _core;
    (string Text, Instant At)? _problem;
    Instant? _lastRequest;
    bool _isScrubbing, _hasDamage;

    HolderActor(string name, HolderOptions options, HolderPorts ports, IActorRef net)
    {
        (_name, _options, _ports, _net) = (name, options, ports, net);
        _core = new(() => new HolderCore(options, ports.Disk));
        Receive<RequestReceived>(OnRequest);
        Receive<Resume>(resume =>
        {
            // Work that began before a restart must not write to the log of the new core.
            if (resume.Job.Core == _core)
                Advance(resume.Job, resume.Step);
        });
        Receive<Tick>(_ => OnTick());
        Receive<GetHolderView>(_ => Sender.Tell(View()));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    static Instant Now => Clock.Steady(Context.System);

    string? Problem => _problem is var (text, at) && Now - at < ProblemLasts ? text : null;

    public static Props Props(NodeIdentity identity, SignatureScheme signatures, HolderPorts ports, IActorRef net)
    {
        var options = new HolderOptions(identity.PublicKey, identity.Seed)
        {
            Account = ports.Account,
            Founders = ports.Founders,
            SizeBytes = ports.SizeBytes,
            ScrubInterval = ports.ScrubInterval,
            Signatures = signatures,
            PoolsBuffers = ports.Offload is not null,
        };
        var props = NodeProps.Of(() => new HolderActor(identity.Name, options, ports, net));
        // The actor itself waits for the log's flushes.
        return ports.Offload is null ? props : props.WithDispatcher(NodeSystem.PinnedDispatcher);
    }

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["revision"] = _core.IsValueCreated ? _core.Value.Log.Deal.Revision : null,
        ["pieces"] = _core.IsValueCreated ? _core.Value.Log.Deal.Pieces.Count : null,
        ["last problem"] = _problem?.Text,
    };

    protected override void PreStart() => _net.Tell(
        new RegisterProtocol(HolderRequest.ProtocolId, Self, HolderRequest.BytesMax, HolderResponse.BytesMax));

    void OnRequest(RequestReceived request) => Advance(new Job(_core, Sender, request.Lent), HolderStep.Guard(() =>
    {
        if (request.From.Ed25519Key() is not { } from)
            return HolderFault.Unauthorized;
        var core = _core.Value;
        var wasMember = core.IsMember(from);
        var step = core.Begin(from, request.Payload, Now);
        if (!core.IsMember(from))
            return step;
        _lastRequest = Clock.Now(Context.System);
        if (!wasMember)
        {
            _net.Tell(new TrustPeer(request.From));
            Timers.StartSingleTimer(nameof(Tick), new Tick(), TickInterval);
        }
        return step;
    }));

    void OnTick()
    {
        var (core, hasMore) = (_core.Value, false);
        try
        {
            hasMore = core.Maintain(Now);
        }
        catch (HolderDiskException e)
        {
            Report(e.Message);
        }
        Timers.StartSingleTimer(nameof(Tick), new Tick(), hasMore ? TimeSpan.Zero : TickInterval);
        if (!_hasDamage && core.Log.Damaged.Count > 0)
            Context.GetLogger().Warning("pieces are damaged or missing; the account repairs them, but check the disk");
        _hasDamage = core.Log.Damaged.Count > 0;
        if (hasMore || _isScrubbing || core.Scrub.Next(Now) is not { } step)
            return;
        _isScrubbing = true;
        Advance(new Job(_core, null, null), step);
    }

    void Advance(Job job, HolderStep step)
    {
        switch (step)
        {
            case HolderStep.DiskWork work when _ports.Offload is { } offload:
                var self = Self;
                offload(() => RunOutside(job, work, self), work.IsLong);
                break;
            case HolderStep.Update update:
                Advance(job, HolderStep.Guard(update.Run));
                break;
            default:
                var reply = step.RunToEnd();
                if (reply.Problem is { } problem)
                    Report(problem);
                if (job.ReplyTo is null)
                    _isScrubbing = false;
                job.Finish(reply);
                break;
        }
    }

    /// <summary>A successful read is answered from its own thread, without another turn of the actor.</summary>
    static void RunOutside(Job job, HolderStep.DiskWork work, IActorRef self)
    {
        HolderStep next;
        try
        {
            next = HolderStep.Guard(work.Run);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // A bug restarts the actor; on this thread it would end the process.
            next = new HolderStep.Update(() => throw new InvalidOperationException("disk work failed", e));
        }
        if (next is HolderStep.Reply { Problem: null } reply && job.ReplyTo is not null)
            job.Finish(reply);
        else
            self.Tell(new Resume(job, next), ActorRefs.NoSender);
    }

    void Report(string problem)
    {
        if (Problem is not null)
            return;
        _problem = (problem, Now);
        Context.GetLogger().Error("cannot use the stored pieces: {0}", problem);
    }

    object View()
    {
        try
        {
            var (core, log) = (_core.Value, _core.Value.Log);
            var (size, free) = core.Space();
            return new HolderProcessView(_name, _options.Key, core.Account, log.Newest?.Epoch ?? 0, log.Deal.Revision,
                size, log.Deal.Pieces.Bytes, free, log.Deal.Pieces.Count, log.Damaged.Count, _lastRequest, Problem);
        }
        catch (HolderDiskException e)
        {
            return new Status.Failure(e);
        }
    }

    /// <param name="ReplyTo">Null for a step of the scrub.</param>
    sealed record Job(Lazy<HolderCore> Core, IActorRef? ReplyTo, LentBytes? Request)
    {
        public void Finish(HolderStep.Reply reply)
        {
            Request?.GiveBack();
            ReplyTo?.Tell(new SendResponse(reply.Response) { Lent = reply.Lent }, ActorRefs.NoSender);
        }
    }

    sealed record Resume([property: Secret] Job Job, [property: Secret] HolderStep Step) : IDeadLetterSuppression;

    sealed record Tick;
}
