using Akka.Actor;
using QuilActors.Actors.Inspection;
using QuilActors.Protocols.Hosts;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Hosts;

namespace QuilActors.Actors.Hosts;

/// <summary>A connection on whose stream of calls the host was admitted.</summary>
/// <param name="RoundTrip">The shortest of the last few, since a ping may wait behind other frames.</param>
sealed record AdmittedLink(IHostConnection Connection, CallChannel Channel, string? Version, TimeSpan? RoundTrip);

/// <summary>What a <see cref="HostSessionActor"/> publishes at each check, and when its connections change. Readers use
/// the byte streams directly, so a visitor's request costs the actor no message.</summary>
/// <param name="Links">The oldest is first.</param>
[Secret]
sealed record SessionView(HostRow Host, IActorRef Session, IReadOnlyList<AdmittedLink> Links)
{
    public const string CopyRemedy = "run `systemctl stop quil@host` on the copy, which needs a key of its own";

    /// <summary>At first, when the session began.</summary>
    public TimeSpan LastResponsive { get; init; }

    /// <summary>Until then the health warns of a second machine with this key.</summary>
    public TimeSpan CopyUntil { get; init; }

    public MemberReport? Report { get; init; }

    public long Requests { get; init; }

    public long Throttled { get; init; }

    /// <summary>Of those that answer.</summary>
    public AdmittedLink? Newest => Links.LastOrDefault(static one => one.Channel.IsResponsive);

    public bool IsResponsive => Newest is not null;

    public static string CopyWarning(HostRow host) => $"another machine runs with the key of {host.Name}";

    /// <summary>Whether a byte has arrived within this time.</summary>
    public bool WasHeard(TimeSpan within) => Newest?.Channel.Silence < within;

    /// <exception cref="IOException">The host is not connected.</exception>
    public Task<Stream> OpenAsync(CancellationToken cancel) => Newest?.Connection.OpenAsync(HostStream.Http, cancel)
        ?? Task.FromException<Stream>(new IOException($"{Host.Name} is not connected to this member"));

    /// <returns>The body of the reply, which may be hostile; null if there was none.</returns>
    public async Task<byte[]?> AskAsync(HostFrameKind kind, byte[] body, TimeSpan timeout)
        => Newest?.Channel is { } channel
            && await channel.AskAsync(new(kind, 0, body), timeout) is { Kind: HostFrameKind.Reply } reply
                ? reply.Body.ToArray() : null;

    public async Task<ConnectedHost> SurveyAsync(TimeSpan timeout)
    {
        var usage = await AskAsync(HostFrameKind.Survey, [], timeout);
        var link = Newest;
        return new(Host.Key, link?.Connection.Address ?? "", link?.Version, link?.RoundTrip,
            usage is null ? null : HostUsage.Read(usage));
    }
}
