using System.Text;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using static QuilActors.Protocols.Tests.Services.Apps.ActorWorld;

namespace QuilActors.Protocols.Tests.Services.Apps;

/// <summary>The state of a removed app's actors can be brought back like a database.</summary>
public sealed class DeletedActorsTests
{
    const int Day = 86_400;

    readonly ActorWorld _world = new();

    public DeletedActorsTests() => _world.Begin().Put("a").SetAlarm(60).Commit();

    [Fact]
    public void Values_and_alarms_return_under_any_name_and_any_number_of_times()
    {
        Assert.Contains("quil app undelete shop", Assert.Single(Remove(Name).Notes));
        Pass(6 * Day);
        _world.Deploy();
        Assert.Empty(_world.Load().Values);
        Assert.Equal(AppCalls.Conflict, Assert.Throws<Refusal>(() => Undelete(Name, null)).Code);

        Undelete(Name, "old");
        Pass(2 * Day);
        _world.Deploy("old");
        _world.Skip(1);
        Assert.Equal(1, _world.Count(AppNames.ActorQueue("old")));
        _world.Begin().Put("b").Commit();
        Remove("old");
        Undelete("old", null);
        _world.Deploy("old");

        Assert.Equal(["a", "b"], _world.Load().Values.Keys.Order());
        Assert.Empty(_world.Rows.Under(DatabaseRows.Prefix));
        _world.Ask(AppCalls.Remove("old", withData: true, purges: true));
        AssertNothingIsLeft();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_purge_or_seven_days_free_them(bool purges)
    {
        Remove(Name);

        if (purges)
            _world.Ask(AppCalls.Remove(Name, withData: true, purges: true));
        else
            Pass(7 * Day);

        AssertNothingIsLeft();
    }

    [Fact]
    public void Below_the_level_they_are_deleted_at_once()
    {
        _world.Level = ChainLevel.Floor;
        Remove(Name);
        AssertNothingIsLeft();
    }

    AppUpdate Remove(string app) => AppCalls.ReadUpdate(_world.Ask(AppCalls.Remove(app, withData: true)));

    void Undelete(string app, string? name) => _world.Ask(DatabaseToolCalls.Undelete(app, name));

    void Pass(int seconds)
    {
        _world.Skip(seconds);
        _world.Ask(DatabaseToolCalls.Collect(from: null));
    }

    void AssertNothingIsLeft()
    {
        Assert.Equal(DatabaseRows.NoSuchDatabase, Assert.Throws<Refusal>(() => Undelete(Name, "other")).Code);
        Assert.DoesNotContain(_world.Rows.Under(""), row => row.Key.Contains("app-actors/", StringComparison.Ordinal));
        Assert.Equal("0", Encoding.UTF8.GetString(_world.Rows[TableTransaction.ActorBytesKey]!));
    }
}
