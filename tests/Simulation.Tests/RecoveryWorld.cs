using System.Text;
using System.Text.Json.Nodes;
using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Admin;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Actors.Services;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Stripes;
using QuilActors.TestKit;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.Apps;
using QuilActors.TestKit.Sim.House;

namespace QuilActors.Simulation.Tests;

/// <summary>An account with its holders at 2/4, and the machines on which it is restored.</summary>
sealed class RecoveryWorld : IDisposable
{
    const string Bucket = "docs";

    static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    public RecoveryWorld(
        ulong seed = 1, int members = 1, int intervalSeconds = 5, int level = ChainLevel.Highest, int holders = 5,
        int dials = 2, int pieceBytes = 1_024, SimApps? apps = null, MemoryHolderDisk? ownPieces = null)
    {
        // The built-in invariants assume one chain.
        World = World.Create(seed, new WorldOptions { BuiltIn = false });
        Network = HouseNetwork.Build(World, members, HouseSettings.Devnet with
        {
            Level = level,
            Holders = holders,
            Dials = dials,
            ShardBits = 1,
            HasServices = true,
            Apps = apps,
            OwnPieces = _ => ownPieces is null ? null : new(ownPieces),
            AdminTurn = TimeSpan.FromSeconds(2),
            Storage = StorageTuning.Devnet with
            {
                RecoveryInterval = TimeSpan.FromSeconds(intervalSeconds),
                LostAfter = TimeSpan.FromSeconds(10),
                DeleteAfter = TimeSpan.FromSeconds(2),
                PieceBytes = pieceBytes,
            },
        });
        Member = World.Nodes[0];
        Run(8);
        if (holders > 0)
            SetUpStorage();
        MakeBucket();
    }

    public World World { get; }

    public HouseNetwork Network { get; }

    public IReadOnlyList<SimHolder> Holders => Network.Holders;

    /// <summary>The node that gets the requests.</summary>
    public SimNode Member { get; set; }

    /// <summary>Called before each request of a restore, with its account epoch.</summary>
    public Action<uint>? BeforeRestoreRequest { get; set; }

    public AccountStatusView Status => Storage<AccountStatusView>(new GetAccountStatus());

    public void Dispose() => World.Dispose();

    public void Run(double seconds) => World.Run(TimeSpan.FromSeconds(seconds));

    public void MakeBucket(string name = Bucket) => Ask(static actors => actors.Files, new CreateBucket(name));

    public void LimitBucket(long? bytes) => Assert.IsType<QuotaSet>(Ask(static actors => actors.Files,
        new SetQuota(Bucket, bytes is { } limit ? new(Bucket, "bucket", Bucket, limit) : null)));

    public void AddHolders()
    {
        foreach (var holder in Holders)
            Storage<StorageStatusView>(holder.Addition);
    }

    public void SetUpStorage()
    {
        AddHolders();
        Storage<StorageStatusView>(new SetStorageCode("2/4"));
    }

    public RecoveryPointView Backup() => Storage<AccountStatusView>(new MakeRecoveryPoint()).RecoveryPoint!;

    public T Storage<T>(object request) => Expect<T>(Ask(static actors => actors.Storage, request));

    public void Put(string key, string text, string bucket = Bucket) => Assert.NotNull(World.Await(
        () => SimUpload.StoreAsync(Actors.Files, bucket, key, Encoding.UTF8.GetBytes(text), Patience), Patience));

    public void Delete(string key)
        => Assert.IsNotType<FilesFailed>(Ask(static actors => actors.Files, new DeleteObject(Bucket, key)));

    public string? Get(string key, string bucket = Bucket)
    {
        var head = Ask(static actors => actors.Files, new HeadObject(bucket, key));
        return head is FilesFailed { Error: FilesError.NoSuchKey } ? null : Encoding.UTF8.GetString(Expect<BlockRead>(
            Ask(static actors => actors.Files, new ReadBlock(Expect<ObjectInfo>(head), 0))).Plaintext.Span);
    }

    public JsonObject Serve(string service, string action, JsonObject input) => Serve(Call.Of(service, action, input));

    public JsonObject Serve(Call call)
        => Expect<CallAnswered>(Ask(static actors => actors.Files, new MakeCall(call))).Answer.Open();

    /// <summary>Objects and services refuse writes with this reason, and the health check has it as a fault.</summary>
    public void AssertReadOnly(string reason)
    {
        string[] messages =
        [
            Expect<FilesFailed>(Ask(static actors => actors.Files, new DeleteObject(Bucket, "a"))).Message,
            Expect<FilesFailed>(Ask(static actors => actors.Files, new CreateBucket("other"))).Message,
            Assert.Throws<Refusal>(() => Serve("sqs", "CreateQueue", new() { ["QueueName"] = "other" })).Message,
            Storage<StorageRefused>(new DropUnknownPieces()).Message,
            Storage<StorageRefused>(new RemoveHolder("h1", Force: true)).Message,
            Storage<StorageRefused>(new SetStorageCode("1of2")).Message,
            Storage<StorageRefused>(new JoinMarket(null, 1)).Message,
            Assert.Single(((HouseView)Member.View!).Feed!.Status!.Health!.Issues, issue => issue.IsFault).Message,
        ];
        Assert.All(messages, message => Assert.Contains(reason, message, StringComparison.Ordinal));
    }

    /// <summary>Starts the next key epoch for these members.</summary>
    public void Rotate(SimOwner owner, bool isCompromised, params IEnumerable<SimNode> members)
    {
        var order = owner.Rotate(((HouseView)Member.View!).Keys!.Current.Epoch + 1,
            members.Select(node => Network.IdentityOf(node).PublicKey), isCompromised);
        Assert.Equal(new KeyOutcome(KeyResult.Done), Ask(static actors => actors.Keys, new RotateKey(order)));
    }

    /// <summary>Starts a recovery point without waiting for it.</summary>
    public void BeginBackup() => World.After(TimeSpan.Zero, () => Actors.Storage.Tell(new MakeRecoveryPoint()));

    public void KillMembers() => World.Core.ToList().ForEach(static node => node.Crash(CrashMode.LoseUnsynced));

    /// <summary>Restores the account on a new machine, which becomes <see cref="Member"/>.</summary>
    public RestoreReport Restore(
        int from = 0, bool force = false, byte[]? key = null, MarketFile? market = null, ulong? point = null)
    {
        var request = new RestoreRequest(key ?? Network.ClusterKey,
            market is not null ? [] : [RestoreRequest.HolderAt(Holders[from].Addition.Address)!])
        { Force = force, Market = market, Point = point };
        var machine = new SimRestore(World, Network) { BeforeRequest = BeforeRestoreRequest };
        var report = World.Await(() => machine.RunAsync(request), Patience);
        SwitchTo(machine);
        return report;
    }

    /// <summary>The same, from a scheduled backup.</summary>
    public void RestoreBackup(byte[]? key = null, string? id = null)
    {
        var machine = new SimRestore(World, Network);
        World.Await(() => machine.RunAsync(new(Network.Backups, key ?? Network.ClusterKey), id), Patience);
        SwitchTo(machine);
    }

    void SwitchTo(SimRestore machine)
    {
        machine.StartMember();
        Member = machine.Node;
        Run(5);
    }

    static T Expect<T>(object answer)
    {
        Assert.True(answer is T, $"{answer}");
        return (T)answer;
    }

    public NodeActors Actors => ((HouseView)Member.View!).Actors;

    object Ask(Func<NodeActors, IActorRef> target, object request)
        => World.Await(() => Asking.Ask<object>(target(Actors), request, Patience), Patience);
}
