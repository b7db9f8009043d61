using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Hypergraph.Schemas;

namespace QuilActors.Actors.Tests.Shards;

/// <summary>Whatever becomes of the files in which a shard has its atoms, it has all that was acknowledged.</summary>
public sealed class LsmRecoveryTests : IAsyncDisposable, IAsyncLifetime
{
    const int Said = 1_200;

    static readonly ShardPlacement Placement = new(Vocabulary.App, 2);

    readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("quil-shelves-");
    readonly ChainProbe _chain = new();
    readonly TestCluster _cluster;

    public LsmRecoveryTests() => _cluster = new TestCluster(3, chain: _chain, shelves: _folder.FullName);

    TestNode Node => _cluster[2];

    public async Task InitializeAsync()
    {
        await _cluster[0].AskAsync<BucketCreated>(new CreateBucket("docs"));
        await _cluster[0].UploadAsync("docs", "kept", [1, 2, 3]);
        await SayAsync(0, Said);
        await GoOnAsync(() => Enumerable.Range(0, 3).All(node => Files(_cluster[node], "list").Length == 4));
    }

    Task IAsyncLifetime.DisposeAsync() => DisposeAsync().AsTask();

    public async ValueTask DisposeAsync()
    {
        await _cluster.DisposeAsync();
        _folder.Delete(recursive: true);
    }

    [Fact]
    public async Task A_start_goes_on_from_the_list_and_with_the_events_behind_it()
    {
        await SayAsync(Said, 10);
        await RequireAllAsync(Said + 10);
        await Node.StopAsync();
        var lists = Files(Node, "list").Select(File.ReadAllBytes).ToList();
        Node.Start();
        await RequireAllAsync(Said + 10);
        Assert.Equal(lists, Files(Node, "list").Select(File.ReadAllBytes));
    }

    [Theory]
    [InlineData("deleted")]
    [InlineData("cut")]
    [InlineData("changed")]
    public async Task Files_that_are_of_no_use_are_made_anew_from_the_journal(string how)
    {
        await Node.StopAsync();
        foreach (var path in Files(Node, "*.atoms").Where(static path => new FileInfo(path).Length > 0))
        {
            var bytes = await File.ReadAllBytesAsync(path);
            if (how == "deleted") File.Delete(path);
            else await File.WriteAllBytesAsync(path, how == "cut" ? bytes[..^1] : new byte[bytes.Length]);
        }
        Node.Start();
        await RequireAllAsync(Said);
    }

    [Fact]
    public async Task A_list_that_is_ahead_of_the_journal_is_not_believed_and_a_large_past_comes_in_parts()
    {
        await Node.StopAsync();
        Node.LoseDisk();
        Node.Start();
        // One frame tells them the entries. More would put snapshots in their place.
        await Node.AskShardsAsync<ShardList>(new GetShards());
        _cluster.Publish(ChainProbe.Head(++_cluster.Frame, []));
        await RequireAllAsync(Said);
        Assert.InRange(await Node.CountEventsAsync(), 40, 200);

        await Node.StopAsync();
        Directory.Delete(Node.Shelves!, recursive: true);
        Node.Start();
        await RequireAllAsync(Said);
    }

    /// <summary>Had a list counted that the absent one lacks, nobody could give it those batches any more.</summary>
    [Fact]
    public async Task Who_was_away_gets_what_the_others_shelved_meanwhile_also_after_they_started_anew()
    {
        await Node.StopAsync();
        await SayAsync(Said, Said);
        TestNode[] others = [_cluster[0], _cluster[1]];
        await GoOnAsync(() => others.All(other => StatementsIn(other, "list.next") > Said));
        var end = _cluster.Frame + 30;
        await GoOnAsync(() => _cluster.Frame >= end);
        Assert.All(others, other => Assert.InRange(StatementsIn(other, "list"), 1, Said));
        foreach (var other in others)
        {
            await other.StopAsync();
            other.Start();
        }
        Node.Start();
        await RequireAllAsync(2 * Said);
    }

    [Fact]
    public async Task Files_may_be_deleted_under_a_running_shard()
    {
        foreach (var path in Files(Node, "*"))
            File.Delete(path);
        await SayAsync(Said, Said);
        await RequireAllAsync(2 * Said);
        await Node.StopAsync();
        Node.Start();
        await RequireAllAsync(2 * Said);
    }

    [Fact]
    public async Task Where_nothing_can_be_written_atoms_stay_in_memory()
    {
        await Node.StopAsync();
        Directory.Delete(Node.Shelves!, recursive: true);
        await File.WriteAllBytesAsync(Node.Shelves!, []);
        Node.Start();
        await SayAsync(Said, Said);
        await RequireAllAsync(2 * Said);
    }

    static string[] Files(TestNode node, string pattern) => Directory.Exists(node.Shelves)
        ? [.. Directory.GetFiles(node.Shelves, pattern, SearchOption.AllDirectories).Order()]
        : [];

    static int StatementsIn(TestNode node, string list) => Files(node, list).Sum(StatementsIn);

    /// <summary>Zero for a manifest that is being written or was just renamed.</summary>
    static int StatementsIn(string manifest)
    {
        try
        {
            return LsmManifest.Read(File.ReadAllBytes(manifest), static (number, length) => new Unread(number, length))
                ?.Atoms.StatementCount ?? 0;
        }
        catch (FileNotFoundException)
        {
            return 0;
        }
    }

    static AtomContent Statement(int number) => Statements.ContentOf(
        Vocabulary.App, new Quad(Term.Iri("urn:a"), Term.Iri("urn:p"), Term.Literal($"{number}")));

    async Task SayAsync(int first, int count)
    {
        foreach (var some in Enumerable.Range(first, count).Chunk(200))
        {
            await new RegionAtoms(_cluster[0].Shards, Placement)
                .WriteAsync([.. some.SelectMany(static number => Statements.Insert(Statement(number)))]);
        }
    }

    Task GoOnAsync(Func<bool> until) => PastTests.GoOnAsync(_cluster, _chain, () => Task.FromResult(until()));

    /// <summary>A client tries again while a shard starts anew.</summary>
    async Task RequireAllAsync(int count)
    {
        for (var tries = 1; ; tries++)
        {
            try
            {
                var shards = new RegionAtoms(Node.Shards, Placement);
                await shards.SyncAsync();
                Assert.Equal(count, (await shards.ViewAsync()).CountAbout("urn:a"));
                break;
            }
            catch (Exception fault) when (tries < 5 && fault is GraphException or InvalidDataException)
            {
            }
        }
        Assert.Equal([1, 2, 3], await Node.ReadAsync("docs", "kept"));
    }

    sealed record Unread(long Number, long Length) : IAtomFile
    {
        public void Read(long offset, Span<byte> bytes) => throw Damaged();

        public InvalidDataException Damaged() => new("only the list is read");
    }
}
