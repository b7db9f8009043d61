using System.Text.Json.Nodes;
using QuilActors.Protocols.Files.Buckets;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Files.Versions;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Files;

/// <summary>Lifecycles, locks and events.</summary>
public sealed class BucketRulesTests
{
    const string OneDay = "<Expiration><Days>1</Days></Expiration>";

    static readonly TimeSpan Day = TimeSpan.FromDays(1);

    readonly BucketWorld _world = new();

    [Fact]
    public void An_object_expires_at_the_midnight_behind_its_days_if_the_filter_takes_it()
    {
        Lifecycle("<Filter><And><Prefix>a</Prefix><Tag><Key>k</Key><Value>v</Value></Tag>"
            + "<ObjectSizeGreaterThan>1</ObjectSizeGreaterThan></And></Filter>" + OneDay);
        var tag = KeyValuePair.Create(TagList.Note + "0", "k\tv");
        _world.Put("a", 2, tag);
        _world.Put("ab", 1, tag);
        _world.Put("ac", 2);
        _world.Put("b", 2, tag);
        _world.Now = IsoTime.Read("2030-01-11T23:59:59.999Z")!.Value;
        _world.Expire();
        Assert.Equal(2ul, _world.Current("a"));
        _world.Now += TimeSpan.FromMilliseconds(1);
        _world.Expire();
        Assert.Equal("ab1! ac2! b2!", _world.Versions());
    }

    [Fact]
    public void With_versions_an_object_gets_a_marker_then_goes_and_the_marker_last()
    {
        _world.Versioning("Enabled");
        Lifecycle(OneDay + "<NoncurrentVersionExpiration><NoncurrentDays>3</NoncurrentDays>"
            + "</NoncurrentVersionExpiration>");
        _world.Put("a", 1);
        foreach (var (days, left) in ((int, string)[])[(100, "ax a1"), (3, "ax a1"), (1, "ax"), (0, "")])
        {
            _world.Now += Day * days;
            _world.Expire();
            Assert.Equal(left, _world.Versions());
        }
    }

    [Fact]
    public void The_newest_older_versions_and_locked_ones_stay()
    {
        Lock("");
        Lifecycle("<NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays>"
            + "<NewerNoncurrentVersions>2</NewerNoncurrentVersions></NoncurrentVersionExpiration>");
        _world.Put("a", 1, KeyValuePair.Create(ObjectLock.HoldNote, "ON"));
        for (var size = 2ul; size <= 6; size++)
            _world.Put("a", size);
        _world.Now += Day * 2;
        _world.Expire();
        Assert.Equal("a6 a5 a4 a1", _world.Versions());
    }

    [Fact]
    public void Who_replaces_what_is_about_to_expire_holds_the_name_and_is_not_taken_along()
    {
        Lifecycle(OneDay);
        _world.Put("a", 1);
        Assert.Equal(NameRefusal.None, _world.Plan(_world.Upload("a", 2), isHeld: false).Refusal);
        _world.Now += Day * 2;
        Assert.Equal(NameRefusal.MustHold, _world.Plan(_world.Upload("a", 2), isHeld: false).Refusal);
        _world.Put("a", 2);
        Assert.Empty(_world.Plan(new NameChange.Expire("docs", "a", _world.Now) { Version = "null" }).Ops);
    }

    [Theory]
    [InlineData("<Expiration><Days>0</Days></Expiration>", "InvalidArgument")]
    [InlineData("<Expiration><Date>2030-01-01T01:00:00Z</Date></Expiration>", "InvalidArgument")]
    [InlineData("<Expiration><Days>1</Days><Date>2030-01-01</Date></Expiration>", "MalformedXML")]
    [InlineData("<Filter><Suffix>.log</Suffix></Filter>" + OneDay, "MalformedXML")]
    [InlineData("<Filter><Prefix>a</Prefix></Filter><Prefix>b</Prefix>" + OneDay, "MalformedXML")]
    [InlineData("<Transition/>", "NotImplemented")]
    [InlineData("", "MalformedXML")]
    [InlineData("<", "MalformedXML")]
    public void A_rule_that_is_not_understood_is_refused(string rule, string code)
        => Assert.Equal(code, Assert.Throws<Refusal>(() => Lifecycle(rule)).Code);

