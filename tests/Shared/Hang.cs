namespace QuilActors.Tests.Shared;

static class Hang
{
    /// <summary>So long a test waits in real time for what must come. It proves nothing: beside the nodes of other
    /// tests a step of a second can take a minute.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);
}
