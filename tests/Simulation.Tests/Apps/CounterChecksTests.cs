using QuilActors.TestKit.Sim.Durability;

namespace QuilActors.Simulation.Tests.Apps;

public sealed class CounterChecksTests
{
    static readonly Operation A = Add("a", 0, 1), Unknown = Add("u", 0, null, OperationResult.Unknown),
        Failed = Add("f", 0, null, OperationResult.Aborted);

    [Fact]
    public void Responses_may_skip_only_the_totals_of_additions_with_an_unknown_outcome()
    {
        Assert.Null(CounterChecks.Responses([A, Unknown, Add("b", 2, 3)]));
        Assert.Contains("exceeds", CounterChecks.Responses([A, Failed, Add("b", 2, 3)]));
        Assert.Contains("same total", CounterChecks.Responses([A, Add("b", 0, 1)]));
        Assert.Contains("missed", CounterChecks.Responses([A, Add("", 2, 0, kind: OperationKind.Read)]));
    }

    [Fact]
    public void Each_addition_has_exactly_one_message()
    {
        Assert.Null(CounterChecks.Messages([A, Unknown], [new("u", 2), new("a", 1)]));
        Assert.Contains("repeats", CounterChecks.Messages([Unknown], [new("u", 1), new("u", 2)]));
        Assert.Contains("failed", CounterChecks.Messages([Failed], [new("f", 1)]));
        Assert.Contains("differs", CounterChecks.Messages([A], [new("a", 2)]));
        Assert.Null(CounterChecks.Missing([A, Unknown], [new("a", 1)], total: 1, records: 1));
        Assert.NotNull(CounterChecks.Missing([A, Unknown], [new("a", 1)], total: 2, records: 2));
        Assert.NotNull(CounterChecks.Missing([A], [new("a", 1)], total: 1, records: 0));
        Assert.NotNull(CounterChecks.Records([2, 1]));
    }

    static Operation Add(
        string token, int start, int? total, OperationResult result = OperationResult.Ok,
        OperationKind kind = OperationKind.Write)
    {
        var operation = new Operation(kind, "n1", TimeSpan.FromSeconds(start)) { Value = token, Total = total };
        operation.Finish(result, TimeSpan.FromSeconds(start + 1));
        return operation;
    }
}
