using QuilActors.Client.Private;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Spaces;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Private;

public sealed class PrivateGraphTests : IAsyncLifetime, IAsyncDisposable
{
    readonly PrivateWorld _world = new(1);
    PrivateGraph _ann = null!, _bob = null!;

    MemoryRelay Relay => _world.Relay;

    /// <summary>Neither of the two follows the log, so each reads only when a test says so.</summary>
    public async Task InitializeAsync()
    {
        _ann = await _world.NewGraphAsync("ann");
        _bob = await _world.GraphGuestAsync(_ann, "bob");
    }

    public ValueTask DisposeAsync() => _world.DisposeAsync();

    Task IAsyncLifetime.DisposeAsync() => DisposeAsync().AsTask();

    [Fact]
    public async Task Members_share_blank_nodes_times_and_lexical_forms_and_a_query_sends_nothing()
    {
        await _ann.Graph.UpdateAsync("""
            INSERT { GRAPH <urn:g> { [] <urn:at> ?now ; <urn:id> ?id ; <urn:n> 007, "a\nb"@EN } }
            WHERE { BIND(NOW() AS ?now) BIND(STRUUID() AS ?id) }
            """);
        Assert.Equal((0, 1), await _bob.Graph.UpdateAsync("DELETE WHERE { GRAPH <urn:g> { ?s <urn:id> ?id } }"));
        Assert.Equal(1, await _bob.Graph.EventLog("days").AppendAsync("monday"));
        Assert.Equal(2, await _ann.Graph.EventLog("days").AppendAsync("tuesday"));
        await _bob.SyncAsync();
        Relay.Requests.Clear();
        var rows = await _bob.Graph.SelectAsync("SELECT ?n { GRAPH <urn:g> { [] <urn:n> ?n } } ORDER BY STR(?n)");
        Assert.Equal([Term.Literal("007", Xsd.Integer), Term.Tagged("a\nb", "en")], rows.Select(row => row[0]));
        Assert.Equal(await ExportAsync(_ann), await ExportAsync(_bob));
        Assert.Empty(Relay.Requests);
    }

    [Fact]
    public async Task A_graph_follows_in_the_background_until_its_member_is_removed()
    {
        var following = (await (await _world.UserAsync("bob")).GetGraphAsync("diary")).Graph.KeyValues("kv");
        await _ann.Graph.KeyValues("kv").PutAsync("key", "news");
        await Eventually.ReadAsync(() => following.GetAsync("key"), value => value == "news");
        await _ann.RemoveAsync("bob");
        await Eventually.ReadAsync(() => Record.ExceptionAsync(() => following.GetAsync("key")),
            fault => fault is PrivateException { Error: PrivateError.Removed });
    }

    [Fact]
    public async Task Updates_that_run_at_once_are_serializable()
    {
        await _ann.Graph.UpdateAsync("INSERT DATA { <urn:c> <urn:n> 0 }");
        await Task.WhenAll(Enumerable.Range(0, 30).Select(i => (i % 2 == 0 ? _ann : _bob).Graph.UpdateAsync(
            "DELETE { ?c <urn:n> ?n } INSERT { ?c <urn:n> ?next } WHERE { ?c <urn:n> ?n BIND(?n + 1 AS ?next) }")));
        await _ann.SyncAsync();
        Assert.Equal(Term.Of(30), Assert.Single(await _ann.Graph.SelectAsync("SELECT ?n { ?c <urn:n> ?n }"))[0]);
    }

    [Fact]
    public async Task After_a_conflict_a_condition_is_tested_again_and_the_same_change_keeps_its_parts()
    {
        _bob.Log.IsFresh = true;
        await _ann.Graph.KeyValues("kv").PutAsync("key", "ann");
        Assert.False(await _bob.Graph.KeyValues("kv").CompareAndSetAsync("key", null, "bob"));
        await _ann.Graph.KeyValues("kv").PutAsync("key", "again");
        Relay.Requests.Clear();
        await _bob.Endpoint.LoadAsync(Noise(4), [], default);
        Assert.Equal(2, Relay.Requests.Count(request => request.Entry is not null));
        Assert.Single(Relay.Requests.Where(request => request.Method == "PUT").DistinctBy(request => request.Url));
    }

