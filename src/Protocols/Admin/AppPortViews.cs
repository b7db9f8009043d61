namespace QuilActors.Protocols.Admin;

/// <summary>A published TCP port.</summary>
/// <param name="Target">The service and its port, such as git:22.</param>
/// <param name="Nodes">The members that answered; none while the app is disabled.</param>
sealed record AppPortView(int Port, string Target, IReadOnlyList<AppPortNodeView> Nodes);

/// <summary>A published port on one member. The counters restart with the node.</summary>
/// <param name="State">listening, closed, or standby while another node of the same machine listens.</param>
/// <param name="Address">Absent if the member's operator does not allow the port.</param>
/// <param name="Open">The connections that have entered at this member, and are still open.</param>
/// <param name="Failed">The connections that were over a limit, or did not reach the app.</param>
/// <param name="Problem">Why it is closed.</param>
sealed record AppPortNodeView(
    string Node, string State, string? Address, int Open, long Total, long Failed, string? Problem, string? LastFailure)
{
    public const string Listening = "listening", Standby = "standby", Closed = "closed";
}

/// <summary>What `quil app forward` prints once it listens.</summary>
/// <param name="Address">The local address and port.</param>
sealed record AppForwardView(string App, string Target, string Address);
