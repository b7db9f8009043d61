using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Market;
using QuilActors.Actors.Stripes;
using QuilActors.Actors.Validating;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.House;
using Xunit.Abstractions;

namespace QuilActors.Simulation.Tests;

/// <summary>Whole nodes: a founder, an account, and holders that validate. No validator has a cluster key.</summary>
[Trait("speed", "slow")]
public sealed class OpenConsensusTests(ITestOutputHelper output) : IDisposable
{
    const uint Validators = 4;

    static readonly TimeSpan Patience = TimeSpan.FromMinutes(20);

    readonly RecoveryWorld _sim = new(intervalSeconds: 120, holders: 0);

    SimMarket Market => field ??= new SimMarket(_sim.World, _sim.Network, ChainLevel.Safety);

    ValidatorState State => Market.Final!.State.Validators;

    ulong Frame => Market.Final?.Header.Number ?? 0;

    MarketFile CurrentFile => MarketFile.Parse(Market.Final!.Renew(Market.File, static _ => true).ToJson());

    StorageStatusView Storage => ((HouseView)_sim.Member.View!).Feed!.Storage;

    public void Dispose() => _sim.Dispose();

    /// <summary>One history, because a snapshot needs a chain of more than a thousand frames.</summary>
    [Fact]
    public void A_market_outlives_its_founder_and_the_disks_of_its_validators()
    {
        HandOver();
        Market.Node.Remove();
        var early = CurrentFile;
        var newcomer = PayStoreAndJoin();
        newcomer.Node.Crash(CrashMode.KeepJournal);
        RestartAll();
        RaiseLevel();
        RestoreBackup();
        Until("the seats have a snapshot", () => Frame > ConsensusLimits.ReelFrames + 300);
        WipeAndStartFromSnapshot();
        ReturnAfterExpiry(newcomer);
        Leave();

        _sim.Backup();
        _sim.KillMembers();
        _sim.Restore(market: early);
        Assert.Equal(("before", "after"), (_sim.Get("a"), _sim.Get("b")));
        Assert.All(State.Registry, one => Assert.Equal(Market.Bond, Market.State.EscrowAt(one.Owner).Bond));
    }

    [Fact]
    public void Validators_name_their_mishaps_and_keep_their_keys_and_bonds()
    {
        HandOver();
        Market.Node.Remove();
        _sim.KillMembers();
        MoveAllUnannounced();
        MoveAsPlanned();
        LoseChoice();
        AnnounceClosedPort();
        SetClockAhead();
        StayAwayUntilExpiry();
        YieldToAnotherCopy();
        RecoverAlone();
        Assert.All(State.Registry, one => Assert.Equal(Market.Bond, Market.State.EscrowAt(one.Owner).Bond));
    }

    void MoveAllUnannounced()
    {
        foreach (var holder in _sim.Holders)
            Restart(holder, static validator => validator.Copy());
        _sim.Run(30);
        foreach (var holder in _sim.Holders)
        {
            Assert.False(holder.Validator!.Node.IsUp);
            ExpectProblem(holder, "`quil validator resume --force`");
            Ask<KeyOrderDone>(holder, "validator", KeyOrder.ForceResume);
        }
        ExpectFinality();
    }

    void MoveAsPlanned()
    {
        var holder = _sim.Holders.MaxBy(one => RecordOf(one).Seats)!;
        Ask<KeyOrderDone>(holder, "validator", KeyOrder.Move);
        ExpectProblem(holder, "moved away");
        Restart(holder, static validator => validator.Copy());
        ExpectProblem(holder, "`quil validator resume`");
        Ask<KeyOrderDone>(holder, "validator", KeyOrder.Resume);
        ExpectFinality();
        Assert.Equal((int)Validators, State.Keys.Count);
    }

    void LoseChoice()
    {
        var holder = Minor();
        Restart(holder, static validator => validator.Choice = ValidatorChoice.None);
        ExpectProblem(holder, "`quil validator init`");
        Ask<ValidatorStatusRead>(holder, "validator", new GetValidatorStatus(Choice: ValidatorChoice.Validate));
        ExpectFinality();
    }

