namespace QuilActors.Tests.Shared;

static class Hang
{
    /// <summary>How long a test waits before it reports a hang. This is not a performance limit: on a busy machine, a
    /// step that normally takes a second can take a minute.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);
}
