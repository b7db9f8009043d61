using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Net;
using QuilActors.Actors.Services;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Alerts;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Alerts;

namespace QuilActors.Actors.Alerts;

/// <summary>/user/reporter. On the leader of the service table, it surveys the members, records incidents, sends
/// messages and runs the DNS hook. Elsewhere it only answers surveys, unless the table is out.</summary>
sealed class ReporterActor : ReceiveActor, IWithTimers
{
    const string SurveyJob = "/survey", RecordJob = "/record", DnsJob = "/dns", ReadDnsJob = "/read-dns";

    static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);
    static readonly TimeSpan BeatInterval = TimeSpan.FromMinutes(1), DnsInterval = TimeSpan.FromMinutes(5);

    readonly ActorSystem _system = Context.System;
    readonly ServicesSettings _node;
    readonly HealthSurvey _survey;
    readonly AlertSender _sender;

    /// <summary>A channel's job has the channel's name. A slow service delays no other job.</summary>
    readonly HashSet<string> _running = [], _failing = [];

    AlertRows? _rows;
    Tenure? _tenure;
    TableOutage? _outage;
    bool _hasCallFailed;

    ReporterActor(ServicesSettings node, IActorRef os, HealthSurvey survey)
    {
        (_node, _survey, _sender) = (node, survey, new(new(os), node.Ports.Alerts!));
        Receive<RequestReceived>(_ => Sender.Tell(new SendResponse(survey.Own().Encode())));
        Receive<Tick>(_ => os.Tell(new GetLocalTable()));
        Receive<LocalTable>(OnTable);
        Receive<Ended>(ended =>
        {
            _running.Remove(ended.Job);
            ended.Then();
        });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    long Now => Clock.Now(_system).UnixMilliseconds;

    TimeSpan Steady => _system.Scheduler.MonotonicClock;

    /// <returns>Null for a node that reports nothing.</returns>
    public static HealthSurvey? Start(ActorSystem system, ServicesSettings node, IActorRef os)
    {
        if (node.Ports is not { Alerts: not null, HasServices: true })
            return null;
        var survey = new HealthSurvey(node);
        system.ActorOf(NodeProps.Of(() => new ReporterActor(node, os, survey)), "reporter");
        return survey;
    }

    protected override void PreStart()
    {
        _node.Net.Tell(PeerProtocols.Health.ServedBy(Self));
        Timers.StartPeriodicTimer(nameof(Tick), new Tick(), Interval);
    }

    void OnTable(LocalTable table)
    {
        // While the table restarts, the last rows still name the channels.
        if (table.Rows is { } current && current.Rows != _rows?.Table.Rows)
            _rows = new(current);
        if (_rows is not { } rows)
            return;
        var (feed, self) = (_node.Ports.Feed, _node.Ports.Identity.PublicKey);
        (feed.IsDrained, feed.AlertIssues) = (rows.IsDrained(self), [.. rows.Issues(Now)]);
        _tenure = table.Leader == self && table.Rows is not null ? _tenure ?? new() : null;
        _hasCallFailed &= _tenure is not null;
        _survey.HasTable = table.Leader is not null && !_hasCallFailed;
        _survey.HasChannels = rows.Channels is not [];
        if (_survey.HasTable)
            EndOutage();
        else if (_survey.HasChannels && !feed.Vitals.Facts.IsOutsider)
            Announce(rows, _outage ??= new(_node.Ports.Identity.Name, Steady));
        if (_tenure is not { } tenure)
            return;
        Begin(SurveyJob, () => _survey.RunAsync(rows), servers => OnSurvey(tenure, servers));
        Deliver(rows, tenure);
    }

    void OnSurvey(Tenure tenure, SurveyedServer[] servers)
    {
        if (tenure != _tenure)
            return;
        var events = tenure.Incidents.Observe(servers, NetworkEvents.Incidents(_rows!.Table), Steady);
        if (events is not [] || _hasCallFailed)
            BeginCalls(RecordJob, () => _sender.RecordAsync(events));
        if (_rows.Dns is not { } plan)
            return;
        if (Steady >= tenure.NextDnsRead && plan.Retry is null
            && servers.Any(static one => one.Health?.IPv6Candidates is [_, ..]))
        {
            tenure.NextDnsRead = Steady + DnsInterval;
            Begin(ReadDnsJob, () => _sender.ReadDnsAsync(plan.Hook), records => tenure.Records = records);
        }
        var wanted = tenure.Serving.Observe(servers, plan.Servers, _rows.Claimable(tenure.Records));
        var next = plan.With(wanted);
        var isDue = next.Retry is { } retry ? !retry.Waits(Now) : next.AppliedAt == 0 || Steady >= tenure.NextDnsRun;
        if (isDue)
        {
            BeginCalls(DnsJob, () => _sender.UpdateDnsAsync(plan.Revision, wanted),
                () => tenure.NextDnsRun = Steady + DnsInterval);
        }
    }

    void Deliver(AlertRows rows, Tenure tenure)
    {
        var beats = Steady >= tenure.NextBeat && !rows.HasOverdueMessage(Now) && !_failing.Contains(SurveyJob);
        if (beats)
            tenure.NextBeat = Steady + BeatInterval - (Interval / 2);
        foreach (var (channel, outbox) in rows.Channels)
        {
            if (channel.Kind != AlertChannel.Heartbeat && outbox.IsDue(rows.Table, Now))
                BeginCalls(channel.Name, () => _sender.DeliverAsync(channel));
            else if (channel.Kind == AlertChannel.Heartbeat && beats && outbox.Retry?.Waits(Now) != true)
                BeginCalls(channel.Name, () => _sender.BeatAsync(channel, outbox));
        }
    }

    void Announce(AlertRows rows, TableOutage outage)
    {
        if (outage.NeedsSurvey(Steady))
        {
            Begin(SurveyJob, () => _survey.RunAsync(rows),
                servers => outage.Observe(servers, _tenure is not null, NetworkEvents.Last(rows.Table), Now));
        }
        foreach (var (channel, _) in rows.Channels)
        {
            if (channel.Kind != AlertChannel.Heartbeat && outage.IsDue(channel.Name, Now))
            {
                Begin(channel.Name, () => _sender.SendAsync(channel, outage.Message!),
                    failure => outage.OnSent(channel.Name, failure, Now));
            }
        }
    }

    void EndOutage()
    {
        if (_outage is not { Message: not null } outage)
            _outage = null;
        else if (!_rows!.Channels.Any(one => _running.Contains(one.Channel.Name)))
            BeginCalls(RecordJob, () => _sender.RecordAsync(outage), () => _outage = null);
    }

    /// <summary>Starts a job that calls the table.</summary>
    void BeginCalls(string job, Func<Task> run, Action? then = null)
    {
        Begin(job, TryAsync, isDone =>
        {
            _hasCallFailed = !isDone;
            if (isDone)
                then?.Invoke();
        });

        async Task<bool> TryAsync()
        {
            try
            {
                await run();
                return true;
            }
            catch (Refusal refusal) when (refusal.Code is Refusal.Unavailable or Refusal.Failed)
            {
                return false;
            }
        }
    }

    void Begin<T>(string job, Func<Task<T>> run, Action<T> then)
    {
        if (!_running.Add(job))
            return;
        Background.Pipe(RunAsync, Self, success: result => new Ended(job, () => OnResult(result)),
            failure: fault => new Ended(job, () => OnFault(job, fault)));

        async Task<T> RunAsync() => await run();

        void OnResult(T result)
        {
            _failing.Remove(job);
            then(result);
        }
    }

    // The exception's text could contain a channel's URL, which is a secret.
    void OnFault(string job, Exception fault)
    {
        if (_failing.Add(job))
            Context.GetLogger().Warning("notifications: {0} failed with {1}; retrying", job, fault.GetType().Name);
    }

    /// <summary>What a member remembers for as long as it is the reporter.</summary>
    sealed class Tenure
    {
        public IncidentTracker Incidents { get; } = new();

        public ServingTracker Serving { get; } = new();

        public TimeSpan NextBeat { get; set; }

        public TimeSpan NextDnsRun { get; set; }

        public TimeSpan NextDnsRead { get; set; }

        public DnsRecord[]? Records { get; set; }
    }

    sealed record Tick;

    /// <param name="Then">Runs in the actor's turn.</param>
    [Secret]
    sealed record Ended(string Job, Action Then) : IDeadLetterSuppression;
}
