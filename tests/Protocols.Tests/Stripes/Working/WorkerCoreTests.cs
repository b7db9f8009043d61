using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Tests.Consensus;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Stripes;

/// <summary>A worker with two cores, at which a task costs at most 213 units.</summary>
public sealed class WorkerCoreTests
{
    static readonly byte[] Module = new byte[WorkRequest.ChunkBytes + 1];
    static readonly byte[] Shared = SharedFiles.Pack([new("with/a", new byte[1])]);
    static readonly WasiTask Job
        = new(default, JoinedHash.Of(Module), ["program"], TaskLimits.Default.Fuel, 1 << 20, default, []);

    readonly TestHolder _holder = new(level: ChainLevel.Longevity);
    readonly List<AdmittedTask> _started = [];
    readonly WorkerCore _core;

    public WorkerCoreTests() => _core = new(new(2, default, 1_000), _started.Add);

    [Fact]
    public void A_task_gets_memory_only_with_the_price_an_advance_and_a_free_core()
    {
        var (poor, rich) = (DealWith(425), DealWith(1_000));
        Assert.Equal(WorkState.Declined, Run(rich, OrderOf(1) with { FuelPrice = 999 }));
        Assert.Equal(WorkState.Declined, Run(rich, OrderOf(1) with { Engine = NameOf(1) }));
        Assert.Equal(0, _core.View.StagedBytes);
        Assert.Equal([WorkState.Staging, WorkState.Unpaid, WorkState.Staging, WorkState.Busy],
            [Run(poor, OrderOf(1)), Run(poor, OrderOf(2)), Run(rich, OrderOf(1)), Run(rich, OrderOf(2))]);
    }

    [Fact]
    public void Blobs_are_sent_once_and_serve_only_their_own_account_like_results()
    {
        var (deal, other) = (DealWith(1_000), DealWith(1_000));
        Assert.Equal([4, 1], [Upload(deal, OrderOf(1)), Upload(deal, OrderOf(2))]);
        Assert.Equal("with/a", Assert.Single(_started[1].Decode()!.Shared).Path);
        _core.Finish(_started[0], new(new byte[5], Cost: 20), default);

        Assert.Equal([0, 5, 0],
            new[] { other, deal, deal }.Select(one => _core.Fetch(one, new(NameOf(1)), default).Length));
        Assert.Equal((4, 980), (Upload(other, OrderOf(3)), deal.Core.Billing.WorkBalance));
    }

    [Fact]
    public void Only_its_account_cancels_a_task_which_keeps_its_core_until_it_stops_and_costs_an_eighth()
    {
        var (deal, other) = (DealWith(1_000), DealWith(1_000));
        Upload(deal, OrderOf(1));
        Run(deal, OrderOf(2));
        Assert.Equal([null, null, _started[0]], [
            _core.Cancel(other, new(NameOf(1))), _core.Cancel(deal, new(NameOf(2))), _core.Cancel(deal, new(NameOf(1))),
        ]);
        Assert.Equal(1, _core.View.Running);

        _core.Finish(_started[0], new(new byte[5], Cost: 200), default);
        Assert.Equal((0, 1_000 - (2 * 26)), (_core.View.Running, deal.Core.Billing.WorkBalance));
        Assert.True(_core.Fetch(deal, new(NameOf(1)), default).IsEmpty);
    }

    [Fact]
    public void No_advance_is_taken_from_an_allowance_that_is_about_to_return()
    {
        var account = _holder.Chain.Party();
        _holder.Chain.Apply(
            account, TestMarket.Limit(account, _holder.Party, 8) with { Allowance = 1_000, ReadPrice = 5 << 10 });
        _holder.Chain.Apply(account, new ReleaseAllowance(account.Key, _holder.Party.Key, 0, 1_000));
        _holder.Send(account, new HolderRequest.Status(default));
        _holder.Run(1);
        Assert.Equal([HolderFault.Conflict, HolderFault.Conflict, HolderFault.None],
            [Pay(reads: 0, work: 5), Pay(reads: 6, work: 0), Pay(reads: 5, work: 0)]);

        HolderFault Pay(ulong reads, ulong work) => _holder.Send(
            account, new HolderRequest.Pay(_holder.Chain.VoucherOf(account, _holder.Party, reads, work)));
    }

    [Fact]
    public void A_task_with_more_fuel_than_was_ordered_does_not_run()
    {
        Upload(DealWith(1_000), OrderOf(1) with { Fuel = 1 });
        Assert.Null(Assert.Single(_started).Decode());
    }

    [Fact]
    public void A_module_under_the_hash_of_another_does_not_run()
    {
        Upload(DealWith(1_000), OrderOf(1));
        _started[0].Module.Content[0]++;
        Assert.Null(_started[0].Decode());
    }

