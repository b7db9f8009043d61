using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Services.Apps;

/// <summary>The rows of a service table with one process app, in which a test plays the part of three members.
/// </summary>
sealed class ProcessWorld
{
    public const string Name = "shop";

    public static readonly AppProcess Web = new() { Web = "serve" };
    public static readonly Bytes32[] Members = [.. "abc".Select(id => new Bytes32([(byte)id, .. new byte[31]]))];

    long _elapsed;

    public Account Account { get; } = new(default, new byte[32]);

    public Rows Rows { get; private set; } = Rows.Empty;

    public long Now { get; set; } = 1_800_000_000_000;

    public int Level { get; set; } = ChainLevel.Highest;

    public HashSet<Bytes32> Down { get; } = [];

    /// <summary>Those of <see cref="Down"/> whose connections have closed.</summary>
    public List<Bytes32> Ended { get; } = [];

    public Bytes32? Leader { get; set; }

    public bool AreFarApart { get; set; }

    /// <summary>The value of every random byte.</summary>
    public byte Entropy { get; set; }

    public DeployedApp App => AppCalls.ReadApp(Ask(AppCalls.Get(Name)));

    public ProcessPlan Plan => App.Plan!;

    public static Call Deploy(AppProcess process) => AppCalls.Deploy(new() { Name = Name, Process = process });

    public static Call Scale(int count, string type = "web")
        => ProcessCalls.Scale(Name, new Dictionary<string, int> { [type] = count });

    public static ProcessRequest Caller(AppInstance instance) => ProcessRequest.Of(Name, instance, "node");

    public Answer Ask(Call call) => Transact(call.User, tx => Answer.Of(ServiceDispatcher.Run(tx, call)));

    /// <summary>Makes a change that must be accepted, and lets the members carry it out.</summary>
    public void Apply(Call change)
    {
        Ask(change).Open();
        Settle();
    }

    public void Settle()
    {
        for (long revision = 0; revision != App.Revision;)
        {
            revision = App.Revision;
            Plan.Instances.ForEach(Step);
        }
    }

    /// <summary>The instance takes its next step, successfully.</summary>
    public void Step(AppInstance instance)
    {
        if (instance.Member is not { } member || Down.Contains(member))
            return;
        Report(instance, new(instance.Goal switch
        {
            InstanceGoal.Prepare => InstanceState.Prepared,
            InstanceGoal.Run when !instance.IsOneOff => InstanceState.Ready,
            _ => InstanceState.Stopped,
        }));
        Ask(ProcessCalls.Switch(Caller(instance), migration: null));
    }

    public void Report(AppInstance instance, InstanceStatus status)
        => Ask(ProcessCalls.Report(Caller(instance), status));

    public long Launch(AppInstance instance)
        => ProcessCalls.Read<LaunchPermit>(Ask(ProcessCalls.Launch(Caller(instance), claim: 1))).Token;

    public bool IsValid(long token) => !Transact(Call.Root, tx =>
    {
        AppLeases.Require(tx, App.Serial, token);
        return new([]);
    }).IsRefusal;

    public void Skip(int seconds)
    {
        for (var second = 0; second < seconds; second++)
        {
            (Now, _elapsed) = (Now + 1_000, _elapsed + 1_000);
            foreach (var member in Members.Except(Down))
                Ask(ProcessCalls.Renew(member)).Open();
            Transact(Call.Root, tx =>
            {
                MemberLeases.WakeEnded(tx, Ended);
                while (Alarms.TakeDue(tx) is var (kind, name))
                    ServiceDispatcher.FireAlarm(tx, kind, name);
                return Answer.Of([]);
            }).Open();
        }
    }

    public void Restore() => Rows = Rows.Empty.With(PortableRows.Of(Rows).Select(row => PortableRows.Restored(row, 1)));

    Answer Transact(string user, Func<TableTransaction, Answer> work)
    {
        var tx = new TableTransaction(Rows, Account, Now, count => [.. Enumerable.Repeat(Entropy, count)], RowJson.Of)
        {
            User = user,
            Level = Level,
            LeaderClock = (1, _elapsed),
            FindMembers = () => new(Members.Length, [.. Members.Except(Down)], Leader, AreFarApart) { Ended = Ended },
        };
        try
        {
            (var answer, Rows) = (work(tx), tx.Rows);
            return answer;
        }
        catch (Refusal refusal)
        {
            return refusal.Answer;
        }
    }
}
