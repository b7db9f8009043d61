using System.Text;
using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Tests.Services.Apps;

public sealed class ActorCommitTests
{
    static readonly ActorReply Thrown = ActorReply.Failed("Exception", "out of stock");
    static readonly object DeleteAll = new { op = "storage.deleteAll" };

    readonly ActorWorld _world = new();

    (int Values, bool HasAlarm, int Orders, int Sends) Effects => (_world.Load().Values.Count,
        _world.Load().Alarm is not null, _world.Count(ActorWorld.Orders), _world.Count(ActorWorld.Queue));

    string CountedBytes => Encoding.UTF8.GetString(_world.Rows[TableTransaction.ActorBytesKey]!);

    [Fact]
    public void Writes_sends_and_the_alarm_count_together_or_not_at_all()
    {
        var method = _world.Begin().Put("a").Order().Send().SetAlarm(60);

        method.Commit(Thrown);
        Assert.Equal((0, false, 0, 0), Effects);

        var version = method.Commit().Version!.Value;
        Assert.Equal((1, true, 1, 1), Effects);
        Assert.Equal(ActorCalls.Encode(_world.Load()), ActorCalls.Encode(method.Transaction.StateAt(version)));
    }

    [Fact]
    public void Writers_readers_and_failures_conflict_with_a_write_that_they_did_not_see()
    {
        var (writer, reader) = (_world.Begin().Put("late").Order(), _world.Begin());
        _world.Begin().Put("first").Commit();

        Assert.All([writer.Commit(), reader.Commit(), reader.Commit(Thrown)],
            result => Assert.Equal(["first"], result.Conflict?.Values.Keys));
        Assert.Equal((1, false, 0, 0), Effects);
    }

    [Fact]
    public void A_version_does_not_return_after_a_delete()
    {
        _world.Begin().Put("a").Commit();
        var stale = _world.Begin().Put("b");
        _world.Begin().Do(DeleteAll).Commit();
        _world.Begin().Put("a", "2").Commit();

        Assert.NotNull(stale.Commit().Conflict);
    }

    [Fact]
    public void A_repeated_call_gets_its_first_reply_and_is_refused_once_that_has_expired()
    {
        var call = _world.NewCall();
        _world.Begin(call).Order().Commit(new(ActorOutcome.Done, [.. "7"u8]));

        _world.Skip(299);
        Assert.Equal("7"u8.ToArray(), _world.Begin(call).Order().Commit().Instead?.Result);
        Assert.Equal("7"u8.ToArray(), _world.Begin(call).Commit(Thrown).Instead?.Result);
        _world.Skip(12);
        Assert.Equal(ActorOutcome.Retry, _world.Begin(call).Order().Commit().Instead?.Outcome);

        Assert.Equal((1, "0"), (Effects.Orders, CountedBytes));
    }

    [Fact]
    public void A_delayed_attempt_cannot_commit_after_its_retry_has_failed()
    {
        var call = _world.NewCall();
        var delayed = _world.Begin(call).Put("a");
        _world.Begin(call with { IsInDoubt = true }).Commit(Thrown);

        Assert.Equal(Thrown, delayed.Commit().Instead);
        Assert.Equal(0, Effects.Values);
    }

    [Fact]
    public void A_read_writes_no_row()
    {
        _world.Begin().Put("a").Commit();
        var before = _world.Rows;

        Assert.NotNull(_world.Begin().Commit().Version);
        Assert.Same(before, _world.Rows);
    }

    [Fact]
    public void Only_the_latest_delivery_of_a_send_commits_and_only_once()
    {
        _world.Begin().Send(arguments: "[\"\uffff\\ud800\"]").Commit();
        var expired = Assert.Single(_world.Receive());
        _world.Skip(61);
        var latest = Assert.Single(_world.Receive());
        Assert.Equal((1, "[\"\uffff\\ud800\"]"),
            (latest.Message.Hops, Encoding.UTF8.GetString(latest.Message.Arguments)));

        _world.Begin(expired).Order().Commit();
        _world.Begin(latest).Order().Commit(Thrown);
        Assert.Equal((0, false, 0, 1), Effects);

        _world.Begin(latest).Order().Commit();
        _world.Begin(latest).Order().Commit();
        Assert.Equal((0, false, 1, 0), Effects);
    }

