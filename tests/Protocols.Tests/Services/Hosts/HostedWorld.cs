using System.Text;
using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Hosts;
using QuilActors.Protocols.Wire;
using QuilActors.Tests.Shared;

namespace QuilActors.Protocols.Tests.Services.Hosts;

/// <summary>A service table with two pools. The pool <c>web</c> has three hosts, a stack and an app with a database.
/// The pool <c>vault</c> and the members each have an app, and all their secrets contain <see cref="Marker"/>. Any
/// exception but a refusal fails the test, as it would fail on the leader.</summary>
sealed class HostedWorld
{
    public const string Web = "web", Vault = "vault", Shop = "shop", Notes = "notes", Bank = "bank", Office = "office";
    public const string Marker = "MARKERMARKER";
    public const long VolumeBytes = 4L << 30;

    public static readonly byte[] Nonce = new byte[8];

    static readonly Bytes32[] Members = [.. "abc".Select(id => new Bytes32([(byte)id, .. new byte[31]]))];

    readonly HostHeartbeats _heartbeats = new();
    readonly SeededBytes _bytes = new(1);
    readonly Dictionary<string, long> _tokens = [];
    readonly List<Row> _foreign;
    long _elapsed;

    public HostedWorld()
    {
        WebHosts = [Join(Web), Join(Web), Join(Web)];
        VaultHosts = [Join(Vault), Join(Vault)];
        Skip(1);
        Start(ManifestOf(Bank, Marker, hasVolume: true), Vault);
        Start(ManifestOf(Office, Marker, hasVolume: false), pool: null);
        ForeignDraft = BeginSnapshot(Bank);
        var before = Rows;
        Start(ManifestOf(Shop, "own", hasVolume: true), Web);
        Start(ManifestOf(Notes, "own", hasVolume: false), Web);
        _foreign = [.. before.Under("").Where(row => IsUnchanged(row) && !PortableRows.IsBookkeeping(row)
            && !row.Key.EndsWith("/alarm", StringComparison.Ordinal))];
    }

    public Account Account { get; } = new(default, Encoding.ASCII.GetBytes(Marker.PadRight(32, 'M')));

    public Rows Rows { get; set; } = Rows.Empty;

    public long Now { get; private set; } = 1_800_000_000_000;

    public Bytes32[] WebHosts { get; }

    public Bytes32[] VaultHosts { get; }

    public DatabaseDeletion ForeignDraft { get; }

    public static AppManifest ManifestOf(string name, string secret, bool hasVolume)
    {
        AppFile[] archives = [new("image.tar", ArchiveOf(name), 10)];
        var service = new StackService("site", "image")
        {
            Image = new([], ["serve"], new Dictionary<string, string>(), "/", null, "linux-x64"),
            Archives = archives,
            Environment = new Dictionary<string, string> { ["PASSWORD"] = secret },
        };
        return new()
        {
            Name = name,
            Vars = new Dictionary<string, string> { ["VAR"] = secret },
            Limits = AppLimits.Default with { VolumeBytes = hasVolume ? VolumeBytes : null },
            Process = hasVolume ? new() { Stack = new([service]) { Web = new("site", 80) } }
                : new() { Web = "serve", HasDatabase = true, Archives = archives },
        };
    }

    public static string ArchiveOf(string app) => Convert.ToHexStringLower(Encoding.ASCII.GetBytes(app.PadRight(32)));

    /// <summary>A call of a member.</summary>
    public Answer Ask(Call call)
    {
        try
        {
            return Transact(tx => ServiceDispatcher.Respond(tx, call));
        }
        catch (Refusal refusal)
        {
            return refusal.Answer;
        }
    }

    /// <summary>A call of a host, or of a member if that is the machine.</summary>
    public Answer Ask(Bytes32 machine, Call call)
        => Ask(Members.Contains(machine) ? call : HostedCalls.Forward(machine, call));

    public T Transact<T>(Func<TableTransaction, T> work)
    {
        var tx = new TableTransaction(Rows, Account, Now, _bytes.Next, RowJson.Of)
        {
            LeaderClock = (1, _elapsed),
            FindMembers = () => new(Members.Length, Members),
            Heartbeats = _heartbeats,
        };
        (var result, Rows) = (work(tx), tx.Rows);
        return result;
    }