    void AnnounceClosedPort()
    {
        var holder = Minor();
        var closed = $"{SimNetwork.AddressOf(holder.Validator!.Node) with { Port = 9 }}";
        holder.Validator.Announced = closed;
        ExpectProblem(holder, $"cannot be reached at {closed}");
        holder.Validator.Announced = null;
        Until("it is reached again", () => StatusOf(holder).View.Problem is null);
    }

    void SetClockAhead()
    {
        var (holder, soon) = (Minor(), TimeSpan.FromMilliseconds(1));
        _sim.World.At(_sim.World.Now + soon).ClockJump(holder.Validator!.Node, TimeSpan.FromMinutes(2));
        ExpectProblem(holder, "clock is 120 s ahead");
        _sim.World.At(_sim.World.Now + soon).ClockJump(holder.Validator.Node, TimeSpan.FromMinutes(-2));
        ExpectFinality();
    }

    void StayAwayUntilExpiry()
    {
        var seated = Minor();
        _sim.Holders.ToList().ForEach(Stop);
        _sim.Run(500);
        _sim.Holders.ToList().ForEach(static holder => holder.Node.Start());
        var frame = Frame;
        Until("it reads the market again", () => StatusOf(seated).View.Frame > frame);
    }

    /// <summary>The test registers a key, as a second copy does.</summary>
    void YieldToAnotherCopy()
    {
        var (holder, other) = (Minor(), _sim.Network.NewSigningKey("copy"));
        var (own, client, keys) = (holder.Validator!.Key, ClientOf(holder), State.Keys.Count);
        var request = RegisterValidator.Create(Market.File.Filter, holder.Identity.PublicKey, RecordOf(holder).Sequence,
            other.Seed.Span, holder.Validator.Addresses, _sim.Network.Signatures);
        Await(() => client.SubmitAsync(
            request, Market.Final!.Seats.Head, holder.Identity.PublicKey, one => one.Signed(holder.Identity.Seed)));
        ExpectProblem(holder, "another copy");
        Until("it has stood down", () => !holder.Validator.Node.IsUp);
        Assert.Equal((own, keys + 1), (holder.Validator.Key, State.Keys.Count));

        Ask<KeyOrderDone>(holder, "validator", KeyOrder.Rekey);
        Until("it has a new key", () => holder.Validator.Key != own);
        Assert.Equal(RecordOf(holder).Key, holder.Validator.Key!.PublicKey);
    }

    void RecoverAlone()
    {
        var survivor = _sim.Holders.Where(one => State.Committee.Keys.Contains(one.Validator!.Key!.PublicKey))
            .MinBy(one => RecordOf(one).Seats)!;
        Until("it follows the chain", () => StatusOf(survivor).Final is not null);
        _sim.Holders.Except([survivor]).ToList().ForEach(Stop);
        var (genesis, ledger) = (Market.File.Genesis, StatusOf(survivor).Ledger!);
        var recovery = SeatRecovery.Of(
            genesis, ledger.Validators, [survivor.Identity.Address.ToShortString()], ledger.View.Head + 32);
        Restart(survivor, _ => genesis.Adopt(recovery, ledger.View.Head));
        Until("it reads the recovered market", () => StatusOf(survivor).View.Frame > recovery.From);
    }

    void ExpectFinality()
    {
        var frame = Frame;
        Until("finality goes on", () => Frame > frame + 24);
    }

    void ExpectProblem(SimHolder holder, string text)
        => Until(text, () => StatusOf(holder).View.Problem?.Contains(text, StringComparison.Ordinal) == true);

    ValidatorStatusRead StatusOf(SimHolder holder)
        => Ask<ValidatorStatusRead>(holder, "validator", new GetValidatorStatus());

