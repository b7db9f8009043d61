using QuilActors.Protocols.Peers;

namespace QuilActors.Cli.Up;

/// <summary>The faults injected into the links between the nodes of a local network.</summary>
/// <param name="Sides">The sides of the partition; empty if there is none.</param>
/// <param name="DelayMilliseconds">The delay on every link.</param>
/// <param name="LossPercent">The loss rate on every link.</param>
sealed record LabLinks(IReadOnlyList<IReadOnlyList<string>> Sides, int DelayMilliseconds, int LossPercent)
{
    public static LabLinks None { get; } = new([], 0, 0);

    /// <summary>Reads <c>n1,n2|n3</c>: each node on one side.</summary>
    /// <returns>The sides, or null with the reason in <paramref name="fault"/>.</returns>
    public static IReadOnlyList<IReadOnlyList<string>>? ReadSides(
        string text, IReadOnlyCollection<string> nodes, out string fault)
    {
        string[][] sides = [.. text.Split('|').Select(static side => side.Split(
            [',', ' '], StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))];
        var named = sides.SelectMany(static side => side).ToList();
        fault = named.Except(nodes).FirstOrDefault() is { } unknown ? $"there is no node {unknown}"
            : nodes.Except(named).FirstOrDefault() is { } missing ? $"{missing} is on no side"
            : named.Count > nodes.Count ? "a node is on two sides"
            : sides.Any(static side => side.Length == 0) || sides.Length < 2 ? "there must be two sides or more" : "";
        return fault.Length > 0 ? null : sides;
    }

    /// <summary>One node's faults in the format that <see cref="Host.Net.LinkFaults"/> parses.</summary>
    public string For(string node, IReadOnlyDictionary<string, PeerId> peers) => string.Join(' ', peers
        .Where(peer => peer.Key != node && (IsPartitioned(node, peer.Key) || DelayMilliseconds > 0 || LossPercent > 0))
        .Select(peer => string.Create(CultureInfo.InvariantCulture,
            $"{peer.Value}={(IsPartitioned(node, peer.Key) ? "cut" : "open")},{DelayMilliseconds},{LossPercent}")));

    bool IsPartitioned(string one, string other) => Sides.Any(side => side.Contains(one) && !side.Contains(other));
}
