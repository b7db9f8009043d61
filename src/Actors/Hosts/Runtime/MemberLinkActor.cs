using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Hosts;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Hosts;

/// <summary>/user/host/_KEY on a host: keeps a connection to one member, and dials again with backoff.</summary>
sealed class MemberLinkActor : StepWorker
{
    static readonly ExponentialBackoff Pauses = new(TimeSpan.FromMilliseconds(250), TimeSpan.FromSeconds(4));
    static readonly TimeSpan DialMax = TimeSpan.FromSeconds(5);

    readonly HostRuntime _host;
    readonly MemberLink _link;
    readonly IActorRef _parent = Context.Parent;
    readonly ActorSystem _system = Context.System;
    TimeSpan _pause = Pauses.First;

    MemberLinkActor(HostRuntime host, MemberLink link) : base(Pauses.Max) => (_host, _link) = (host, link);

    public static Props Props(HostRuntime host, MemberLink link) => NodeProps.Of(() => new MemberLinkActor(host, link));

    protected override async Task<StepOutcome> StepAsync()
    {
        var began = _system.Scheduler.MonotonicClock;
        var (earlier, ended) = (_link.Ended, await ConnectAsync());
        Background.Stopping.ThrowIfCancellationRequested();
        if (ended.Code != earlier?.Code || _link.Ended is null)
            _system.Log.Warning("no connection to the member {0}: {1}", _link.Contact.Name, ended.Message);
        _link.Ended = ended;
        if (ended.Code == HostedCalls.Removed)
            _parent.Tell(new HostSupervisor.WasRemoved(ended.Message), ActorRefs.NoSender);
        var hasLasted = _link.Session is not null && _system.Scheduler.MonotonicClock - began > Pauses.Max;
        (_link.Session, _pause) = (null, hasLasted ? Pauses.First : Pauses.After(_pause));
        // Hosts behind one address share a member's limit for new connections.
        return new(_pause * (0.5 + (_host.Settings.RandomBytes(1)[0] / (double)byte.MaxValue)), ended.Message);
    }

    protected override void OnFailure(Exception fault)
    {
        _link.Session = null;
        Context.GetLogger().Warning("the connection to the member {0} failed: {1}", _link.Contact.Name, fault.Message);
    }

    /// <returns>Why there is no connection any more.</returns>
    async Task<Refusal> ConnectAsync()
    {
        var ended = new Refusal(Refusal.Unavailable, "its address is not known yet");
        foreach (var address in _link.Contact.Addresses)
        {
            IHostConnection connection;
            try
            {
                using var limit = new TimeLimit(_system, DialMax, default);
                connection = await _host.Settings.Dialer.DialAsync(_link.Key, address, limit.Token);
            }
            catch (Exception fault) when (FrameStream.IsEnd(fault) && !Background.Stopping.IsCancellationRequested)
            {
                var cause = fault is IOException ? fault.Message : $"no answer within {DialMax.TotalSeconds} s";
                ended = new(Refusal.Unavailable, $"{address}: {cause}");
                continue;
            }
            _link.Reached = address;
            return await RunAsync(connection);
        }
        return ended;
    }

    Task<Refusal> RunAsync(IHostConnection connection)
    {
        var client = new MemberClient(_system, connection, _host.Requests);
        Background.Run(() => connection.RunAsync((kind, stream, cancel)
            => kind == HostStream.Http ? _host.Settings.ServeHttpAsync(stream, cancel) : Task.CompletedTask));
        return client.RunAsync(_host.Settings.Version, () =>
        {
            _system.Log.Info("connected to the member {0}", _link.Contact.Name);
            (_link.Session, _link.Ended) = (new(_link, connection, client), null);
            _host.Members.OnConnected();
            _host.Requests.OnHint(revision: null);
        });
    }
}
