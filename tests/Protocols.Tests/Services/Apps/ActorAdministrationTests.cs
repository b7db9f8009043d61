using System.Text;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Tests.Services.Apps;

public sealed class ActorAdministrationTests
{
    const string Line = """{"class":"Cart","id":"ann","state":{"a":["\ud83d",1.0],"b":null},"alarm":1900000000000}""";

    readonly ActorWorld _world = new();

    [Fact]
    public void An_import_can_be_repeated_and_overwrites_only_on_request()
    {
        Import(Parse(Line));
        Import(Parse($"[\r\n{Line.Replace(",", ",\r\n  ", StringComparison.Ordinal)}\r\n]"));
        _world.Begin().Put("c").Commit();
        var running = _world.Begin().Put("d");
        Assert.Equal(ActorAdministration.Exists, Assert.Throws<Refusal>(() => Import(Parse(Line))).Code);

        Import(Parse(Line), replaces: true);

        Assert.NotNull(running.Commit().Conflict);
        Assert.Equal(Line, Assert.Single(All<ActorDocument>(ActorCalls.Export, new("Cart", "ann"))).ToLine());
    }

    [Theory]
    [InlineData("""{"class":"Cart","id":"bob"}""", "must be JSON like")]
    [InlineData("""{"class":"Cart","id":"bob","state":{},"alram":1}""", "must be JSON like")]
    [InlineData("""{"class":"Cart","id":"\ud800","state":{}}""", "must be JSON like")]
    [InlineData("""{"class":"Cart","id":"bob","sta""", "must be JSON like")]
    [InlineData("""{"class":"a/b","id":"bob","state":{}}""", "the class 'a/b'")]
    [InlineData("""{"class":"Cart","id":"bob","state":{},"alarm":-1}""", "the alarm -1")]
    [InlineData(Line, "only once")]
    public void An_invalid_document_is_reported_with_its_line(string document, string message)
        => Assert.Matches($"^line 3: .*{message}",
            Assert.Throws<Refusal>(() => Parse($"{Line}\n\n{document}")).Message);

    [Fact]
    public void Pages_cover_each_actor_of_a_class_once_whatever_its_id()
    {
        string[] ids =
            ["\0", "/", "a", "a\0", "a/b", "😀", "\uffff", .. Enumerable.Range(0, 1_100).Select(n => $"{n}")];
        var document = Parse(Line)[0];
        Import([.. ids.Select(id => document with { Id = id })]);
        Import([document with { Class = "Car" }, document with { Class = "Cart$" }, document with { Class = "Carts" }]);

        Assert.Equal(ids.Order(StringComparer.Ordinal),
            All<ActorSummary>(ActorCalls.List, new("Cart")).Select(one => one.Actor.Id));
        Assert.Equal(ids.Length, All<ActorKey>(ActorCalls.Remove, new("Cart")).Count);
        Assert.Equal(["Car", "Cart$", "Carts"], All<ActorDocument>(ActorCalls.Export, new()).Select(one => one.Class));
    }

    [Fact]
    public void Actors_with_the_most_keys_are_replaced_within_the_size_of_a_transaction()
    {
        List<ActorDocument> With(int keys) => [.. "abc".Select(id => new ActorDocument("Cart", $"{id}",
            Enumerable.Range(0, keys).ToDictionary(n => $"{n}", _ => "1"u8.ToArray())))];

        Import(With(7_600));
        Import(With(7_601)[..1], replaces: true);
        Import(With(1), replaces: true);

        Assert.Equal([1, 1, 1], All<ActorSummary>(ActorCalls.List, new()).Select(one => one.Keys));
    }

    [Fact]
    public void Many_overdue_alarms_are_spread_over_ticks()
    {
        Import([.. Enumerable.Range(0, 250).Select(n => Parse(Line)[0] with { Id = $"{n}", Alarm = 0 })]);

        _world.Skip(1);
        Assert.Equal(200, _world.Count(ActorWorld.Queue));
        _world.Skip(1);
        Assert.Equal(250, _world.Count(ActorWorld.Queue));
    }

    static List<ActorDocument> Parse(string text) => ActorDocument.ParseAll(Encoding.UTF8.GetBytes(text));

    void Import(List<ActorDocument> documents, bool replaces = false)
    {
        while (documents.Count > 0)
        {
            var call = ActorCalls.Import(ActorWorld.Name, new(ActorAdministration.OneImport(documents), replaces));
            documents.RemoveRange(0, ActorCalls.Read<ActorBatch<ActorKey>>(_world.Ask(call)).Items.Count);
        }
    }

    List<T> All<T>(Func<string, ActorSelection, Call> call, ActorSelection which)
    {
        var page = ActorCalls.Read<ActorBatch<T>>(_world.Ask(call(ActorWorld.Name, which)));
        return [.. page.Items, .. page.Next is null ? [] : All<T>(call, which with { After = page.Next })];
    }
}
