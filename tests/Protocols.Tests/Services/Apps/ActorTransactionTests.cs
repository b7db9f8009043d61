using System.Text;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Tests.Services.Apps;

public sealed class ActorTransactionTests
{
    const string List = "storage.list";

    readonly ActorWorld _world = new();

    [Fact]
    public void Reads_and_listings_see_the_methods_own_writes()
    {
        _world.Begin().Put("a").Put("b1").Put("c").Commit();
        var method = _world.Begin().Put("b2", "2").Put("", "null").Do(new { op = "storage.delete", key = "a" });

        Assert.Equal("", method.Read(new { op = "storage.get", key = "a" }));
        Assert.Equal("""[["",null],["b1",1],["b2",2],["c",1]]""", method.Read(new { op = List }));
        Assert.Equal("""[["b2",2]]""", method.Read(new { op = List, prefix = "b", reverse = true, limit = 1 }));
        Assert.Equal("""[["b2",2]]""", method.Read(new { op = List, startAfter = "b1", end = "c" }));
        Assert.Equal("""[["c",1]]""", method.Read(new { op = List, start = "c" }));

        method.Do(new { op = "storage.deleteAll" }).Put("c", "3").Commit();
        Assert.All([method, _world.Begin()], one => Assert.Equal("""[["c",3]]""", one.Read(new { op = List })));
    }

    [Fact]
    public void Values_lose_only_their_whitespace()
    {
        _world.Begin().Put("a", "\r\n" + """[ 1.10, "a \" b\\" , "\ud83d" ] """).Commit();

        Assert.Equal("""[1.10,"a \" b\\","\ud83d"]""", Encoding.UTF8.GetString(_world.Load().Values["a"]));
    }

    [Theory]
    [InlineData("")]
    [InlineData("1 2")]
    [InlineData("1],[2")]
    [InlineData("{\"a\":")]
    public void A_value_must_be_one_JSON_value(string json)
        => Assert.Equal(Refusal.Invalid, CodeOf(() => _world.Begin().Put("a", json)));

    [Theory]
    [InlineData("fetch")]
    [InlineData("bucket.put")]
    [InlineData("bucket.delete")]
    [InlineData("graph.update")]
    [InlineData("actor.call")]
    public void A_method_may_read_other_bindings_but_has_no_other_effects(string op)
    {
        Assert.Null(_world.Begin().Ask(new { op = "bucket.get" }));
        Assert.Equal("NotAllowedInActor", CodeOf(() => _world.Begin().Ask(new { op })));
    }

    [Fact]
    public void A_method_at_all_of_its_limits_commits_and_cannot_exceed_them()
    {
        var method = _world.Begin().Put("a", Text(ActorLimits.StateBytesMax - 130));
        Assert.Equal(Refusal.OverLimit, CodeOf(() => method.Put("b")));
        Assert.Equal(Refusal.OverLimit, CodeOf(() => method.Send(arguments: $"[{Text(128 << 10)}]")));
        for (var sent = 0; sent < ActorLimits.SendsMax; sent++)
            method.Send(arguments: $"[{Text(10_480)}]");
        Assert.Equal(Refusal.OverLimit, CodeOf(() => method.Order()));

        Assert.NotNull(method.Commit(ReplyTo(Text(ActorLimits.ResultBytesMax))).Version);
        Assert.Equal(Refusal.OverLimit, ReplyTo(Text(ActorLimits.ResultBytesMax + 1)).Code);
        Assert.Equal("BadAnswer", ReplyTo("{").Code);
    }

    [Fact]
    public void Invalid_messages_are_refused()
    {
        var method = _world.Begin();
        Action[] attempts =
        [
            () => method.Send(id: ""), () => method.Send(id: new('x', 257)), () => method.Send(method: "alarm"),
            () => method.Send(arguments: "{}"), () => method.Put(new('x', 513)),
        ];

        Assert.All(attempts, attempt => Assert.Equal(Refusal.Invalid, CodeOf(attempt)));
    }

    static string Text(int bytes) => $"\"{new string('x', bytes - 2)}\"";

    static string CodeOf(Action attempt) => Assert.Throws<Refusal>(attempt).Code;

    static ActorReply ReplyTo(string result)
        => ActorReply.Of(new GuestResult(CallOutcome.Ok) { Output = new(Encoding.UTF8.GetBytes("{}\n" + result)) });
}
