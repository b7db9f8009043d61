namespace QuilActors.Architecture.Tests;

static class Findings
{
    /// <summary>Fails with all the findings, which <c>Assert.Empty</c> would truncate.</summary>
    public static void None(IEnumerable<string> findings)
    {
        var list = findings.ToList();
        Assert.True(list.Count == 0, string.Join('\n', list));
    }
}