    [Fact]
    public void An_upload_of_one_chunk_a_minute_loses_its_core_after_ten()
    {
        var (deal, now, chunk) = (DealWith(1_000), default(Instant), new byte[WorkRequest.ChunkBytes]);
        var status = _core.Run(deal, OrderOf(1) with { Task = new(NameOf(1), 99 * chunk.Length) }, now);
        while (status.State == WorkState.Staging)
        {
            _core.Expire(now += WorkerCore.Patience);
            status = _core.Stage(deal, new(NameOf(1), 0, status.Bytes, chunk), now);
        }
        Assert.Equal(WorkerCore.TransferTimeMax + WorkerCore.Patience, now - default(Instant));
    }

    [Fact]
    public void Uploads_that_stall_lose_their_cores_are_charged_and_leave_a_bounded_cache()
    {
        var (deal, now) = (DealWith(1_000), default(Instant));
        for (byte i = 1; i < 7; i++)
        {
            _core.Run(deal, OrderOf(i) with { Module = new(NameOf(i), TaskLimits.DataBytesMax) }, now);
            _core.Stage(deal, new(NameOf(i), 0, 0, new byte[1]), now += WorkerCore.Patience);
            _core.Expire(now += TimeSpan.FromSeconds(1));
        }
        Assert.Equal((0, 1_000 - (6 * 26)), (_core.View.Running, deal.Core.Billing.WorkBalance));
        Assert.InRange(_core.View.StagedBytes, 1, WorkerCore.CacheBytesMax);
        _core.Expire(now + TimeSpan.FromHours(1));
        Assert.Equal(0, _core.View.StagedBytes);
    }

    [Fact]
    public void An_account_that_has_used_its_time_for_compiling_may_run_only_known_modules()
    {
        var deal = DealWith(1_000);
        Upload(deal, OrderOf(1));
        _started[0].Module.IsCompiled = true;
        _core.Finish(_started[0], new(default, 1, TimeSpan.FromMinutes(10)), default);
        Assert.Equal(WorkState.Busy, Run(deal, OrderOf(2) with { Module = new(NameOf(2), 1) }));
        Assert.Equal(WorkState.Staging, Run(deal, OrderOf(2)));
    }

    [Fact]
    public void An_order_beyond_the_limits_is_malformed()
    {
        var (account, order) = (_holder.Account(), OrderOf(1));
        var largest = new WorkBlob(default, TaskLimits.ModuleBytesMax);
        Assert.Equal(HolderFault.None, _holder.Send(account, order with { Module = largest }));
        WorkRequest[] bad = [order with { Fuel = -1 }, order with { Time = TimeSpan.FromHours(1) },
            order with { Module = new(default, largest.Length + 1) },
            order with { Module = new(default, -1) }, order with { Shared = new(default, TaskLimits.EncodedBytesMax) }];
        Assert.All(bad, one => Assert.Equal(HolderFault.Malformed, _holder.Send(account, one)));
    }

    [Fact]
    public void A_signature_covers_the_task_and_the_result()
    {
        var (key, scheme) = (_holder.Party.Key, SignatureScheme.Ed25519);
        var signed = SignedResult.Issue(NameOf(1), new(WasiOutcome.Ok, 0, 1, []), _holder.Accounts.Options);
        Assert.True(signed.IsSignedBy(key, NameOf(1), scheme));
        Assert.False(signed.IsSignedBy(key, NameOf(2), scheme));
        Assert.False((signed with { Result = signed.Result with { Fuel = 2 } }).IsSignedBy(key, NameOf(1), scheme));
    }

    static Bytes32 NameOf(byte number) => JoinedHash.Of([number]);

    static WorkRequest.Run OrderOf(byte ticket) => new(new(NameOf(ticket), Job.Encode().Length),
        new(Job.Module, Module.Length), new(NameOf(98), Shared.Length), default, 1_000, Job.Fuel, TimeSpan.Zero);

    HeldDeal DealWith(ulong advance)
    {
        var account = _holder.Chain.Party();
        _holder.Chain.Apply(account, TestMarket.Limit(account, _holder.Party, 8) with { Allowance = advance });
        _holder.Send(account, new HolderRequest.Status(default));
        _holder.Run(1);
        _holder.Send(account, new HolderRequest.Pay(_holder.Chain.VoucherOf(account, _holder.Party, 0, advance)));
        return _holder.Accounts.Find(account.Key)!;
    }

    WorkState Run(HeldDeal deal, WorkRequest.Run order) => _core.Run(deal, order, default).State;

    /// <returns>The number of chunks that the worker has asked for.</returns>
    int Upload(HeldDeal deal, WorkRequest.Run order)
    {
        ReadOnlyMemory<byte>[] blobs = [Job.Encode(), Module, Shared];
        var chunks = 0;
        for (; _core.Run(deal, order, default) is (WorkState.Staging, var blob, var offset); chunks++)
            _core.Stage(deal, new(order.Ticket, blob, offset, WorkRequest.ChunkOf(blobs[blob], offset)), default);
        return chunks;
    }
}