    [Fact]
    public async Task An_update_without_effect_appends_nothing()
    {
        await _ann.Graph.UpdateAsync("INSERT DATA { <urn:s> <urn:p> 1 }");
        Relay.Requests.Clear();
        Assert.Equal((1, 0), await _bob.Graph.UpdateAsync(
            "INSERT DATA { <urn:s> <urn:p> 1 } ; DELETE DATA { <urn:s> <urn:p> 2 }"));
        Assert.All(Relay.Requests, request => Assert.Equal("GET", request.Method));
    }

    [Fact]
    public async Task Updates_of_equal_length_look_the_same_to_the_relay()
    {
        await _ann.SyncAsync();
        var (backup, views) = (Relay.Backup(), new List<string>());
        foreach (var subject in (string[])["aaaa", "zq7x"])
        {
            _world.Copy("ann", subject);
            Relay.Restore(backup);
            Relay.Requests.Clear();
            var copy = await _world.GraphAsync(subject);
            await copy.Graph.UpdateAsync($"INSERT DATA {{ <urn:{subject}> <urn:p> 1 }}");
            views.Add(string.Join('\n', Relay.Requests.Select(request => $"{request.Method} {request.Url} "
                + $"{request.Body.Length} {Convert.ToHexString(request.Entry is { } one ? one.HeaderBytes : [])}")));
        }
        Assert.Contains("POST", views[0], StringComparison.Ordinal);
        Assert.Equal(views[0], views[1]);
    }

    /// <summary>Below the soak tier, fewer and longer values add up to the same bytes.</summary>
    [Fact]
    public async Task Overwrites_leave_a_small_space_that_absent_and_new_members_can_read()
    {
        var count = Tier.Count(fast: 250, all: 250, soak: 10_000);
        for (var i = 1; i <= count; i++)
            await _ann.Graph.KeyValues("kv").PutAsync("key", $"{i}".PadRight(6_000_000 / count));
        Assert.InRange(Relay.BytesOf(_ann.Space.Id), 0, 2 << 20);
        await _bob.SyncAsync();
        foreach (var reader in (PrivateGraph[])[_bob, await _world.GraphGuestAsync(_ann, "cat")])
            Assert.Equal($"{count}", (await reader.Graph.KeyValues("kv").GetAsync("key"))!.TrimEnd());
        Assert.Empty(_world.Notices);
    }

    [Fact]
    public async Task A_reader_whose_parts_are_trimmed_under_it_goes_on_with_the_next_snapshot()
    {
        await _ann.Endpoint.LoadAsync(Noise(10), [], default);
        await _bob.Space.SyncAsync(default);
        await _ann.Endpoint.LoadAsync(Noise(60), [], default);
        await _bob.Log.CatchUpAsync(default);
        Assert.Equal(await ExportAsync(_ann), await ExportAsync(_bob));
    }

    [Fact]
    public async Task A_restore_heals_through_a_reader_and_after_a_fork_the_graph_is_copied()
    {
        await _ann.Graph.UpdateAsync("INSERT DATA { GRAPH <urn:g> { [] <urn:p> 1 } }");
        var backup = Relay.Backup();
        await _ann.Endpoint.LoadAsync(Noise(10), [], default);
        await _bob.SyncAsync();
        Relay.Restore(backup);
        await _bob.SyncAsync();
        var cat = await _world.GraphGuestAsync(_ann, "cat");
        Assert.Equal(await ExportAsync(_ann), await ExportAsync(cat));

        await _bob.SyncAsync();
        backup = Relay.Backup();
        await _ann.Endpoint.LoadAsync(Noise(60), [], default);
        Relay.Restore(backup);
        await _bob.Graph.UpdateAsync("CLEAR ALL");
        await PrivateWorld.FailsAsync(PrivateError.Forked, () => _ann.SyncAsync());
        var again = await _world.UserAsync("ann");
        await again.CopyAsync(await again.GetAsync("diary"), "copy");
        var lines = await ExportAsync(await again.GetGraphAsync("copy"));
        Assert.Equal((await ExportAsync(_ann), 71), (lines, lines.Count(c => c == '\n')));
    }

