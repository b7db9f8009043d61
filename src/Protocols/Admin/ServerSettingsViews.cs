namespace QuilActors.Protocols.Admin;

/// <summary>The settings that the servers share, and how far each server follows them.</summary>
/// <param name="IsShared">Always true.</param>
/// <param name="Revision">Rises with each change.</param>
/// <param name="Values">Those that are set, by path.</param>
/// <param name="Restarting">The server that is restarting for them.</param>
sealed record SharedSettingsView(
    bool IsShared, long Revision, IReadOnlyDictionary<string, string> Values, string? Restarting,
    IReadOnlyList<ServerView> Servers);

/// <summary>How far a server follows the shared settings.</summary>
/// <param name="Revision">The last one that it has seen.</param>
/// <param name="Differences">The paths for which it has another value.</param>
sealed record AppliedSettingsView(long Revision, IReadOnlyList<string> Differences)
{
    /// <summary>Why it has not restarted yet; absent if it needs no restart.</summary>
    public string? RestartWaits { get; init; }

    /// <summary>Why it cannot apply them.</summary>
    public string? Problem { get; init; }
}

/// <summary>Changes shared settings.</summary>
/// <param name="Sets">Each is <c>path=value</c>, or <c>path=</c> for the default. Without any, the server only sends
/// what <c>quil server init</c> has changed on it.</param>
sealed record ChangeSettingsRequest(IReadOnlyList<string>? Sets);