    public void Skip(int seconds)
    {
        for (; seconds > 0; seconds -= 5)
        {
            (Now, _elapsed) = (Now + 5_000, _elapsed + 5_000);
            Ask(PoolCalls.Heard(Transact(tx => HostRows.All(tx).Select(one => one.Key).ToList()))).Open();
            Array.ForEach(Members, member => Ask(ProcessCalls.Renew(member)).Open());
            Transact(tx =>
            {
                while (Alarms.TakeDue(tx) is var (kind, name))
                    ServiceDispatcher.FireAlarm(tx, kind, name);
                return true;
            });
        }
    }

    public DeployedApp App(string name) => AppCalls.ReadApp(Ask(AppCalls.Get(name)));

    public ProcessPlan Plan(string app) => Transact(tx => ProcessRows.Plan(tx, AppRows.Require(tx, app).Serial)!);

    public DatabaseRow Database(string app) => Transact(tx => DatabaseRows.Require(tx, app));

    public SnapshotRow Newest(string app) => Transact(tx => DatabaseRows.SnapshotFor(tx, Database(app).Id, new())!);

    public Bytes32 Primary(string app) => Plan(app).Primary()!.Member!.Value;

    public Bytes32 Standby(string app) => Plan(app).Standby!.Member;

    /// <summary>The host of its pool that has no role in the stack.</summary>
    public Bytes32 Bystander() => WebHosts.Except([Primary(Shop), Standby(Shop)]).Single();

    public ProcessRequest Caller(string app) => ProcessRequest.Of(app, Plan(app).Primary()!, "node");

    public DatabaseLease Lease(string app) => new(app, Transact(tx => AppRows.Require(tx, app).Serial), _tokens[app]);

    /// <summary>Takes a new token, and opens the log with it.</summary>
    public void Launch(string app)
    {
        _tokens[app] = ProcessCalls.Read<LaunchPermit>(Ask(Primary(app), ProcessCalls.Launch(Caller(app), 1))).Token;
        Ask(Primary(app), DatabaseCalls.Open(Lease(app))).Open();
    }

    /// <summary>The machines carry out the plan.</summary>
    /// <param name="switches">If not, a rollout stops before its switch.</param>
    public void Settle(string app, bool switches = true)
    {
        for (long revision = 0; revision != App(app).Revision;)
        {
            revision = App(app).Revision;
            foreach (var instance in Plan(app).Instances.Where(one => one.Member is not null))
            {
                var caller = ProcessRequest.Of(app, instance, "node");
                Ask(caller.Member, ProcessCalls.Report(caller, new(instance.Goal switch
                {
                    InstanceGoal.Prepare => InstanceState.Prepared,
                    InstanceGoal.Run => InstanceState.Ready,
                    _ => InstanceState.Stopped,
                })));
                if (switches)
                    Ask(caller.Member, ProcessCalls.Switch(caller, migration: null));
            }
            if (Plan(app).Standby is { Member: var standby })
                Ask(standby, ProcessCalls.ReportStandby(app, standby, "node", new(InstanceState.Ready))).Open();
        }
    }

    public PageBatch NextBatch(string app, int bytes = 16, ChunkObjects? objects = null)
    {
        var sequence = Database(app).Head.Sequence + 1;
        var kind = Plan(app).Primary()!.Generation.HasVolume ? ImageKind.Volume : ImageKind.Database;
        var content = Encoding.ASCII.GetBytes((app is Bank or Office ? Marker : "").PadRight(bytes));
        return new(new(sequence, 0, new(4_096, 3, (ulong)sequence, kind)), 1, content, objects ?? ChunkObjects.None);
    }

    public Answer Append(string app, PageBatch? batch)
        => Ask(Primary(app), DatabaseCalls.Append(new(Lease(app), batch)));

    public string NextPrefix(string app) => DatabaseObjects.Upload(
        Database(app).Id, DatabaseObjects.Batch, Database(app).Head.Sequence + 1, _tokens[app], Nonce);

