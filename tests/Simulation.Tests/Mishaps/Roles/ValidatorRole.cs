using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Validating;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Stripes;
using QuilActors.TestKit.Sim.House;

namespace QuilActors.Simulation.Tests.Mishaps;

/// <summary>A fair launch whose founder has left it to four validators, and an account that rents their disks.
/// </summary>
sealed class ValidatorRole : Role
{
    public const string KeysStay = "signing-keys-stay";

    const uint Count = 4;

    readonly SimMiner _miner;

    public ValidatorRole(ulong seed) : base(seed, 1, HouseSettings.FastAging)
    {
        Market = new SimMarket(World, Network, isFairLaunch: true);
        _miner = new SimMiner(Network, Market.File.Genesis, World.Stream("miner").Bytes(32));
        Parts.AddRange([new ObjectPart("rented pieces", Cluster), new LedgerPart(this), new SigningKeyPart(this)]);
        Parts.Add(new VoucherPart(this));
        Commands["quil validator resume --force"] = ResumeAsync;
        Commands["quil market file"] = _ => PublishFileAsync();
        // The clocks are right by now, and the same message says to wait.
        Commands["timedatectl set-ntp true"] = static trial => trial.LetPass(TimeSpan.FromDays(1));
    }

    public SimMarket Market { get; }

    public IEnumerable<ValidatorMachine> Validators => Machines.Cast<ValidatorMachine>();

    public ValidatorState State => Market.Final!.State.Validators;

    public Validator RecordOf(ValidatorMachine machine) => State.Registry.Find(machine.Owner)!;

    public override async Task SetUpAsync()
    {
        await base.SetUpAsync();
        await Market.OpenAsync();
        await Market.OpenConsensusAsync(Count);
        for (var i = 0; i < Count; i++)
        {
            var seller = Market.StartSeller(Market.File, validates: true);
            Machines.Add(new ValidatorMachine(this, seller));
            await Market.PayAsync(seller.Identity.PublicKey, Market.Bond);
        }
        await Market.PayAsync(new AccountKey(Network.ClusterKey.Span).PublicKey, 10_000_000);
        await Clients.UntilAsync("all register", () => State.Registry.Count == Count);
        await JoinAsync(Market.File);
        await CommandAsync<StorageStatusView>(new SetStorageCode("2/4"));
        await Clients.RequireAsync("before the handover", Parts[..1], Cluster.Nodes);
        await Clients.UntilAsync("the founder has no seat", () => State is { IsOpen: true, Committee.FounderSeats: 0 });
        Market.Node.Remove();
        SendTicket();
        await Clients.UntilAsync("a ticket is paid", () => TicketUnitsIn(Market.Final!) > 0);
        World.Every(TimeSpan.FromSeconds(1), WatchKeys);
    }

    public UInt128 TicketUnitsIn(FinalMarket final) => final.State.Market.EscrowOf(_miner.Key).Tickets.Units;

    /// <summary>Gives a winner on the newest final frame to the validators that run.</summary>
    public void SendTicket()
    {
        var (header, market) = (Market.Final!.Header, Market.State);
        var round = new MarketHead(header.Number, header.Timestamp, market.Summary) { Selector = header.Selector() }
            .TicketRound(Market.File.Genesis.Profile.Tickets)!;
        var submit = new SubmitRequest(_miner.Sign(_miner.Win(round), round.LastFrame));
        foreach (var node in Validators.Select(static machine => machine.Ledger.Node).Where(static node => node.IsUp))
            node.System!.ActorSelection("/user/consensus").Tell(submit, ActorRefs.NoSender);
    }

    public override Task ChooseVictimAsync() => ChooseVictimAsync(spared: null);

    /// <summary>Puts first a validator without which the others keep a quorum.</summary>
    public async Task ChooseVictimAsync(Machine? spared)
    {
        await Clients.UntilAsync("a validator is dispensable", () => Validators.Any(IsDispensable));
        var victim = Validators.First(IsDispensable);
        Machines.Remove(victim);
        Machines.Insert(0, victim);

        bool IsDispensable(ValidatorMachine machine)
            => machine != spared && RecordOf(machine) is { Seats: 1 or 2, Draws: 0 };
    }

    /// <summary>Also clears what a trial leaves behind, since the next one may use this market.</summary>
    public override Task DropCachesAsync()
    {
        foreach (var machine in Validators)
        {
            machine.Kill();
            machine.SetFull(false);
            machine.PutBack = null;
            machine.Start();
        }
        return Task.CompletedTask;
    }

    public async Task RenewCheckpointsIfAdvisedAsync()
    {
        if ((await HealthAsync(Machines)).Any(line => line.Contains("`quil market file", StringComparison.Ordinal)))
            await PublishFileAsync();
    }

    void WatchKeys()
    {
        foreach (var machine in Validators.Where(machine => machine.TakeDeletedKey() == RecordOf(machine).Key))
            World.Break(KeysStay, $"{machine.Node} has deleted the key that the market names, and its chain");
    }

    async Task ResumeAsync(Trial trial)
    {
        await trial.RestartAsync(static machine => ((ValidatorMachine)machine).PutBack?.Invoke());
        foreach (var machine in trial.Victims.Cast<ValidatorMachine>())
            Part.Expect<KeyOrderDone>(await machine.Seller.AskAsync("validator", KeyOrder.ForceResume));
    }

    Task<PurchaseView> JoinAsync(MarketFile file)
        => CommandAsync<PurchaseView>(new JoinMarket(file.ToJson(), 40 * SimMarket.RentPerMiB));

    /// <summary>Only the light clients get the file: the account, and validators without a seat.</summary>
    async Task PublishFileAsync()
    {
        var seated = Validators.Where(machine => RecordOf(machine).Seats > 0).ToList();
        await UntilRenewedAsync("the seats need no file", async ()
            => (await Task.WhenAll(seated.Select(static one => one.HealthAsync()))).SelectMany(static lines => lines));
        var file = MarketFile.Parse(Market.Final!.Renew(Market.File, static _ => true).ToJson());
        foreach (var candidate in Validators.Except(seated))
            candidate.Seller.Holder.Checkpoints.NewFile = file;
        await JoinAsync(file);
        await UntilRenewedAsync("the file is used", async () => await HealthAsync(Machines));
    }

    Task UntilRenewedAsync(string what, Func<Task<IEnumerable<string>>> health) => Clients.InsistAsync(what, async () =>
    {
        if ((await health()).Any(static line => line.Contains(MarketChecker.NeedsFile, StringComparison.Ordinal)))
            throw Part.Failure("a checkpoint is still expired");
    });
}
