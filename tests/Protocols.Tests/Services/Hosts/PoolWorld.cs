using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Alerts;
using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Hosts;
using QuilActors.Protocols.Tests.Services.Apps;
using QuilActors.Protocols.Wire;
using QuilActors.Tests.Shared;

namespace QuilActors.Protocols.Tests.Services.Hosts;

/// <summary>The rows and the leader of a service table, in which a test plays honest hosts and three members. It
/// counts the leader's work.</summary>
sealed class PoolWorld
{
    public const string Web = "web", Shop = "shop";

    public static readonly AppProcess Stateless = new() { Web = "serve", Archives = [new("app", "", 0)] };
    public static readonly AppProcess Volume = Stateless with { Volumes = ["/data"] };

    readonly Account _account = new(default, new byte[32]);
    readonly SeededBytes _bytes = new(1);
    readonly List<Bytes32> _hosts = [];
    HostHeartbeats _heartbeats = new();
    long _now = 1_800_000_000_000, _term = 1, _elapsed;

    public Rows Rows { get; private set; } = Rows.Empty;

    /// <summary>The hosts and members that are silent.</summary>
    public HashSet<Bytes32> Down { get; } = [];

    public int Commits { get; private set; }

    public int PlansRead { get; private set; }

    public TableTransaction Table => new(Rows, _account, _now, _bytes.Next, type =>
    {
        PlansRead += type == typeof(ProcessPlan) ? 1 : 0;
        return RowJson.Of(type);
    })
    {
        LeaderClock = (_term, _elapsed),
        FindMembers = () => new(ProcessWorld.Members.Length, [.. ProcessWorld.Members.Except(Down)]),
        Heartbeats = _heartbeats,
    };

    public static Call Deploy(AppProcess process, string? pool = Web, string app = Shop)
        => AppCalls.Deploy(new() { Name = app, Process = process }, options: new() { Pool = pool });

    public Bytes32[] Join(int count, string pool = Web)
    {
        Bytes32[] keys = [.. Enumerable.Range(0, count).Select(_ => new Bytes32(_bytes.Next(32)))];
        Transact(tx => Array.ForEach(keys, key => HostRows.Add(tx, key, pool)));
        _hosts.AddRange(keys);
        Ask(PoolCalls.Heard(keys)).Open();
        return keys;
    }

    public DeployedApp App(string app = Shop) => AppCalls.ReadApp(Ask(AppCalls.Get(app)));

    public ProcessPlan Plan(string app = Shop) => ProcessRows.Plan(Table, AppRows.Require(Table, app).Serial)!;

    public Bytes32 Home(string app = Shop) => Assert.Single(Plan(app).MainInstances()).Member!.Value;

    public List<HealthIssue> Issues() =>
    [
        .. PoolHealth.OfHosts(Table),
        .. PoolHealth.OfApps(Table, Table.All<AppRow>(AppRows.Prefix).Select(one => App(one.Name))),
    ];

    public Answer Ask(Call call)
    {
        try
        {
            Answer? answer = null;
            Transact(tx => answer = ServiceDispatcher.Respond(tx, call));
            return answer!;
        }
        catch (Refusal refusal)
        {
            return refusal.Answer;
        }
    }

    public Answer Ask(Bytes32 machine, Call call)
        => Ask(_hosts.Contains(machine) ? HostedCalls.Forward(machine, call) : call);

    /// <summary>Makes a change that must be accepted, and lets the machines carry it out.</summary>
    public AppUpdate Apply(Call change, string app = Shop)
    {
        var update = AppCalls.ReadUpdate(Ask(change));
        Settle(app);
        return update;
    }

    /// <summary>The machines that are up follow the plan, successfully.</summary>
    public void Settle(string app = Shop)
    {
        for (long revision = 0; revision != AppRows.Require(Table, app).Revision;)
        {
            revision = AppRows.Require(Table, app).Revision;
            foreach (var instance in Plan(app).Instances.Where(one => one.Member is { } key && !Down.Contains(key)))
                Step(instance, app);
            if (Plan(app).Standby is { IsReady: false, Member: var standby } && !Down.Contains(standby))
                Ask(standby, ProcessCalls.ReportStandby(app, standby, "node", new(InstanceState.Ready))).Open();
        }
    }

    public void Step(AppInstance instance, string app = Shop)
    {
        var state = instance.Goal switch
        {
            InstanceGoal.Prepare => InstanceState.Prepared,
            InstanceGoal.Run when !instance.IsOneOff => InstanceState.Ready,
            _ => InstanceState.Stopped,
        };
        if (state != instance.State)
            Report(instance, new(state), app);
        if (state == InstanceState.Ready && Plan(app).IsCandidate(instance))
            Ask(instance.Member!.Value, ProcessCalls.Switch(ProcessRequest.Of(app, instance, "node"), migration: null));
    }

    public void Report(AppInstance instance, InstanceStatus status, string app = Shop)
        => Ask(instance.Member!.Value, ProcessCalls.Report(ProcessRequest.Of(app, instance, "node"), status));

    /// <summary>The primary opens the log.</summary>
    public Writer Open(string app = Shop)
    {
        var caller = ProcessRequest.Of(app, Plan(app).Primary()!, "node");
        var token = ProcessCalls.Read<LaunchPermit>(Ask(caller.Member, ProcessCalls.Launch(caller, claim: 1))).Token;
        var writer = new Writer(caller.Member, new(app, AppRows.Require(Table, app).Serial, token));
        Ask(writer.Machine, DatabaseCalls.Open(writer.Lease)).Open();
        return writer;
    }

    /// <returns>Whether a batch was acknowledged.</returns>
    public bool TryWrite(Writer writer)
    {
        var sequence = Written(writer.Lease.App) + 1;
        var position = new DatabasePosition(sequence, 0, new(4_096, 3, (ulong)sequence, ImageKind.Volume));
        return !Ask(writer.Machine,
            DatabaseCalls.Append(new(writer.Lease, new(position, 1, new byte[16], ChunkObjects.None)))).IsRefusal;
    }

    public long Written(string app = Shop) => DatabaseRows.Require(Table, app).Head.Sequence;

    public void Skip(int seconds)
    {
        for (var second = 0; second < seconds; second++)
        {
            Freeze(1);
            Ask(PoolCalls.Heard([.. _hosts.Except(Down)])).Open();
            foreach (var member in ProcessWorld.Members.Except(Down))
                Ask(ProcessCalls.Renew(member)).Open();
            Tick();
        }
    }

    /// <summary>Time passes, and the leader does nothing.</summary>
    public void Freeze(int seconds) => (_now, _elapsed) = (_now + (1_000 * seconds), _elapsed + (1_000 * seconds));

    public void Tick()
    {
        Transact(HostPresence.Sweep);
        for (var before = -1; before != Commits;)
        {
            before = Commits;
            Transact(tx =>
            {
                if (Alarms.TakeDue(tx) is var (kind, name))
                    ServiceDispatcher.FireAlarm(tx, kind, name);
            });
        }
    }

    public void ElectLeader() => (_heartbeats, _term, _elapsed) = (new(), _term + 1, 0);

    public void Restore()
    {
        Rows = Rows.Empty.With(PortableRows.Of(Rows).Select(row => PortableRows.Restored(row, 1)));
        ElectLeader();
    }

    void Transact(Action<TableTransaction> work)
    {
        var tx = Table;
        work(tx);
        Rows = tx.Rows;
        Commits += tx.Changes.Count > 0 ? 1 : 0;
    }

    public sealed record Writer(Bytes32 Machine, DatabaseLease Lease);
}
