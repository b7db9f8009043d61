using QuilActors.Client;
using QuilActors.Client.Endpoints;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Query.Sparql.Requests;

namespace QuilActors.Cli.Tests.Hypergraph;

/// <summary>Keys and logs when another node writes at the worst moment, or a writer dies.</summary>
public sealed class TwoWritersTests : IDisposable
{
    readonly Hooked _endpoint = new();
    readonly Hurried _time = new();

    Graph Graph => new(_endpoint);

    EventLog Log => Graph.EventLog("l", _time);

    EventLog AtomicLog => new Graph(Atomic).EventLog("l", _time);

    Transactional Atomic => field ??= new(_endpoint);

    public void Dispose() => _endpoint.Dispose();

    [Fact]
    public async Task Of_puts_that_did_not_see_each_other_one_counts_and_the_next_deletes_all()
    {
        var store = Graph.KeyValues("s");
        await store.PutAsync("k", "first");
        await store.PutAsync("k", "second");
        await Graph.KeyValues("other").PutAsync("k", "other");
        await Graph.UpdateAsync(
            "INSERT DATA { <urn:z> a data:s ; data:_key 'k' ; data:_version 1 ; data:_value 'late' }");
        Assert.Equal(("second", "k"), (await store.GetAsync("k"), Assert.Single(await store.KeysAsync())));
        Assert.False(await store.CompareAndSetAsync("k", "late", "third"));
        await store.PutAsync("k", "");
        Assert.Equal(
            "3", Assert.Single(await Graph.SelectAsync("SELECT ?v { [] a data:s ; data:_version ?v }"))[0]!.Text);
        Assert.Equal("", await store.GetAsync("k"));
        Assert.Equal((true, false), (await store.RemoveAsync("k"), await store.RemoveAsync("k")));
        Assert.Equal((null, "other"), (await store.GetAsync("k"), await Graph.KeyValues("other").GetAsync("k")));
    }

    [Fact]
    public async Task Compare_and_set_changes_a_key_only_from_the_expected_value()
    {
        string?[] values = [null, "", "a", "\" } #\n"];
        var store = Graph.Named("urn:g").KeyValues("s");
        foreach (var (current, expected) in values.SelectMany(one => values.Select(other => (one, other))))
        {
            foreach (var next in values)
            {
                await (current is null ? store.RemoveAsync("k") : store.PutAsync("k", current));
                Assert.Equal(current == expected, await store.CompareAndSetAsync("k", expected, next));
                Assert.Equal(current == expected ? next : current, await store.GetAsync("k"));
            }
        }
    }

    [Fact]
    public async Task Many_events_have_dense_positions_and_are_read_from_any()
    {
        string[] values = [.. Enumerable.Range(1, 510).Select(i => $"{i}")];
        Assert.Equal(values, (await Log.AppendAsync(values)).Select(position => $"{position}"));
        Assert.Equal(values[1..], await Log.ReadAsync(2).Select(one => one.Value).ToArrayAsync());
        await Assert.ThrowsAsync<GraphException>(() => Log.AppendAsync(["fits", new string('x', 70_000)]));
        Assert.Empty(await Log.ReadAsync(511).ToListAsync());
    }

    [Fact]
    public async Task A_writer_steps_back_for_a_turn_that_it_did_not_see_and_outwaits_a_dead_one()
    {
        _endpoint.Once("NOT EXISTS", () => Graph.UpdateAsync("INSERT DATA { data:l:event:log data:_turn 'dead' }"));
        Assert.Equal(251, await Log.AppendAsync("a"));
        Assert.InRange(_time.GetElapsedTime(0).TotalSeconds, 30, 50);
        Assert.Equal("251a", await ReadAsync());
    }

    [Fact]
    public async Task Events_are_not_read_before_their_turn_ends_and_a_writer_that_was_too_slow_is_told()
    {
        _endpoint.Once("NOW()", async () =>
        {
            Assert.Equal("", await ReadAsync());
            await Log.AppendAsync("b");
        });
        await Assert.ThrowsAsync<GraphException>(() => Log.AppendAsync("a"));
        await Log.AppendAsync("c");
        Assert.Equal("1a 251b 252c", await ReadAsync());
    }

    [Fact]
    public async Task An_append_that_fails_leaves_neither_its_turn_nor_its_positions_to_the_next()
    {
        _endpoint.Once("NOW()", () => throw new GraphException(GraphFault.Unavailable, "no majority"));
        await Assert.ThrowsAsync<GraphException>(() => Log.AppendAsync("a"));
        Assert.Equal((2L, 0L), (await Log.AppendAsync("b"), _time.GetTimestamp()));
    }

