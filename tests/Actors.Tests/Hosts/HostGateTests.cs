using Akka.Actor;
using QuilActors.Actors.Apps;
using QuilActors.Actors.Hosts;
using QuilActors.Actors.Services;
using QuilActors.Actors.Tests.Apps;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Hosts;
using QuilActors.Protocols.Tests.Services.Hosts;
using QuilActors.Protocols.Wire;
using static QuilActors.Protocols.Tests.Services.Hosts.HostedWorld;

namespace QuilActors.Actors.Tests.Hosts;

public sealed class HostGateTests : VirtualTest
{
    readonly HostedWorld _world = new();
    readonly MemoryObjects _objects = new();
    readonly HostGate _gate;

    public HostGateTests()
        => _gate = new(Table(call => Task.FromResult(_world.Ask(call))), _objects, count => new byte[count]);

    Bytes32 Host => _world.Primary(Notes);

    [Fact]
    public void A_list_must_be_plain_and_well_formed_and_have_only_keys_of_histories()
    {
        var (host, draft) = (_world.Primary(Shop), _world.BeginSnapshot(Shop).Import);
        var (key, honest) = ($"{draft}{SharedContent.ListFolder}0000", new ListedObject($"{draft}data/0000", 1, false));
        byte[][] lies =
        [
            Formats.CompressedList.Encode([honest]), ObjectList.EncodePlain([honest])[..^1],
            ObjectList.EncodePlain([honest with { Key = honest.Key.PadRight(ObjectList.KeyBytesMax, '0') }]),
            ObjectList.EncodePlain([honest with { Key = "files/a" }]),
        ];

        Assert.All(lies,
            lie => Await(() => Assert.ThrowsAsync<Refusal>(() => _gate.PutAsync(host, key, lie, default))));
        Await(() => _gate.PutAsync(host, key, ObjectList.EncodePlain([honest]), default));
    }

    [Fact]
    public void The_eraser_spends_a_limited_turn_on_listed_objects_that_exist_in_the_history()
    {
        var (host, draft) = (_world.Primary(Shop), _world.BeginSnapshot(Shop));
        _world.Commit(draft, _world.UploadSnapshot(host, draft)).Open();
        var (list, foreign) = (draft.Import + SharedContent.ListFolder + "0000", _world.NextPrefix(Bank) + "0000");
        var keys = new ChunkObjects(_world.NextPrefix(Shop), 100, 0).Keys().ToList();
        _objects.Contents[list]
            = ObjectList.EncodePlain(keys.Append(foreign).Select(one => new ListedObject(one, 9, false)));
        keys[^3..].Append(foreign).ToList().ForEach(key => _objects.Contents[key] = [1]);
        _world.Ask(AppCalls.Remove(Shop, withData: true, purges: true)).Open();
        _world.Skip(35);
        var store = new DatabaseStore(Table(call => Task.FromResult(_world.Ask(call))), _objects, default);

        Assert.Equal((2, 1), (Erase(), Erase()));
        Erase();

        Assert.Equal([foreign], _objects.Contents.Keys);

        long Erase()
        {
            var due = DatabaseToolCalls.Read<DatabaseGarbage>(_world.Ask(DatabaseToolCalls.Collect(null))).Deletions;
            return Await(() => HistoryEraser.RunAsync(store, due, objectsMax: 2));
        }
    }

    [Fact]
    public void A_member_stores_the_segments_of_a_host_from_its_own_rows()
    {
        var (database, host) = (_world.Database(Notes), Host);
        var rows = _world.Rows.Under(DatabaseRows.BatchPrefix(database.Id)).SelectMany(row => row.Value!).ToArray();
        var ofHost = new MemoryObjects { IsOfHost = true };
        var store = new DatabaseStore(Table(call => _gate.CallAsync(host, call, default)), ofHost, default);

        Await(() => new LogWriter(store, _world.Lease(Notes), count => new byte[count]).StoreSegmentsAsync(database));

        var page = DatabaseJson.Default.Decode<LogPage>(_world.Ask(DatabaseCalls.Read(database.Id, 0)));
        Assert.Equal(rows,
            Await(() => _gate.GetAsync(host, Assert.Single(page.Segments).Key, default))!.Content.ToArray());
        Assert.Empty(_world.Rows.Under(DatabaseRows.BatchPrefix(database.Id)));
        Assert.Empty(ofHost.Contents);
        Assert.Equal(AppLeases.Fenced,
            Await(() => _gate.CallAsync(host, HostedCalls.StoreSegment(_world.Lease(Bank), 9), default)).Code);
    }

    [Fact]
    public void A_host_replaces_no_object_and_reaches_none_of_another_pool()
    {
        var (own, foreign) = (_world.NextPrefix(Notes) + "0000", _world.NextPrefix(Bank) + "0000");
        _objects.Contents[foreign] = [9];

        Await(() => _gate.PutAsync(Host, own, new byte[] { 1 }, default));
        Await(() => _gate.PutAsync(Host, own, new byte[] { 2 }, default));

        Func<Task>[] abuses =
        [
            () => _gate.GetAsync(Host, foreign, default),
            () => _gate.ListAsync(Host, DatabaseObjects.Prefix, after: null, default),
            () => _gate.PutAsync(Host, foreign[..^1] + "1", new byte[1], default),
        ];
        Assert.All(abuses,
            abuse => Assert.Equal(AppLeases.Fenced, Await(() => Assert.ThrowsAsync<Refusal>(abuse)).Code));
        Assert.Equal([[9], [1]], _objects.Contents.Values);
    }

    [Fact]
    public void At_the_limit_a_member_counts_what_the_history_really_has()
    {
        var (prefix, key) = (_world.NextPrefix(Notes), DatabaseRows.UploadsKey(_world.Database(Notes).Id));
        Await(() => _gate.PutAsync(Host, prefix + "0000", new byte[100], default));
        _objects.Contents[_world.NextPrefix(Bank) + "0000"] = [9];
        _world.Transact(tx =>
        {
            tx.Put(key, tx.Get<UploadRow>(key)! with { Bytes = 10 * DatabaseLimits.BytesMax });
            return true;
        });

        Await(() => _gate.PutAsync(Host, prefix + "0001", new byte[200], default));

        Assert.Equal(HostUploadBudget.CostOf(100) + HostUploadBudget.CostOf(200),
            _world.Transact(tx => tx.Get<UploadRow>(key))!.Bytes);
    }

    IActorRef Table(Func<Call, Task<Answer>> ask) => Sys.ActorOf(Props.Create(() => new FakeTable(ask)));

    sealed class FakeTable : ReceiveActor
    {
        public FakeTable(Func<Call, Task<Answer>> ask) => Receive<MakeCall>(
            made => Background.Pipe(() => ask(made.Call), Sender, success: answer => new CallAnswered(answer)));
    }
}