    [Fact]
    public async Task A_full_space_gets_one_snapshot_and_a_failed_snapshot_does_not_fail_its_update()
    {
        await _ann.Graph.UpdateAsync("INSERT DATA { <urn:s> <urn:p> 1 }");
        Relay.Refuse = request => request.Entry is { Header.Floor: 0 } ? RelayCodes.Full : null;
        await _ann.Graph.UpdateAsync("INSERT DATA { <urn:s> <urn:p> 2 }");
        var floor = _ann.Space.Progress.Floor;
        Assert.NotEqual(0, floor);
        Relay.Refuse = request => request.Entry?.Header.Floor > floor ? RelayCodes.Full : null;
        await _ann.Endpoint.LoadAsync(Noise(60), [], default);
        await _ann.Graph.UpdateAsync("INSERT DATA { <urn:s> <urn:p> 3 }");
        Assert.Single(_world.Notices);
        Relay.Refuse = request => request.Entry is { Header.Parts.Count: 0 } ? RelayCodes.Full : null;
        for (var attempt = 0; attempt < 3; attempt++)
            await PrivateWorld.FailsAsync(PrivateError.Full, () => _ann.Graph.UpdateAsync("DELETE WHERE { ?s ?p 3 }"));
        Assert.Equal(_ann.Space.Progress.Floor + 1, _ann.Space.Progress.Next);
        Assert.Equal(floor + 4, _ann.Space.Progress.Floor);
    }

    [Fact]
    public async Task A_full_graph_shrinks()
    {
        await _ann.Endpoint.LoadAsync(Noise(15), [], default);
        var full = Relay.SpaceBytesMax = Relay.BytesOf(_ann.Space.Id);
        Relay.Refuse = request => request.Entry?.Header.Floor == _ann.Space.Progress.Floor
            && !request.Url.EndsWith("repair=true", StringComparison.Ordinal) ? RelayCodes.Full : null;

        await _ann.Graph.UpdateAsync("DELETE WHERE { ?s ?p ?o }");

        Assert.InRange(Relay.BytesOf(_ann.Space.Id), 0, full / 10);
    }

    [Fact]
    public async Task An_update_that_does_not_fit_is_refused_before_its_parts_are_uploaded()
    {
        Relay.SpaceBytesMax = 500_000;
        await PrivateWorld.FailsAsync(PrivateError.TooLarge, () => _ann.Endpoint.LoadAsync(Noise(30), [], default));
        Assert.DoesNotContain(Relay.Requests, request => request.Url.Contains("/parts/", StringComparison.Ordinal));
        await _ann.Endpoint.LoadAsync(Noise(15), [], default);

        var full = await PrivateWorld.FailsAsync(
            PrivateError.Full, () => _ann.Endpoint.LoadAsync(Noise(15), [], default));

        Assert.StartsWith("this update is too large", full.Message);
    }

    [Fact]
    public async Task Unknown_content_is_skipped_with_a_notice_and_is_not_dropped_by_a_snapshot()
    {
        await _ann.Space.TryAppendAsync(new SpaceDraft((ContentType)9, [1]), default);
        await _bob.Endpoint.LoadAsync(Noise(60), [], default);
        Assert.Single(_world.Notices);
        Assert.Equal(0, _bob.Space.Progress.Floor);
    }

    [Fact]
    public async Task An_update_beyond_the_limit_of_statements_changes_nothing()
    {
        _ann.Endpoint.Limits = new() { Statements = 2 };
        var refused = await Assert.ThrowsAsync<GraphException>(
            () => _ann.Graph.UpdateAsync("INSERT DATA { <urn:s> <urn:p> 1, 2, 3 }"));
        Assert.Equal(GraphFault.TooLarge, refused.Fault);
        await _bob.SyncAsync();
        Assert.Equal("", await ExportAsync(_ann) + await ExportAsync(_bob));
    }

    static async Task<string> ExportAsync(PrivateGraph graph)
    {
        await using var lines = new StringWriter();
        await graph.ExportAsync(lines);
        return lines.ToString();
    }

    /// <summary>Statements that take 20 kB each, also when they are compressed.</summary>
    QuadSet Noise(int count)
    {
        var (quads, bytes) = (new QuadSet(), new byte[20_000]);
        for (var i = 0; i < count; i++)
        {
            _world.Random.NextBytes(bytes);
            quads.Add(new Quad(Term.Iri("urn:s"), Term.Iri("urn:noise"), Term.Literal(Convert.ToBase64String(bytes))));
        }
        return quads;
    }
}
