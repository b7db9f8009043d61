using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Services.Settings;

namespace QuilActors.Actors.Ports;

/// <summary>The settings files of a running server. It writes none with which the node would not start.</summary>
interface ISettingsFiles
{
    /// <summary>The server's.</summary>
    string Name { get; }

    IStoredSettings Read();

    /// <returns>Null unless the exception comes from the files or their values.</returns>
    string? ProblemOf(Exception fault);

    /// <summary>Checks the pairs of <c>quil server set</c>.</summary>
    /// <returns>The new values by path; null removes one.</returns>
    /// <exception cref="Protocols.Services.Refusal">A pair is not valid, or its path is not shared.</exception>
    IReadOnlyDictionary<string, string?> Parse(IEnumerable<string> pairs, NetworkSettings network);
}

/// <summary>A server's copy of the shared settings, as it was read.</summary>
interface IStoredSettings
{
    /// <summary>Equal for equal settings.</summary>
    byte[] Content { get; }

    /// <summary>The shared paths that were set on this server, and that the network has yet to store.</summary>
    IReadOnlyList<string>? Unsent { get; }

    /// <summary>The server's values for the shared paths.</summary>
    IReadOnlyDictionary<string, string> SharedValues();

    /// <summary>Writes what has changed in the network since this copy's revision.</summary>
    /// <param name="network">Null before the upgrade is finished; what was set until then stays on this server.</param>
    WrittenSettings Follow(NetworkSettings? network);
}

/// <param name="NeedsRestart">Whether the files have other shared values than the running node.</param>
/// <param name="Differences">The values in which the files differ from the network.</param>
sealed record WrittenSettings(byte[] Content, long Revision, bool NeedsRestart, ConfigEntryView[] Differences);
