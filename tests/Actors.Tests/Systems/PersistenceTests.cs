using Akka.Actor;
using Akka.Persistence;
using QuilActors.Actors.Systems;
using QuilActors.Storage.Events;
using QuilActors.Storage.Plugins;
using QuilActors.TestKit.VirtualTime;

namespace QuilActors.Actors.Tests.Systems;

/// <summary>What persistent actors get from a journal that refuses, fails or was written by two.</summary>
public sealed class PersistenceTests
{
    readonly VirtualClock _clock = new();
    readonly MemoryJournal _journal = new();
    readonly MemorySnapshots _snapshots = new();
    readonly List<string> _told = [];
    int _sum;

    [Fact]
    public void An_actor_goes_on_where_its_events_end()
    {
        Tell(Start(), 1, 2, 3);
        Tell(Start(), 4);
        Start();
        Assert.Equal(10, _sum);
    }

    [Fact]
    public void A_writer_whose_lease_is_gone_is_stopped_and_stores_nothing()
    {
        _journal.SetLease(7, 1);
        var old = Start(epoch: 1);
        Tell(old, 1);
        _journal.SetLease(7, 2);
        Tell(old, 2);
        Assert.Contains("stopped", _told);
        Start(epoch: 2);
        Assert.Equal(1, _sum);
    }

    [Fact]
    public void An_event_without_codec_is_refused_and_the_actor_goes_on()
    {
        var actor = Start();
        Tell(actor, new object(), 4);
        Assert.Contains("rejected", _told);
        Assert.DoesNotContain("stopped", _told);
        Assert.Equal(4, _sum);
    }

    [Fact]
    public void Deleted_events_that_no_snapshot_holds_fail_the_recovery_by_name()
    {
        Tell(Start(), 1, 2, 3);
        Assert.True(_journal.DeleteTo("sum", 2).AsTask().IsCompletedSuccessfully);
        Start();
        Assert.Contains(_told, line => line.Contains("events 1 to 2 of sum are deleted", StringComparison.Ordinal));
    }

    [Fact]
    public void A_snapshot_that_cannot_be_read_is_passed_over_for_the_one_before()
    {
        var actor = Start();
        Tell(actor, 1, "save", 2, "save", 3);
        Assert.True(_snapshots.Save(Newest() with { Manifest = "?" }).AsTask().IsCompletedSuccessfully);
        _told.Clear();
        Start();
        Assert.Equal(6, _sum);
        Assert.Contains("from 1", _told);
    }

    SnapshotRow Newest() => _snapshots.Load("sum", SnapshotSelectionCriteria.Latest).AsTask().Result!;

    IActorRef Start(long epoch = 0)
    {
        var system = _clock.Start("test", new EventStoresSetup(_journal, _snapshots));
        var actor = system.ActorOf(NodeProps.Of(() => new Summing(this, epoch)));
        _clock.Advance(TimeSpan.FromSeconds(1));
        return actor;
    }

    void Tell(IActorRef actor, params object[] messages)
    {
        foreach (var message in messages)
            actor.Tell(message, ActorRefs.NoSender);
        _clock.Advance(TimeSpan.FromSeconds(1));
    }

    sealed class Summing : EventSourcedActor
    {
        readonly PersistenceTests _test;
        readonly long _epoch;

        public Summing(PersistenceTests test, long epoch)
        {
            (_test, _epoch) = (test, epoch);
            _test._sum = 0;
            Recover<SnapshotOffer>(offer =>
            {
                _test._sum = (int)offer.Snapshot;
                _test._told.Add($"from {offer.Metadata.SequenceNr}");
            });
            Recover<int>(number => _test._sum += number);
            Command<int>(number => Persist(number, stored => _test._sum += stored));
            Command<string>(text => text == "save", _ => SaveSnapshot(_test._sum));
            Command<SaveSnapshotSuccess>(_ => { });
            CommandAny(other => Persist(other, static _ => { }));
        }

        public override string PersistenceId => "sum";

        protected override int? Shard => _epoch == 0 ? null : 7;

        protected override long Epoch => _epoch;

        protected override void PostStop() => _test._told.Add("stopped");

        protected override void OnPersistRejected(Exception cause, object @event, long sequenceNr)
            => _test._told.Add("rejected");

        protected override void OnRecoveryFailure(Exception reason, object? message = null)
            => _test._told.Add(reason.Message);
    }
}
