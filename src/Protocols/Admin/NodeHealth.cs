namespace QuilActors.Protocols.Admin;

/// <summary>Whether a node can serve, and what needs attention.</summary>
/// <param name="Issues">Faults first.</param>
sealed record NodeHealth(IReadOnlyList<HealthIssue> Issues)
{
    /// <summary>There is no fault, so the node should get requests.</summary>
    public bool Ready => !Issues.Any(static issue => issue.IsFault);
}

/// <param name="Check">Names the check; docs/operations/monitoring.md lists them.</param>
/// <param name="IsFault">The node cannot serve. Otherwise this is a warning.</param>
/// <param name="Message">The cause.</param>
/// <param name="Fix">The remedy.</param>
sealed record HealthIssue(string Check, bool IsFault, string Message, string Fix)
{
    /// <summary>The app, host, channel or other server that it is about; absent for this node or the network.</summary>
    public string? Subject { get; init; }
}
