using System.Globalization;
using System.Text;

namespace QuilActors.Protocols.Services.Alerts;

/// <summary>Something that has happened, as operators are told. Its texts leave the network, so they must hold no
/// secret and no output of an app.</summary>
/// <param name="Kind">One of the constants here, or the health check of an incident.</param>
/// <param name="Subject">A server, an app or a host; empty for the whole network.</param>
/// <param name="Message">The cause.</param>
/// <param name="Fix">The remedy; empty if none is needed.</param>
sealed record NetworkEvent(string Kind, string Subject, string Message, string Fix = "")
{
    public const string Server = "server", Majority = "majority", Silence = "silence", Test = "test", Deploy = "deploy",
        DeployFailed = "deploy-failed", AppFailover = "app-failover", CommandFailed = "command-failed",
        PreviewRemoved = "preview-removed", HostJoined = "host-joined", HostRemoved = "host-removed";

    /// <summary>An incident that the table opens and resolves, not a survey.</summary>
    public const string Repository = "repository";

    const int TextCharsMax = 500;

    /// <summary>Counts from 1.</summary>
    public long Number { get; init; }

    /// <summary>In milliseconds since 1970.</summary>
    public long Time { get; init; }

    public EventState State { get; init; }

    /// <summary>It is listed, but not sent.</summary>
    public bool IsSilent { get; init; }

    /// <summary>How long it waits for a message that it can share.</summary>
    public long HoldMs { get; init; }

    /// <summary>The same for all events of an incident.</summary>
    public string Key => $"{Kind}/{Subject}";

    /// <summary>Makes one short line, which cannot control a terminal or imitate another event.</summary>
    public static string LineOf(string text) => string.Concat(text.EnumerateRunes().Take(TextCharsMax).Select(
        static rune => Rune.GetUnicodeCategory(rune) is UnicodeCategory.Control or UnicodeCategory.Format
            || Rune.IsWhiteSpace(rune) ? new Rune(' ') : rune));

    public NetworkEvent Sanitized()
        => this with { Subject = LineOf(Subject), Message = LineOf(Message), Fix = LineOf(Fix) };
}

/// <summary>An incident has two events, and anything else has one.</summary>
enum EventState { Single, Opened, Resolved }
