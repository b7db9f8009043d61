using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Graphs;

namespace QuilActors.Protocols.Tests.Services;

public sealed class GraphLogTests
{
    static readonly GraphLogRequest Ann = new("ann", 5) { Part = [1] }, Bob = new("bob", 5) { Part = [2] };

    readonly Account _account = new(default, new byte[32]);
    Rows _rows = Rows.Empty;
    long _elapsed;

    [Fact]
    public void A_commit_needs_the_newest_version_and_that_version_applied()
    {
        Run(GraphLogService.Commit, Ann);
        _elapsed += 5_000;
        Conflicts(GraphLogService.Commit, Bob with { Version = 1 });
        Run(GraphLogService.Finish, Ann with { Seconds = 0 });
        Conflicts(GraphLogService.Commit, Bob);
        Run(GraphLogService.Commit, Bob with { Version = 1 });
        Assert.Equal(("1 2", "2", ""), (Since(0), Since(1), Since(2)));
    }

    [Fact]
    public void A_lease_excludes_other_writers_until_it_is_released()
    {
        Run(GraphLogService.Acquire, Ann);
        Conflicts(GraphLogService.Acquire, Bob);
        Conflicts(GraphLogService.Commit, Bob);
        Conflicts(GraphLogService.Release, Bob with { Seconds = 0 });
        Run(GraphLogService.Release, Ann with { Seconds = 0 });
        Assert.Equal(1, Run(GraphLogService.Commit, Bob).Version);
    }

    [Fact]
    public void A_successor_writes_above_every_timestamp_of_a_stalled_writer_with_a_fast_clock()
    {
        Run(GraphLogService.Commit, Ann);
        var stalled = Run(GraphLogService.Renew, Ann with { Hlc = 1UL << 60 });
        _elapsed += 5_000;
        var successor = Run(GraphLogService.Acquire, Bob);
        Assert.InRange(successor.After, stalled.Limit, successor.Limit - 1);
        Conflicts(GraphLogService.Renew, Ann);
        Conflicts(GraphLogService.Fence, Ann);
        Conflicts(GraphLogService.Finish, Ann);
        Assert.False(Run(GraphLogService.Finish, Bob).IsPending);
    }

    [Fact]
    public void Staged_parts_are_invisible_and_never_join_another_transaction()
    {
        Run(GraphLogService.Stage, Ann);
        Run(GraphLogService.Stage, Ann with { PartNumber = 1 });
        Run(GraphLogService.Stage, Ann with { PartNumber = 2 });
        Assert.Equal("", Since(0));
        _elapsed += 5_000;
        Run(GraphLogService.Stage, Bob);
        _elapsed += 5_000;
        Conflicts(GraphLogService.Commit, Ann with { PartNumber = 1 });
        Run(GraphLogService.Commit, Bob with { PartNumber = 1 });
        Assert.Equal("2 2", Since(0));
    }

    [Theory]
    [InlineData(GraphLogService.RetainedMax + 1, 1)]
    [InlineData(4, 300_000)]
    public void Applied_transactions_are_trimmed_by_count_and_size(int count, int bytes)
    {
        for (var version = 0; version < count; version++)
        {
            Run(GraphLogService.Commit, Ann with { Version = version, Part = new byte[bytes] });
            Run(GraphLogService.Finish, Ann);
        }
        Assert.Null(GraphLog.Since(_rows, 0));
        Assert.Equal(count - 1, GraphLog.Since(_rows, 1)!.Count);
        Assert.Empty(PortableRows.Of(_rows));
    }

    [Fact]
    public void A_statement_that_the_shards_would_refuse_does_not_reach_the_log()
    {
        var invalid = Statements.ContentOf(default, new Quad(Term.Of(1), Term.Iri("urn:p"), Term.Of(2)));
        Assert.Throws<GraphException>(() => StatementWrite.Of(Statements.Insert(invalid)));
    }

    string Since(long version) => string.Join(' ', GraphLog.Since(_rows, version)!.Select(part => part[0]));

    void Conflicts(string action, GraphLogRequest request)
        => Assert.Equal(GraphLogService.Conflict, Assert.Throws<Refusal>(() => Run(action, request)).Code);

    GraphHead Run(string action, GraphLogRequest request)
    {
        var tx = new TableTransaction(_rows, _account, null, count => new byte[count], RowJson.Of)
        { LeaderClock = (1, _elapsed) };
        var answer = Answer.Of(ServiceDispatcher.Run(tx, GraphLogService.CallOf(action, request)));
        _rows = tx.Rows;
        return GraphLogJson.Default.Decode<GraphHead>(answer);
    }
}