    [Fact]
    public void An_alarm_is_sent_once_and_stays_set_until_its_method_commits()
    {
        _world.Begin().SetAlarm(5).Commit();
        _world.Begin().SetAlarm(10).Commit();
        _world.Skip(9);
        Assert.Equal(0, Effects.Sends);
        _world.Skip(1);
        _world.Skip(86_400);
        Assert.Equal((0, true, 0, 1), Effects);

        _world.Begin(Assert.Single(_world.Receive())).Commit();

        Assert.Equal((0, false, 0, 0), Effects);
        Assert.Empty(_world.Rows.Under("app-actors/"));
    }

    [Fact]
    public void An_alarm_outlives_its_message_and_is_sent_again_within_an_hour()
    {
        _world.Begin().SetAlarm(1).Commit();
        _world.Skip(1);
        _world.Skip(15 * 86_400);
        _world.Skip(3_600);

        var method = _world.Begin(Assert.Single(_world.Receive()));

        Assert.False(method.Transaction.IsObsolete);
        method.Commit();
        Assert.Equal((0, false, 0, 0), Effects);
    }

    [Fact]
    public void An_alarm_that_is_replaced_while_its_message_waits_does_not_run()
    {
        _world.Begin().SetAlarm(1).Commit();
        _world.Skip(1);
        _world.Begin().SetAlarm(60).Commit();

        var method = _world.Begin(Assert.Single(_world.Receive()));
        method.Commit();

        Assert.True(method.Transaction.IsObsolete);
        Assert.Equal((0, true, 0, 0), Effects);
    }

    [Fact]
    public void When_the_quota_is_exhausted_actors_can_still_read_and_delete()
    {
        _world.Begin().Put("a").Put("b").Commit();
        _world.Rows = _world.Rows.With(
            new Row(TableTransaction.ActorBytesKey, Encoding.UTF8.GetBytes($"{ActorLimits.TotalBytesMax}")));

        Assert.Equal(Refusal.OverLimit, Assert.Throws<Refusal>(() => _world.Begin().Put("c").Commit()).Code);
        Assert.NotNull(_world.Begin(_world.NewCall() with { IsInDoubt = true }).Commit().Version);
        _world.Begin().Do(new { op = "storage.delete", key = "a" }).Commit();
        Assert.Equal(["b"], _world.Load().Values.Keys);
    }

    [Fact]
    public void An_app_may_use_half_of_what_the_others_leave()
    {
        var value = $"\"{new string('x', 400_000)}\"";
        _world.Rows = _world.Rows.With(new Row(
            TableTransaction.ActorBytesKey, Encoding.UTF8.GetBytes($"{ActorLimits.TotalBytesMax - (1 << 20)}")));
        _world.Begin().Put("a", value).Commit();

        Assert.Contains("app shop have reached their limit of 0.5 MiB",
            Assert.Throws<Refusal>(() => _world.Begin().Put("b", value).Commit()).Message);
    }

    [Fact]
    public void A_purged_app_leaves_no_rows_and_its_successor_accepts_none_of_its_commits()
    {
        _world.Begin().Put("\uffff").SetAlarm(1_000_000).Commit();
        Assert.Equal($"{_world.Rows.Under("app-actors/").Skip(1).Sum(row => row.Bytes)}", CountedBytes);
        var late = ActorCalls.Commit(_world.App, _world.Begin().Put("a").Transaction.ToCommit(ActorReply.Done));
        Assert.Throws<Refusal>(() => _world.Ask(AppCalls.Remove(ActorWorld.Name, withData: false)));

        _world.Ask(AppCalls.Remove(ActorWorld.Name, withData: true, purges: true));
        _world.Deploy();

        Assert.Equal(AppRows.NoSuchApp, Assert.Throws<Refusal>(() => _world.Ask(late)).Code);
        Assert.DoesNotContain(_world.Rows.Under(""), row => row.Key.Contains("app-actors/", StringComparison.Ordinal));
        Assert.Equal("0", CountedBytes);
    }

    [Fact]
    public void Other_users_cannot_read_state() => Assert.Equal(Refusal.Denied, Assert.Throws<Refusal>(
        () => _world.Ask(ActorCalls.Load(_world.App, ActorWorld.Ann) with { User = "app-shop" })).Code);
}
