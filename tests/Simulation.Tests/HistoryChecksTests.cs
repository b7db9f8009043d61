using System.Globalization;
using QuilActors.TestKit.Sim.Durability;
using QuilActors.TestKit.VirtualTime;

namespace QuilActors.Simulation.Tests;

/// <summary>An operation is written as start, end, kind (write, read, delete) and value. After the kind, ? marks an
/// unknown outcome, ! a conflict and x an abort. "a>b" replaces a by b, and "-" is absent.</summary>
public sealed class HistoryChecksTests
{
    [Theory]
    [InlineData(Operation.Absent, false)]
    [InlineData("kept", true)]
    [InlineData("either", true)]
    [InlineData("lost", false)]
    public void A_rollback_excuses_only_the_writes_after_its_backup(string value, bool isAllowed)
    {
        List<Operation> history =
        [
            At(1, OperationKind.Write, "kept"), At(3, OperationKind.Write, "either"),
            At(5, OperationKind.Write, "lost"), At(6, OperationKind.Read, "lost"),
        ];

        history.ForEach(operation => operation.RollBack(TimeSpan.FromSeconds(2), TimeSpan.FromSeconds(4)));

        Assert.Equal(isAllowed, HistoryChecks.Register([.. history, At(8, OperationKind.Read, value)]) is null);

        static Operation At(int second, OperationKind kind, string value)
        {
            var operation = new Operation(kind, "n1", TimeSpan.FromSeconds(second)) { Value = value };
            operation.Finish(OperationResult.Ok, operation.Start);
            return operation;
        }
    }

    [Theory]
    [InlineData(true, "0 1 r -; 2 3 w a; 4 5 r a; 6 7 w -; 8 9 r -")]
    [InlineData(true, "0 1 w a; 2 9 w b; 3 4 r b; 5 6 r a")]
    [InlineData(true, "0 1 w? a; 2 3 w b; 4 5 r b; 6 7 r a")]
    [InlineData(false, "0 1 w a; 2 3 r -")]
    [InlineData(false, "0 1 w a; 2 3 w b; 4 5 r a")]
    [InlineData(false, "0 1 w a; 2 3 w -; 4 5 r a")]
    [InlineData(false, "0 1 w! a; 2 3 r a")]
    [InlineData(false, "0 1 r a; 2 3 w a")]
    public void A_read_reflects_every_acknowledged_write(bool isValid, string history)
        => Assert.Equal(isValid, HistoryChecks.Register(Parse(history)) is null);

    [Theory]
    [InlineData(true, true, "0 1 w ->a; 2 5 w a>b; 3 4 w! a>c; 6 7 r b")]
    [InlineData(true, true, "0 1 w? ->a; 2 3 r -; 4 5 r a; 6 7 w a>b")]
    [InlineData(true, false, "0 1 w? ->a; 2 3 r a; 4 5 r -")]
    [InlineData(true, false, "0 1 w? ->a; 2 3 w! ->b; 4 5 w ->c")]
    [InlineData(false, false, "0 3 w ->a; 1 2 w ->b")]
    [InlineData(false, false, "0 1 w? ->a; 2 3 w ->b; 4 5 r a")]
    [InlineData(false, false, "0 1 w ->a; 2 3 w! a>b")]
    public void Conditional_writes_form_one_sequence(bool forWrites, bool withReads, string history)
    {
        Assert.Equal(forWrites, HistoryChecks.CompareAndSwap(Parse(history), includeReads: false) is null);
        Assert.Equal(withReads, HistoryChecks.CompareAndSwap(Parse(history), includeReads: true) is null);
    }

    [Fact]
    public void The_linearizability_check_agrees_with_an_exhaustive_search()
    {
        var (random, valid) = (new SimRandom(1, "histories"), 0);
        for (var round = 0; round < 20_000; round++)
        {
            var history = RandomHistory(random);
            var isValid = CanLinearize(history, Operation.Absent);
            if (isValid != HistoryChecks.CompareAndSwap(history, includeReads: true) is null
                || (isValid && HistoryChecks.CompareAndSwap(history, includeReads: false) is not null))
                Assert.Fail($"linearizable: {isValid}\n{string.Join('\n', history)}");
            valid += isValid ? 1 : 0;
        }
        Assert.InRange(valid, 1_000, 19_000);
    }