    void HandOver()
    {
        Await(Market.OpenAsync);
        Await(() => Market.OpenConsensusAsync(Validators));
        for (var i = 0; i < Validators; i++)
        {
            var holder = Market.StartSeller(Market.File, validates: true);
            Await(() => Market.PayAsync(holder.Identity.PublicKey, Market.Bond));
        }
        Await(() => Market.PayAsync(new AccountKey(_sim.Network.ClusterKey.Span).PublicKey, 1_000_000));
        Until("all have registered", () => State.Registry.Count == Validators);
        Assert.All(_sim.Holders, holder => Assert.False(holder.Validator!.Node.IsUp));
        _sim.Storage<PurchaseView>(new JoinMarket(Market.File.ToJson(), 40 * SimMarket.RentPerMiB));
        _sim.Storage<StorageStatusView>(new SetStorageCode("2/4"));
        _sim.Put("a", "before");
        Until("the founder has no seat", () => State is { IsOpen: true, Committee.FounderSeats: 0 });
    }

    SimHolder PayStoreAndJoin()
    {
        var (payer, newcomer) = (_sim.Holders.MaxBy(one => RecordOf(one).Pay.Units)!, Market.StartSeller(CurrentFile));
        var client = ClientOf(payer);
        _sim.Put("b", "after");
        for (var isSent = false; !isSent; _sim.Run(40))
        {
            var coins = _sim.World.Await(() => client.CoinsAsync(payer.Identity.Address), Patience).Value!;
            var step = coins.ToFunds(client.Genesis.Profile, 0).Next(newcomer.Identity.Address, Market.Bond)!.Body;
            Assert.Null(_sim.World.Await(() => client.SubmitAsync(
                step, coins.Head, payer.Identity.PublicKey, one => one.Signed(payer.Identity.Seed)), Patience));
            isSent = step is Transfer or Pay;
        }
        Until("the newcomer has an offer", () => Market.State.OfferOf(newcomer.Identity.PublicKey) is not null);
        Until("the object is on the holders", () => Storage.UnstripedBytes == 0);
        Assert.Equal("after", _sim.Get("b"));
        return newcomer;
    }

    /// <summary>Their files name only the founder, so they need their stored checkpoints and addresses.</summary>
    void RestartAll()
    {
        var (keys, frame, paid) = (State.Keys.Count, Frame, Storage.Market!.PaidUnits);
        _sim.Member.Crash(CrashMode.LoseUnsynced);
        foreach (var holder in _sim.Holders.SkipLast(1))
            Restart(holder, static _ => { });
        _sim.Member.Start();
        Until("finality and rent resume", () => Frame > frame + 100 && Storage.Market?.PaidUnits > paid);
        Assert.Equal(keys, State.Keys.Count);
    }

    void RaiseLevel()
    {
        var first = _sim.Holders.SkipLast(1).MaxBy(one => RecordOf(one).Seats)!;
        Vote(first);
        Until("the first vote is known", () => Market.Final!.Level is { Supporters.Count: 1, RisesAt: 0 });
        Vote(first, level: 0);
        Until("it is withdrawn", () => Market.Final!.Level.Supporters.Count == 0 && RecordOf(first).Seats > 0);
        foreach (var holder in _sim.Holders.SkipLast(1))
            Vote(holder);
        Until("the notice has begun", () => Market.Final!.Level.RisesAt > 0);
        Assert.Equal(ChainLevel.Safety, Market.Final!.State.Level);
        Until("the level has risen, one at a time", () => Market.Final!.State.Level == ChainLevel.Highest);

        void Vote(SimHolder holder, int level = ChainLevel.Highest)
            => Ask<ValidatorStatusRead>(holder, "validator", new GetValidatorStatus(Level: level));
    }

    void RestoreBackup()
    {
        var backups = _sim.Holders.SkipLast(1).ToDictionary(one => one, one => one.Validator!.Node.Backup());
        _sim.Run(30);
        var holder = Minor();
        ExpectNewKey(holder, validator => validator.Node.ReplaceDisk(backups[holder]));
    }

