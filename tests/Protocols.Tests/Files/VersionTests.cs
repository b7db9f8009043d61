using QuilActors.Protocols.Files;
using QuilActors.Protocols.Files.Versions;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Files;

public sealed class VersionTests
{
    readonly BucketWorld _world = new();

    [Fact]
    public void A_bucket_without_versions_stores_a_file_and_its_name_as_ever()
    {
        var ops = _world.Plan(_world.Upload("a", 1), isHeld: false).Ops;
        Assert.Equal([Vocabulary.File, Vocabulary.ObjectName], ops.OfType<AddAtom>().Select(op => op.Content.TypeIri));
        Assert.Equal(Vocabulary.Current, Assert.Single(ops.OfType<SetValue>()).PropertyId);
    }

    [Fact]
    public void What_was_stored_before_versioning_is_the_oldest_version_null()
    {
        _world.Put("a", 1);
        _world.Versioning("Enabled");
        var second = _world.Put("a", 2);
        var marker = _world.Delete("a").File!.VersionId;
        Assert.Equal(("ax a2 a1!", null, 0), (_world.Versions(), _world.Current("a"), _world.Catalog.ObjectCount));
        Assert.True(_world.Catalog.HasObjects("docs"));
        _world.Delete("a", marker);
        Assert.Equal(2ul, _world.Current("a"));
        _world.Delete("a", second);
        Assert.Equal(1ul, _world.Current("a"));
        Assert.Empty(_world.Delete("a", second).Ops);
        _world.Delete("a", "null");
        Assert.False(_world.Catalog.HasObjects("docs"));
    }

    [Fact]
    public void While_suspended_the_version_null_is_replaced_and_the_others_stay()
    {
        _world.Put("a", 1);
        _world.Versioning("Enabled");
        _world.Put("a", 2);
        _world.Versioning("Suspended");
        _world.Put("a", 3);
        Assert.Equal("a3! a2", _world.Versions());
        _world.Delete("a");
        Assert.Equal(("ax! a2", null), (_world.Versions(), _world.Current("a")));
        _world.Versioning("Enabled");
        _world.Put("a", 4);
        Assert.Equal("a4 ax! a2", _world.Versions());
        Assert.Equal(new BlockTotals(2, 6, 0, 0), _world.Garbage.Totals());
    }

    [Fact]
    public void Two_writers_at_once_both_make_a_version_and_a_slow_clock_still_makes_the_newest()
    {
        _world.Versioning("Enabled");
        var (one, other) = (_world.Plan(_world.Upload("a", 1)), _world.Plan(_world.Upload("a", 2)));
        Assert.NotEqual(_world.Do(one).File!.VersionId, _world.Do(other).File!.VersionId);
        _world.Now -= TimeSpan.FromDays(1);
        _world.Put("a", 3);
        Assert.Equal((3ul, 3), (_world.Current("a"), _world.Page(("", ""), 9).Versions.Count));
    }

    [Fact]
    public void A_put_that_is_repeated_keeps_its_id_and_its_place()
    {
        _world.Versioning("Enabled");
        var put = _world.Upload("a", 1) with { Condition = new() { NoneMatch = ["*"] } };
        var id = _world.Do(put).File!.VersionId;
        _world.Put("a", 2);
        Assert.Equal((id, "a2 a1"), (_world.Do(put).File!.VersionId, _world.Versions()));
    }

    [Fact]
    public void Versions_are_no_garbage_and_a_null_that_lost_to_another_is()
    {
        _world.Versioning("Enabled");
        _world.Put("a", 1);
        _world.Delete("a");
        _world.Versioning("Suspended");
        var (lost, won) = (_world.Plan(_world.Upload("a", 2)), _world.Plan(_world.Upload("a", 3)));
        _world.Do(lost);
        _world.Do(won);
        Assert.Equal("a3! ax a1", _world.Versions());
        _world.Garbage.Take(_world.Now, new HashSet<Bytes32>(), 9);
        var due = _world.Garbage.Take(_world.Now + FileGarbage.LateOps, new HashSet<Bytes32>(), 9);
        Assert.Equal(lost.File!.Address, Assert.Single(due).Atom.Id.Data);
    }