    [Theory]
    [InlineData(true, "0 1 w a; 2 3 w b; 4 5 r a; 6 7 r a; 8 9 d? a; 10 11 r b")]
    [InlineData(true, "0 3 w a; 1 2 w b; 4 5 r b")]
    [InlineData(true, "0 1 w? a; 2 3 w b; 4 5 r b; 6 7 d b; 8 9 r a")]
    [InlineData(false, "0 1 w a; 2 3 w b; 4 5 r b")]
    [InlineData(false, "0 1 w a; 2 3 w b; 4 5 r a; 6 7 dx a; 8 9 r b")]
    [InlineData(false, "0 1 w a; 2 3 r a; 4 5 d a; 6 7 r a")]
    [InlineData(false, "0 1 wx a; 2 3 r a")]
    public void A_group_is_delivered_in_order(bool isValid, string history)
        => Assert.Equal(isValid, HistoryChecks.Fifo(Parse(history)) is null);

    [Theory]
    [InlineData(null, "0 1 w a; 2 3 w? b; 4 5 r a; 6 7 d? a")]
    [InlineData("a", "0 1 w a; 2 3 r a; 4 5 dx a")]
    public void An_acknowledged_message_is_owed_until_it_is_deleted(string? owed, string history)
        => Assert.Equal(owed, HistoryChecks.Undelivered(Parse(history))?.Value);

    [Theory]
    [InlineData(true, "0 1 w 9; 2 3 d? 9; 4 5 w 10; 13 14 w 11")]
    [InlineData(false, "0 1 w 2; 20 21 w 1")]
    [InlineData(false, "0 1 w 1; 20 21 w 1")]
    [InlineData(false, "0 1 w 1; 2 3 w 2; 4 5 d 1")]
    public void Tokens_rise_and_holders_do_not_overlap(bool isValid, string history)
        => Assert.Equal(isValid, HistoryChecks.Lease(Parse(history), TimeSpan.FromSeconds(10)) is null);

    static List<Operation> RandomHistory(SimRandom random)
    {
        var history = new List<Operation>();
        for (var number = 0; number < 6; number++)
        {
            var start = TimeSpan.FromSeconds(2 * number);
            string Any(Func<Operation, bool> fits)
                => random.Pick([Operation.Absent, .. history.Where(fits).Select(earlier => earlier.Value)]);
            var isRead = random.Chance(0.4);
            var operation = new Operation(isRead ? OperationKind.Read : OperationKind.Write, "n1", start)
            {
                Value = isRead ? Any(_ => true) : $"v{number}",
                Expected = isRead ? null : Any(earlier => earlier.IsOk && earlier.End < start),
            };
            operation.Finish(isRead ? OperationResult.Ok : (OperationResult)random.Below(3),
                start + TimeSpan.FromSeconds(1 + random.Below(5)));
            history.Add(operation);
        }
        return history;
    }

    static bool CanLinearize(List<Operation> rest, string value)
    {
        var required = rest.FindAll(operation => operation.Result != OperationResult.Unknown);
        return required.Count == 0 || rest.Exists(next => required.TrueForAll(other => other.End >= next.Start)
            && ((next.Expected ?? next.Value) == value) != (next.Result == OperationResult.Conflict)
            && CanLinearize([.. rest.Except([next])], next.Result == OperationResult.Conflict ? value : next.Value));
    }

    static Operation[] Parse(string history) => [.. history.Split("; ").Select(ParseOperation)];

    static Operation ParseOperation(string text)
    {
        var words = text.Split(' ');
        TimeSpan Time(int at) => TimeSpan.FromSeconds(int.Parse(words[at], CultureInfo.InvariantCulture));
        var values = words[3].Replace("-", Operation.Absent, StringComparison.Ordinal).Split('>');
        var operation = new Operation((OperationKind)"wrd".IndexOf(words[2][0]), "n1", Time(0))
        {
            Value = values[^1],
            Expected = values.Length > 1 ? values[0] : null,
        };
        operation.Finish(words[2][^1] switch
        {
            '?' => OperationResult.Unknown,
            '!' => OperationResult.Conflict,
            'x' => OperationResult.Aborted,
            _ => OperationResult.Ok,
        }, Time(1));
        return operation;
    }
}