    void WipeAndStartFromSnapshot()
    {
        var (holder, snapshot, inherited) = (Minor(), 0UL, 0UL);
        holder.Validator!.Node.ForeignObserver += message =>
        {
            snapshot = (message as InstallChainStart)?.Start.Root.Number ?? snapshot;
            inherited = (message as FinalMarketRead)?.Final?.SeatTrail.InheritedUpTo ?? inherited;
        };
        ExpectNewKey(holder, static validator => validator.Key = null);
        Assert.NotEqual(0UL, snapshot);
        Assert.Equal(snapshot, inherited);
    }

    void ExpectNewKey(SimHolder holder, Action<SimValidator> changeDisk)
    {
        var (old, signers) = (holder.Validator!.Key!.Address, new HashSet<Bytes32>());
        holder.Validator.Node.ForeignObserver += message =>
        {
            if (message is StoreProposal proposal)
                signers.Add(proposal.Frame.Header.Prover);
        };
        Restart(holder, changeDisk);
        Until("it leads with a new key", () => signers.Count > 0 && State.Committee.Find(old) is null);
        Assert.Equal([holder.Validator.Key!.Address], signers);
        Assert.NotEqual(old, holder.Validator.Key.Address);
    }

    void ReturnAfterExpiry(SimHolder holder)
    {
        holder.Node.Start();
        _sim.Run(10);
        Assert.Contains("get a current market.json", Problem(), StringComparison.Ordinal);
        holder.Checkpoints.NewFile = CurrentFile;
        Until("the new file is used", () => Problem() is null);

        string? Problem() => Ask<HolderProcessView>(holder, "holder", new GetHolderView()).Market!.Problem;
    }

    void Leave()
    {
        var holder = Minor();
        Ask<ValidatorStatusRead>(holder, "validator", new GetValidatorStatus(Choice: ValidatorChoice.Leave));
        Until("it has stopped following", () => !holder.Validator!.Node.IsUp);
        Assert.Equal((ValidatorStatus.Left, 0), (RecordOf(holder).Status, RecordOf(holder).Seats));
    }

    /// <summary>A seated validator without which the others keep a quorum.</summary>
    SimHolder Minor()
    {
        SimHolder? found = null;
        Until("a validator is dispensable", () => (found = _sim.Holders.Take((int)Validators)
            .FirstOrDefault(one => RecordOf(one) is { Seats: 1 or 2, Draws: 0 })) is not null);
        return found!;
    }

    static void Stop(SimHolder holder)
    {
        holder.Node.Crash(CrashMode.LoseUnsynced);
        holder.Validator!.Node.Crash(CrashMode.LoseUnsynced);
    }

    static void Restart(SimHolder holder, Action<SimValidator> changeDisk)
    {
        Stop(holder);
        changeDisk(holder.Validator!);
        holder.Node.Start();
    }

    Validator RecordOf(SimHolder holder) => State.Registry.Find(holder.Identity.Address)!;

    IMarketClient ClientOf(SimHolder holder) => Ask<HolderChain>(holder, "holder", new GetHolderChain()).Client!;

    T Ask<T>(SimHolder holder, string actor, object question) => _sim.World.Await(
        () => Asking.Ask<T>(((ExtendedActorSystem)holder.Node.System!).Guardian.GetChild([actor]), question, Patience),
        Patience);

    void Await(Func<Task> work) => _sim.World.Await(async () =>
    {
        await work();
        return true;
    }, Patience);

    void Until(string what, Func<bool> holds)
    {
        for (var end = _sim.World.Now + Patience; !holds(); _sim.Run(2))
        {
            if (_sim.World.Now > end)
            {
                var validators = _sim.Holders.Where(static one => one.Validator is not null && one.Node.IsUp)
                    .Select(one => StatusOf(one).View);
                Assert.Fail(string.Join<object>('\n', [what, .. validators, .. _sim.World.ToldLines]));
            }
        }
        output.WriteLine($"frame {Frame}: {what}");
    }
}
