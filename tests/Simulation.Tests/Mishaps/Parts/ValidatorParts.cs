using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Stripes;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.House;

namespace QuilActors.Simulation.Tests.Mishaps;

/// <summary>Each record is a new final frame, before which a ticket is sent. It is kept while a validator's own chain
/// reaches it, with every bond and with what tickets had been paid by then.</summary>
sealed class LedgerPart(ValidatorRole role) : Part("ledger and bonds", role.Cluster)
{
    readonly Dictionary<string, (ulong Number, UInt128 TicketUnits)> _frames = [];

    ulong Final => role.Market.Final!.Header.Number;

    public override async Task WriteAsync(SimNode node, string record)
    {
        var before = Final;
        role.SendTicket();
        await Cluster.SleepAsync(10);
        _frames[record] = Final > before ? (Final, role.TicketUnitsIn(role.Market.Final!))
            : throw Failure($"finality stays at {before}");
    }

    public override async Task<IEnumerable<string>> ReadAsync(SimNode node, string[] wanted)
    {
        if (role.Validators.Any(machine => role.Market.State.EscrowAt(machine.Owner).Bond != role.Market.Bond))
            throw Failure("a bond was burned");
        var all = await Task.WhenAll(role.Validators.Select(static machine => machine.StatusAsync()));
        return wanted.Where(record => all.Any(status => status.Final is { } final
            && final.Header.Number >= _frames[record].Number
            && role.TicketUnitsIn(final) >= _frames[record].TicketUnits));
    }
}

/// <summary>Each record is one more unit paid to a holder. It is kept while that has a voucher for it, and for no more
/// than the account has asked to pay.</summary>
sealed class VoucherPart(ValidatorRole role) : Part("vouchers", role.Cluster)
{
    const ulong ReserveUnits = 10_000;

    readonly Dictionary<string, ulong> _totals = [];

    SimHolder Holder => role.Network.Holders[0];

    public override async Task WriteAsync(SimNode node, string record)
    {
        var deal = Expect<ChainDeal>(
            role.Market.State.Deals.FirstOrDefault(one => one.Holder == Holder.Identity.PublicKey));
        var total = _totals[record] = (ulong)_totals.Count + 1;
        var answer = await Cluster.AskAsync(
            node, static one => one.Storage, new PayForWork(deal.Holder, deal.OpenedAt, total, ReserveUnits));
        if (answer is not WorkPayment { State: PaymentState.Paid })
            throw Failure(answer);
    }

    public override Task<IEnumerable<string>> ReadAsync(SimNode node, string[] wanted)
    {
        var held = Holder.StoredVoucher?.Total.Work ?? 0;
        var redeemed = role.Market.State.EscrowOf(Holder.Identity.PublicKey).Vouchers.Earned;
        return redeemed <= held && held <= (ulong)_totals.Count
            ? Task.FromResult(wanted.Where(record => _totals[record] <= held))
            : throw Failure($"{_totals.Count} units were paid, but {held} signed and {redeemed} redeemed");
    }
}

/// <summary>It works while every validator reads the market without a problem, and has the key that it names.</summary>
sealed class SigningKeyPart(ValidatorRole role) : Part("signing key and checkpoint", role.Cluster)
{
    public override async Task WriteAsync(SimNode node, string record)
    {
        foreach (var machine in role.Validators)
        {
            if ((await machine.StatusAsync()).View is not { Problem: null, Record: not null } and var view)
                throw Failure($"{machine.Node} is {view.State}: {view.Problem}");
        }
    }

    public override Task<IEnumerable<string>> ReadAsync(SimNode node, string[] wanted)
    {
        var named = role.Validators.Select(machine => role.RecordOf(machine).Key).Union(role.State.Committee.Keys);
        return named.All(key => role.Validators.Any(machine => machine.Ledger.Key?.PublicKey == key))
            ? Task.FromResult<IEnumerable<string>>(wanted) : throw Failure("the market names a key that nobody uses");
    }
}
