using System.Security.Cryptography;
using QuilActors.Protocols.Wire;

namespace QuilActors.Client.Private;

/// <summary>How a <see cref="PrivateClient"/> opens its folder and reaches its relay.</summary>
public sealed record PrivateOptions
{
    /// <summary>Locks a new folder, and unlocks one that is locked.</summary>
    public string? Passphrase { get; init; }

    /// <summary>The name of a new device. Only the user's own devices see it.</summary>
    public string DeviceName { get; init; } = Environment.MachineName;

    /// <summary>The name under which the other members see the user in the spaces that the user creates.</summary>
    public string UserName { get; init; } = "creator";

    /// <summary>Returns a presigned S3 URL for a PUT of the given key in the relay's bucket. A relay that is not open
    /// needs one for each new space, including the personal one.</summary>
    public Func<string, CancellationToken, Task<Uri>>? Grant { get; init; }

    /// <summary>Receives what the user should know but is no failure, such as a skipped entry. It may contain other
    /// people's text.</summary>
    public Action<string>? OnNotice { get; init; }

    /// <summary>How long the relay may stay silent before a request counts as lost.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The spellings to try if the folder is locked and there is no <see cref="Passphrase"/>.</summary>
    internal Func<IEnumerable<string>>? AskPassphrase { get; init; }

    internal TimeProvider Time { get; init; } = TimeProvider.System;

    internal Entropy Entropy { get; init; } = RandomNumberGenerator.GetBytes;

    /// <summary>Waits between two attempts.</summary>
    internal Func<TimeSpan, CancellationToken, Task> Pause { get; init; } = Task.Delay;

    /// <summary>Replaces the connections to the relay. The client does not dispose it.</summary>
    internal HttpMessageHandler? Handler { get; init; }

    /// <summary>Keeps the passphrase out of logs.</summary>
    public override string ToString() => nameof(PrivateOptions);
}
