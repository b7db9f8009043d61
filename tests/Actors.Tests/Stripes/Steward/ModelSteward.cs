using QuilActors.Actors.Stripes;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Keys;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Tests.Stripes;

/// <summary>A rule that a test takes away from the steward, by making its port pretend.</summary>
public enum SafetyRule
{
    None,
    CatchUpBeforeDeciding,
    ReplicateBeforeActing,
    AwaitEachWrite,
    ConfirmKeptCopy,
    DropOnlyAtKnownRevision,
    RespectPins,
}

/// <summary>One process of the production <see cref="Steward"/>. Around every call it may stall or crash.</summary>
sealed class ModelSteward(StewardWorld world, ModelShards.Replica member) : IStewardPorts
{
    readonly Bytes32 _key = world.RandomId();
    readonly Instant _start = world.Loop.Now;

    public ModelShards.Replica Member => member;

    public Steward Steward => field ??= new Steward(this, world.Deals);

    public StorageStatusView Status { get; private set; } = new();

    public StewardOrders Orders { get; set; }

    public HashSet<ModelHolder> Unreachable { get; } = [];

    public bool IsDead { get; set; }

    /// <summary>The number of the call after which it crashes.</summary>
    public long CrashesAt { get; set; } = long.MaxValue;

    public long Calls { get; private set; }

    /// <summary>Rounds in a row without work.</summary>
    public int IdleRounds { get; set; }

    /// <summary>Above 1, its timeouts and grace periods pass too quickly.</summary>
    public double ClockRate { get; init; } = 1;

    public string Name => "n1";

    public Bytes32 Key => _key;

    public (int First, int Now) Level => world.Level;

    public RecoveryCipher Cipher => field ??= new(() => KeyRing.Of(new byte[32]), world.Loop.Random.Bytes);

    public uint AccountEpoch => 0;

    public StorageTuning Tuning => world.Tuning;

    public HolderClient Holders
        => field ??= new HolderClient(SendAsync, _key, world.Account, 0, world.Loop.Random.Bytes);

    public Instant Steady => _start + ((world.Loop.Now - _start) * ClockRate);

    public Instant? Agreed => world.Loop.Now + member.Skew;

    public async Task RunAsync()
    {
        while (true)
        {
            var pause = Tuning.RoundInterval;
            try
            {
                (var orders, Orders) = (Orders, StewardOrders.None);
                Status = await Steward.SurveyAsync(orders);
                pause = await Steward.WorkAsync();
                IdleRounds = pause == Tuning.RoundInterval ? IdleRounds + 1 : 0;
            }
            catch (StorageUnavailableException)
            {
                IdleRounds = 0;
            }
            await world.Loop.DelayAsync(pause.TotalSeconds);
        }
    }

    public Bytes32 RandomId() => world.RandomId();

    public PieceMask MaskOf(Bytes32 stripe) => StewardWorld.MaskOf(stripe);

    public async Task<T> QueryAsync<T>(Func<StripeCatalog, T> query)
    {
        var result = query(member.Catalog);
        await StepAsync(risk: 1);
        return result is CatalogSummary summary && world.Without == SafetyRule.RespectPins
            ? (T)(object)(summary with { Pins = [] })
            : result;
    }

    public async Task SyncAsync()
    {
        if (world.Without != SafetyRule.CatchUpBeforeDeciding)
            world.Shards.Sync(member);
        await StepAsync(risk: 2);
    }

    public Task ConfirmDeletedAsync(IEnumerable<BlobRef> blocks) => Task.CompletedTask;

    public async Task ReplicateAsync()
    {
        if (world.Without != SafetyRule.ReplicateBeforeActing)
            world.Shards.Replicate(member);
        await StepAsync(risk: 10);
    }

    public async Task WriteAsync(IReadOnlyList<OpBody> ops)
    {
        if (ops.Count == 0)
            return;
        var written = world.Shards.Append(member, ops);
        world.Ledger.OnIssued(written);
        await StepAsync(risk: 10);
        if (world.Without != SafetyRule.AwaitEachWrite)
            world.Shards.Replicate(member, written);
        await StepAsync(risk: 10);
    }

    public Task<ReadOnlyMemory<byte>> ReadBlockAsync(BlobRef block) => Task.FromResult(world.Read(member, block.Hash));

    /// <param name="risk">The weight of faults here; steps between a decision and its effect have the most.</param>
    async Task StepAsync(double risk)
    {
        var (random, chance) = (world.Loop.Random, risk * world.FaultRate);
        await world.Loop.DelayUpToAsync(random.Chance(chance) ? 20 : 0.01);
        if (IsDead |= ++Calls >= CrashesAt || random.Chance(chance / 4))
            await new TaskCompletionSource().Task;
    }

    async Task<HolderResult<HolderBytes>> SendAsync(
        HolderAddress address, byte[] head, ReadOnlyMemory<byte> body, TimeSpan timeout)
    {
        var holder = world.Holders.Find(one => one.Record.Key == address.Key)!;
        byte[] message = [.. head, .. body.Span];
        var amend = ModelHolder.RequestIn(message) as HolderRequest.Amend;
        var risk = amend is null ? 0.1 : amend.Changes.Dropped.Count > 0 ? 20 : 2;
        await StepAsync(risk);
        if (holder.DelaySeconds > 0)
            await world.Loop.DelayAsync(holder.DelaySeconds);
        if (holder.IsDown || Unreachable.Contains(holder))
            return new HolderFailure(HolderFault.Unreachable, "no route");
        if (!world.Loop.Random.Chance(risk * world.FaultRate))
            return new HolderBytes(await DeliverAsync(holder, message, amend));
        world.Loop.Start(async () =>
        {
            await world.Loop.DelayUpToAsync(20);
            await DeliverAsync(holder, message, amend);
        });
        return new HolderFailure(HolderFault.Unreachable, "timed out");
    }

    async Task<byte[]> DeliverAsync(ModelHolder holder, byte[] message, HolderRequest.Amend? amend)
    {
        if (amend is { Changes: { Added: [], Dropped: [] } } && world.Without == SafetyRule.ConfirmKeptCopy)
        {
            return HolderResponse.Success(writer
                => writer.Raw(world.Account.Signatures.Sign(holder.Options.Seed.Span, amend.Next.Digest().ToArray())));
        }
        var response = holder.Serve(_key, message, world.Loop.Now);
        if (amend is not { Changes.Dropped: [_, ..] dropped })
            return response;
        if (response is [(byte)HolderFault.Conflict] && world.Without == SafetyRule.DropOnlyAtKnownRevision)
            await world.AmendAsync(holder, [], dropped);
        world.Ledger.Check();
        return response;
    }
}