    [Fact]
    public async Task A_transaction_with_an_unknown_outcome_is_not_repeated_and_leaves_no_gap_or_lock()
    {
        Atomic.Before = () => throw new GraphException(GraphFault.Unavailable, "killed before the commit");
        await Assert.ThrowsAsync<GraphException>(() => AtomicLog.AppendAsync("lost"));
        _endpoint.Once("NOW()", () => throw new GraphException(GraphFault.Unavailable, "killed after the commit"));
        await Assert.ThrowsAsync<GraphException>(() => AtomicLog.AppendAsync(["a", "b"]));
        await AtomicLog.AppendAsync("c");
        Assert.Equal(("1a 2b 3c", "QAQAQA", 0L), (await ReadAsync(), Atomic.Requests, _time.GetTimestamp()));
    }

    [Theory]
    [InlineData("INSERT DATA { data:l:event:log data:_last 5 }", "1a 6b")]
    [InlineData("INSERT DATA { data:l:event:log data:_turn 'dead' }", "1a 252b")]
    [InlineData("CLEAR DEFAULT", "1b")]
    public async Task A_transaction_starts_again_if_the_log_changed_after_its_read(string change, string expected)
    {
        await AtomicLog.AppendAsync("a");
        Atomic.Before = () => Graph.UpdateAsync(change);
        await AtomicLog.AppendAsync("b");
        Assert.Equal(expected, await ReadAsync());
        Assert.Single(await Graph.SelectAsync("SELECT * { data:l:event:log ?p ?o }"));
    }

    [Fact]
    public async Task Writers_with_and_without_the_lock_share_one_dense_order()
    {
        var written = await Task.WhenAll(Enumerable.Range(0, 6).Select(async writer =>
        {
            var log = (writer < 2 ? Graph : new Graph(new Transactional(_endpoint))).EventLog("l");
            var own = new List<(long Position, string Value)>();
            for (var i = 0; i < 5; i++)
                own.Add((await log.AppendAsync($":{writer}.{i}"), $":{writer}.{i}"));
            Assert.Equal(own.Order(), own);
            return own;
        }));
        var all = written.SelectMany(own => own).Order().ToList();
        Assert.Equal(Enumerable.Range(1, 30), all.Select(one => (int)one.Position));
        Assert.Equal(string.Join(' ', all.Select(one => $"{one.Position}{one.Value}")), await ReadAsync());
    }

    async Task<string> ReadAsync()
        => string.Join(' ', await Log.ReadAsync().Select(one => $"{one.Position}{one.Value}").ToListAsync());

    sealed class Transactional(Hooked inner) : ISparqlEndpoint
    {
        /// <summary>Runs once, before the next atomic update.</summary>
        public Func<Task>? Before { get; set; }

        /// <summary>Q for a query, U for an update, A for an atomic update.</summary>
        public string Requests { get; private set; } = "";

        public Task<List<Term?[]>> SelectAsync(string query, CancellationToken cancel)
        {
            Requests += "Q";
            return inner.SelectAsync(query, cancel);
        }

        public Task<(long Inserted, long Deleted)> UpdateAsync(string update, CancellationToken cancel)
        {
            Requests += "U";
            return inner.UpdateAsync(update, cancel);
        }

        public async Task<(long Inserted, long Deleted)> UpdateAtomicallyAsync(string update, CancellationToken cancel)
        {
            (var before, Before, Requests) = (Before, null, Requests + "A");
            await (before?.Invoke() ?? Task.CompletedTask);
            return await inner.UpdateAsync(update, cancel);
        }

        public void Dispose() => inner.Dispose();
    }

    /// <summary>It has no atomic updates, so its writers take the lock.</summary>
    sealed class Hooked : ISparqlEndpoint
    {
        readonly MemoryEndpoint _memory = new(new QueryLimits());
        (string Word, Func<Task> Then)? _hook;

        /// <summary>Runs after the next update that has this word, before its answer.</summary>
        public void Once(string word, Func<Task> then) => _hook = (word, then);

        public Task<List<Term?[]>> SelectAsync(string query, CancellationToken cancel)
            => _memory.SelectAsync(query, cancel);

        public async Task<(long Inserted, long Deleted)> UpdateAsync(string update, CancellationToken cancel)
        {
            var stored = await _memory.UpdateAsync(update, cancel);
            if (_hook is var (word, then) && update.Contains(word, StringComparison.Ordinal))
            {
                _hook = null;
                await then();
            }
            return stored;
        }

        public void Dispose() => _memory.Dispose();
    }

    /// <summary>Each pause is over at once, and has taken ten seconds.</summary>
    sealed class Hurried : TimeProvider
    {
        long _seconds;

        public override long TimestampFrequency => 1;

        public override long GetTimestamp() => _seconds;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            _seconds += 10;
            return base.CreateTimer(callback, state, TimeSpan.Zero, period);
        }
    }
}
