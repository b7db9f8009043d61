using QuilActors.Actors.Shards;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;

namespace QuilActors.Actors.Tests.Shards;

public sealed class ReplacedAtomsTests : VirtualTest
{
    [Fact]
    public void An_installed_snapshot_is_announced_by_its_differences()
    {
        var (kept, dropped, added) = (Add(1), Add(2), Add(3));
        var (before, state) = (AtomMap.Empty().With([kept, dropped]), new ShardState { IsHeard = false });
        state.Begin(before);
        var feed = new AtomFeed(0, state, new ShardPlacement(Vocabulary.App, 0), new OsSchema(), () => []);
        Do(() => feed.Subscribe(new SubscribeAtoms(TestActor), delta: null));
        Expect<AtomsChanged>();
        feed.Watch(new WatchAtom(kept.Key, 1));
        feed.Watch(new WatchAtom(added.Key, 1));

        state.Begin(AtomMap.Empty().With([kept, added]));
        Do(() => feed.TellReplaced(before, TestActor));

        List<AtomsChanged> pages = [Expect<AtomsChanged>()];
        while (pages[^1].Atoms is null)
            pages.Add(Expect<AtomsChanged>());
        Assert.Equal([(dropped.Key, false), (added.Key, true)],
            pages.SelectMany(page => page.Facts).Select(fact => (fact.Content.Key, fact.Alive)));
        Assert.Equal([dropped.Key], pages[^1].Gone);
        Assert.Equal(new AtomVisibility(added.Key, true, 1), Expect<AtomVisibility>());
        ExpectQuiet(this, TimeSpan.FromSeconds(1));
    }

    static Op Add(byte number) => Op.Cover(new AddAtom(AtomContent.ChosenVertex(
        Vocabulary.App, Hashes.Sha256([number]), 0, "urn:type", new[] { number })), 1, default);
}
