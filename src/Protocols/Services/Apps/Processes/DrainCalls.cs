using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Builds the table calls that drain a member. Each response is a <see cref="DrainState"/>.</summary>
static class DrainCalls
{
    public const string Service = "app-drains", NoMajority = "NoMajority";

    public static Call Get(Bytes32 member) => Of(nameof(Get), new(member, [], []));

    /// <summary>Marks the member as drained, and forgets the failures of an earlier drain.</summary>
    public static Call Begin(DrainRequest request) => Of(nameof(Begin), request);

    /// <summary>Begins to move some more apps. Repeat it until none is left.</summary>
    public static Call Advance(DrainRequest request) => Of(nameof(Advance), request);

    public static Call Resume(Bytes32 member) => Of(nameof(Resume), new(member, [], []));

    /// <summary>Moves one app or standby to the member. Repeat it until no move is left.</summary>
    public static Call Rebalance(DrainRequest request) => Of(nameof(Rebalance), request);

    static Call Of(string action, DrainRequest request)
        => new Call(Service, action, Call.Root, "", ProcessJson.Default.Encode(request)).Idempotent();
}

/// <param name="Unready">Members that may answer the leader, but cannot serve.</param>
/// <param name="Earlier">From the previous response. A blocked app is not tried again.</param>
sealed record DrainRequest(Bytes32 Member, IReadOnlyList<Bytes32> Unready, IReadOnlyList<AppMove> Earlier)
{
    /// <summary>The apps that a rebalancing has already tried to move.</summary>
    public IReadOnlyList<string>? Tried { get; init; }
}

/// <param name="Apps">The number of apps with instances on the member.</param>
sealed record DrainState(bool IsDrained, int Apps, IReadOnlyList<AppMove> Moves);

/// <param name="Problem">Why it is blocked.</param>
sealed record AppMove(string App, DrainStep Step, string? Problem = null);