    [Fact]
    public void Any_changes_come_to_what_a_list_says_also_at_a_node_that_hears_them_in_any_order()
    {
        for (var seed = 0; seed < 40; seed++)
        {
            var (world, random, status) = (new BucketWorld(), new Random(seed), "");
            var model = new List<(string Id, string Text)>();
            for (var size = 1ul; size < 40; size++)
            {
                var (step, isNull) = (random.Next(10), status != "Enabled");
                if (step == 0)
                {
                    world.Versioning(status = random.Next(2) == 0 ? "Enabled" : "Suspended");
                }
                else if (step < 4 && model.Count > 0)
                {
                    var gone = model[random.Next(model.Count)];
                    world.Delete("a", gone.Id);
                    model.Remove(gone);
                }
                else
                {
                    model.RemoveAll(version => isNull && version.Id == "null");
                    var id = step > 5 ? world.Put("a", size) : world.Delete("a").File?.VersionId;
                    if (step > 5 || status != "")
                        model.Insert(0, (id!, $"a{(step > 5 ? size : "x")}{(isNull ? "!" : "")}"));
                }
                Assert.Equal(string.Join(' ', model.Select(version => version.Text)), world.Versions());
            }
            var late = new BucketWorld();
            foreach (var fact in world.Facts.Concat(world.Facts).OrderBy(_ => random.Next()))
                late.Tell(fact);
            Assert.Equal((world.Versions(), world.Current("a")), (late.Versions(), late.Current("a")));
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Pages_have_each_version_and_prefix_once(int max)
    {
        _world.Put("a", 1);
        _world.Put("d", 1);
        _world.Versioning("Enabled");
        foreach (var key in (string[])["a", "b/1", "b/1", "b/2", "c", "e/1"])
            _world.Put(key, 2);
        _world.Delete("c");
        _world.Delete("e/1");
        var all = new List<string>();
        for (var after = ("", ""); ;)
        {
            var page = _world.Page(after, max, "/");
            after = (page.NextKey, page.NextVersion);
            all.AddRange(BucketWorld.Text(page).Split(' '));
            if (!page.IsTruncated)
                break;
        }
        Assert.Equal("a1! a2 b/ c2 cx d1! e/", string.Join(' ', all.Order(StringComparer.Ordinal)));
        Assert.Equal("b/12 b/12 b/22", BucketWorld.Text(_world.Page(("a", "null"), 9, prefix: "b")));
    }

    [Fact]
    [Trait("speed", "slow")]
    public void Ten_thousand_versions_of_a_key_are_listed_while_each_page_is_deleted()
    {
        _world.Versioning("Enabled");
        for (var size = 1ul; size <= 10_000; size++)
            _world.Put("a", size);
        var next = 10_000ul;
        for (var after = ("", ""); next > 0;)
        {
            var page = _world.Page(after, 1000);
            Assert.NotEmpty(page.Versions);
            foreach (var row in page.Versions)
                Assert.Equal(next--, _world.Delete("a", row.File.VersionId).File!.Body.Size);
            after = (page.NextKey, page.NextVersion);
        }
        Assert.False(_world.Catalog.HasObjects("docs"));
        Assert.Equal(default, _world.Garbage.Totals());
    }

    [Fact]
    public void A_version_that_outlived_its_bucket_hides_no_new_object()
    {
        _world.Versioning("Enabled");
        var other = new BucketWorld();
        other.Upload("a", 0);
        other.Do(_world.Plan(_world.Upload("a", 1)));
        other.Put("a", 2);
        Assert.Equal("a2! a1", other.Versions());
    }

    [Fact]
    public void Only_the_removal_of_a_version_with_an_id_does_not_wait_for_its_key()
    {
        _world.Versioning("Enabled");
        var (rules, delete) = (_world.Catalog.RulesOf("docs"), new NameChange.Delete("docs", "a"));
        Assert.NotEqual("a", NamePlanner.TurnOf(delete with { Version = _world.Put("a", 1) }, rules));
        Assert.All([delete, delete with { Version = "null" }],
            one => Assert.Equal("a", NamePlanner.TurnOf(one, rules)));
    }

    [Fact]
    public void The_id_of_another_key_names_no_version()
    {
        _world.Versioning("Enabled");
        var id = _world.Put("a", 1);
        _world.Put("b", 2);
        Assert.Empty(_world.Delete("b", id).Ops);
        Assert.Equal(NameRefusal.NoObject, _world.Plan(new NameChange.Tag("docs", "b", "") { Version = id }).Refusal);
    }
}
