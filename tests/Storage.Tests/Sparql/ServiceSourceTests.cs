using System.Text.Json.Nodes;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Wire;
using QuilActors.Query.Sparql.Requests;
using QuilActors.Storage.Graphs;

namespace QuilActors.Storage.Tests.Sparql;

public sealed class ServiceSourceTests
{
    const string SameGroup = "SELECT (COUNT(*) AS ?n) { ?a osx:groupId ?g . ?b osx:groupId ?g }";

    static readonly QuadSet Stored = Asked.Data(
        ":ada a :Person ; :watches <urn:quilactors:service:queue/q> . :g { :ada :born 1815 }");

    readonly TableView _view = new Table().WithMessages(20);
    int _reads;

    [Theory]
    [InlineData("SELECT ?x { ?x a :Person ; a ?type }", "<urn:t:ada>", 0)]
    [InlineData("SELECT (COUNT(*) AS ?n) { :ada ?p ?o }", "2", 0)]
    [InlineData("SELECT ?o { GRAPH ?g { ?s ?p ?o } }", "1815", 0)]
    [InlineData("SELECT ?n { ?f os:FileName ?n }", "", 0)]
    [InlineData("SELECT ?n { :ada :watches [ osx:queueName ?n ] }", "\"q\"", 1)]
    [InlineData("SELECT (COUNT(*) AS ?n) { ?q os:HeadNode/os:NextNode* [ a os:QueueNode ] }", "20", 1)]
    [InlineData(SameGroup, "200", 1)]
    public void The_table_is_read_once_and_only_by_a_query_that_can_match_it(string query, string rows, int reads)
        => Assert.Equal((rows, reads), (Run(query, Asked.Request()), _reads));

    [Fact]
    public void Who_is_given_less_than_the_whole_index_sees_none_of_it() => Assert.Equal("0", ServiceSource
        .Beside(Stored, () => Task.FromResult<TableView?>(_view), Asked.Request().Budget).Rows(SameGroup));

    [Fact]
    public void Its_order_by_value_and_the_wait_for_it_count_against_the_budgets()
    {
        var small = Asked.Request(new QueryLimits { MemoryBytes = 4_000 });
        Assert.Equal("memory", Assert.Throws<GraphException>(() => Run(SameGroup, small)).Budget);

        using var end = new CancellationTokenSource();
        var request = Asked.Request(end: end.Token);
        var silent = new ServiceSource(Stored, () =>
        {
            end.Cancel();
            return new TaskCompletionSource<TableView?>().Task;
        }, request.Budget);
        Assert.Equal("time", Assert.Throws<GraphException>(() => silent.Rows(SameGroup, request)).Budget);
    }

    string Run(string query, SparqlRequest request) => new ServiceSource(Stored, () =>
    {
        _reads++;
        return Task.FromResult<TableView?>(_view);
    }, request.Budget).Rows(query, request);

    /// <summary>Of a network with one member.</summary>
    sealed class Table : IRequestRouterOutput
    {
        readonly Account _account = new(Bytes32.Zero, new byte[32]);
        readonly TableLog _log = new(new byte[32], static count => new byte[count]);
        readonly RequestRouter _desk;
        Answer? _answer;
        long _ticks;

        public Table()
        {
            var self = new Bytes32([.. Enumerable.Repeat((byte)1, 32)]);
            _desk = new RequestRouter(self, _log, _account, static count => new byte[count], new Random(1), this)
            { Members = new([self], [], true) };
        }

        public TableView WithMessages(int count)
        {
            Ask(Call.Of("sqs", "CreateQueue", new() { ["QueueName"] = "q" })).Open();
            for (var n = 0; n < count; n++)
            {
                JsonObject message = new() { ["QueueUrl"] = "q", ["MessageBody"] = "x", ["MessageGroupId"] = n % 2 };
                Ask(Call.Of("sqs", "SendMessage", message)).Open();
            }
            var read = new TableRead(_log, _account);
            Assert.True(read.TryHold());
            return read.Confirm(Ask(TableRead.Where))!;
        }

        public void Send(Bytes32 to, TableMessage message) => Assert.Fail("it is alone");

        public void Reply(long ticket, Answer answer) => _answer = answer;

        public void Failed(string what, Exception fault) => Assert.Fail($"{what}: {fault}");

        Answer Ask(Call call)
        {
            _desk.Submit(++_ticks, call);
            for (_answer = null; _answer is null; _desk.Flush())
            {
                _desk.At(new Instant(DateTime.UnixEpoch.AddYears(56).Ticks), TableLimits.Tick * ++_ticks);
                _desk.OnTick();
                if (_log.TakeWrite().Count > 0)
                    _log.OnWritten();
            }
            return _answer;
        }
    }
}