    /// <summary>Has the members admit one object.</summary>
    public ChunkObjects Upload(Bytes32 host, string prefix, long bytes = 100_000)
    {
        Assert.Null(
            HostedCalls.Read<UploadPermit>(Ask(HostedCalls.AdmitWrite(host, prefix + "0000", bytes))).MustCount);
        return new(prefix, 1, bytes);
    }

    public DatabaseDeletion BeginSnapshot(string app) => DatabaseToolCalls.Read<DatabaseDeletion>(
        Ask(Primary(app), DatabaseToolCalls.BeginSnapshot(Lease(app), Database(app).Head.Sequence)));

    /// <summary>Uploads the three parts of a snapshot of the stack's head.</summary>
    public SnapshotRow UploadSnapshot(Bytes32 host, DatabaseDeletion draft, string? lostFiles = null)
    {
        var (prefix, head) = (draft.Import!, Database(Shop));
        return head.SnapshotOf(Upload(host, prefix)) with
        {
            End = head.Head,
            Shared = new(Newest(Shop).Position.Sequence, Upload(host, prefix + SharedContent.ListFolder),
                Upload(host, prefix + SharedContent.DataFolder).Bytes, EarlierBytes: 5)
            { LostFiles = lostFiles },
        };
    }

    public Answer Commit(DatabaseDeletion draft, SnapshotRow snapshot)
        => Ask(Primary(Shop), DatabaseToolCalls.CommitSnapshot(new(Lease(Shop), draft, snapshot)));

    public HostAssignment Assignment(Bytes32 host, long after = 0, params long[] copies)
        => HostAssignment.Read(Ask(host, HostedCalls.Assignment(new(after, copies))));

    public Answer Deploy(AppManifest manifest, string? pool) => Ask(
        AppCalls.Deploy(manifest, options: new() { Pool = pool }));

    public Answer Move(string app, string? pool) => Ask(ProcessCalls.Move(app, pool ?? PoolNames.Members));

    /// <summary>Asserts that the rows of the other pools are as they were, and that no new row points into their
    /// histories.</summary>
    public void AssertOthersUntouched()
    {
        Assert.Empty(_foreign.Where(row => !IsUnchanged(row)).Select(row => row.Key));
        var known = _foreign.Select(row => row.Key).ToHashSet();
        long[] own = [Database(Shop).Id, Database(Notes).Id], ids = [Database(Bank).Id, Database(Office).Id];
        foreach (var row in Rows.Under("app-db").Where(row => !known.Contains(row.Key)))
        {
            var text = row.Key + Encoding.ASCII.GetString(row.Value!);
            Assert.DoesNotContain(ids, id => text.Contains(DatabaseObjects.PrefixOf(id), StringComparison.Ordinal)
                || row.Key.Split('/')[1] == TableTransaction.Sorted(id));
        }
        var ranges = Transact(tx => tx.All<DatabaseDeletion>(DatabaseDeletions.Prefix).Except([ForeignDraft]))
            .SelectMany(one => one.Ranges().Select(range => range.Prefix).Append(one.List?.Prefix)).OfType<string>();
        Assert.All(ranges, prefix => Assert.Contains(own, id => DatabaseObjects.IsOf(id, prefix)));
    }

    bool IsUnchanged(Row row) => Rows[row.Key] is { } value && value.AsSpan().SequenceEqual(row.Value);

    Bytes32 Join(string pool)
    {
        var (hash, key) = (Convert.ToHexStringLower(_bytes.Next(32)), new Bytes32(_bytes.Next(32)));
        Ask(PoolCalls.Invite(new(hash, pool, Count: 1, Seconds: 60, "ada"))).Open();
        Ask(PoolCalls.Claim(new(hash, key))).Open();
        return key;
    }

    void Start(AppManifest manifest, string? pool)
    {
        var app = manifest.Name;
        Deploy(manifest, pool).Open();
        Settle(app);
        Ask(AppCalls.SetPassword(app, Marker)).Open();
        Ask(AppCalls.SetSecret(app, "SECRET", manifest.Vars["VAR"])).Open();
        Settle(app);
        Launch(app);
        Append(app, NextBatch(app)).Open();
        Append(app, NextBatch(app)).Open();
    }
}