    [Theory]
    [InlineData("GOVERNANCE", true)]
    [InlineData("COMPLIANCE", false)]
    public void A_retention_binds_until_its_time_and_governance_can_be_bypassed(string mode, bool yields)
    {
        Lock($"<Rule><DefaultRetention><Mode>{mode}</Mode><Days>2</Days></DefaultRetention></Rule>");
        var id = _world.Put("a", 1);
        var delete = new NameChange.Delete("docs", "a") { Version = id };
        var retention = new Retention(!yields, _world.Now + Day * 2);
        var shorter = new NameChange.Retain("docs", "a", retention with { Until = _world.Now + Day }) { Version = id };
        Assert.Equal(NameRefusal.MustHold, _world.Plan(delete, isHeld: false).Refusal);
        Assert.True(_world.Delete("a").File!.IsMarker);
        foreach (var change in (NameChange[])[delete, shorter, shorter with { Retention = null },
            shorter with { Retention = retention with { IsCompliance = yields } }])
        {
            Assert.Equal(NameRefusal.Locked, _world.Plan(change).Refusal);
            Assert.Equal(yields, _world.Plan(change with { Bypasses = true }).Refusal == NameRefusal.None);
        }
        _world.Do(shorter with { Retention = retention with { Until = _world.Now + Day * 3 } });
        _world.Now += Day * 2;
        Assert.Equal(NameRefusal.Locked, _world.Plan(delete).Refusal);
        _world.Now += Day;
        _world.Do(delete);
        Assert.Equal("ax", _world.Versions());
    }

    [Fact]
    public void A_legal_hold_yields_to_nobody_and_a_lock_needs_versions_for_good()
    {
        _world.Put("a", 1);
        Assert.Equal(NameRefusal.NoLock, _world.Plan(new NameChange.Hold("docs", "a", true)).Refusal);
        Assert.Throws<Refusal>(() => _world.Set(Vocabulary.Lock, ObjectLock.Enabled));
        Lock("");
        Assert.Throws<Refusal>(() => _world.Versioning("Suspended"));
        _world.Do(new NameChange.Hold("docs", "a", true));
        Assert.Equal(NameRefusal.Locked, _world.Delete("a", "null", bypasses: true).Refusal);
        _world.Do(new NameChange.Hold("docs", "a", false));
        _world.Delete("a", "null");
        Assert.Equal("", _world.Versions());
    }

    [Fact]
    public void An_event_is_in_the_batch_of_its_change_and_only_where_a_rule_takes_it()
    {
        Events();
        _world.Versioning("Enabled");
        var put = _world.Upload("in/a b.jpg", 5);
        var made = _world.Do(put);
        Assert.Single(made.Ops.Select(op => BucketWorld.Placement.ShardOf(op.Key.Id.Data)).Distinct());
        var record = Assert.Single(RecordsOf(made));
        var item = record["s3"]!["object"]!;
        Assert.Equal($"ObjectCreated:Put in/a+b.jpg 5 {made.File!.VersionId}",
            $"{record["eventName"]} {item["key"]} {item["size"]} {item["versionId"]}");
        Assert.Empty(RecordsOf(_world.Do(put)));
        Assert.Empty(RecordsOf(_world.Do(_world.Upload("out/a.jpg", 5))));
        var marker = Assert.Single(RecordsOf(_world.Delete(put.Key)));
        Assert.Equal("ObjectRemoved:DeleteMarkerCreated", $"{marker["eventName"]}");
        Assert.True(string.CompareOrdinal($"{marker["s3"]!["object"]!["sequencer"]}", $"{item["sequencer"]}") > 0);
        Assert.Empty(RecordsOf(_world.Delete(put.Key, made.File.VersionId)));
    }

    [Fact]
    public void A_node_sends_its_own_events_at_once_and_those_of_another_after_its_turn()
    {
        Events();
        _world.Put("in/a", 1);
        var fact = _world.Facts.Single(one => one.Content.TypeIri == Vocabulary.BucketEvent);
        Bytes32[] nodes = [.. new[] { "a", "b", "c" }.Select(Vocabulary.BucketAddress).Order()];
        foreach (var (self, turns) in ((int, int)[])[(1, 0), (0, 1), (2, 3)])
        {
            var outbox = new EventOutbox(nodes[self], nodes);
            var grown = new EventOutbox(nodes[self], [default]) { CurrentMembers = () => nodes };
            grown.Apply(fact with { Author = nodes[1] }, _world.Now);
            outbox.Apply(fact with { Author = nodes[1] }, _world.Now);
            outbox.Apply(fact with { Author = nodes[1] }, _world.Now + Day);
            Assert.Equal(_world.Now + EventOutbox.Turn * turns, outbox.Due);
            Assert.Equal(outbox.Due, grown.Due);
            var sent = Assert.Single(outbox.Take(outbox.Due!.Value, 9)).Event;
            Assert.False(EventOutbox.IsOver(sent, Answer.Unavailable(""), _world.Now + Day * 9));
            Assert.False(EventOutbox.IsOver(sent, new Answer([], Refusal.OverLimit), _world.Now));
            Assert.True(EventOutbox.IsOver(sent, new Answer([], "QueueDoesNotExist"), _world.Now));
            outbox.Apply(fact with { Alive = false }, _world.Now);
            Assert.Null(outbox.Due);
        }
    }

    [Fact]
    public void Events_for_a_full_queue_are_retried_in_rotation_and_delay_no_others()
    {
        Events();
        foreach (var name in "abc")
            _world.Put($"in/{name}", 1);
        var (outbox, now) = (new EventOutbox(default, []), _world.Now);
        foreach (var fact in _world.Facts.Where(one => one.Content.TypeIri == Vocabulary.BucketEvent))
            outbox.Apply(fact with { Author = default }, now);
        var keys = outbox.Take(now, 9).Select(one => one.Key).ToList();
        keys[..2].ForEach(key => outbox.Postpone(key, now));
        Assert.Equal(now, outbox.Due);
        Assert.Equal(keys[2], Assert.Single(outbox.Take(now, 9)).Key);
        outbox.Remove(keys[2]);
        for (var retry = 0; retry < 4; retry++)
        {
            now += EventOutbox.RetryPause;
            Assert.Equal(now, outbox.Due);
            Assert.Equal(keys[retry % 2], Assert.Single(outbox.Take(now, 1)).Key);
            outbox.Postpone(keys[retry % 2], now);
        }
        keys.ForEach(outbox.Remove);
        Assert.Null(outbox.Due);
    }

    static IEnumerable<JsonNode> RecordsOf(NamePlan plan) => plan.Ops.OfType<AddAtom>()
        .Where(add => add.Content.TypeIri == Vocabulary.BucketEvent)
        .Select(add => BucketEvent.TryRead(add.Content.Body.Span, out var body) ? body.Message : "")
        .Select(message => JsonNode.Parse(message)!["Records"]![0]!);

    void Events() => _world.Set(Vocabulary.Events, "<NotificationConfiguration><QueueConfiguration>"
        + "<Queue>arn:aws:sqs:us-east-1:1:jobs</Queue><Event>s3:ObjectCreated:*</Event>"
        + "<Event>s3:ObjectRemoved:DeleteMarkerCreated</Event><Filter><S3Key><FilterRule><Name>Prefix</Name>"
        + "<Value>in/</Value></FilterRule></S3Key></Filter></QueueConfiguration></NotificationConfiguration>");

    void Lifecycle(string rule) => _world.Set(Vocabulary.Lifecycle,
        $"<LifecycleConfiguration><Rule><Status>Enabled</Status>{rule}</Rule></LifecycleConfiguration>");

    void Lock(string rule)
    {
        _world.Versioning("Enabled");
        _world.Set(Vocabulary.Lock,
            $"<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled>{rule}</ObjectLockConfiguration>");
    }
}
