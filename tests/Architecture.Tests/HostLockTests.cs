using System.Text.RegularExpressions;

namespace QuilActors.Architecture.Tests;

/// <summary>The simulator has one thread, so it finds races only in what actors own.</summary>
public sealed partial class HostLockTests
{
    static readonly string[] MayLock =
    [
        // Many tasks write frames to one byte stream, and wait for their responses.
        "CallChannel",
        // It paces the byte streams of content and of AWS requests, each on its own thread.
        "SharedRateLimiter",
        // They count a connection's new streams before those cost a message, which bounds the mailboxes.
        "HostAcceptor", "HostLink",
        // The host's end of a byte stream: its reader sets the flags that callers read.
        "MemberClient",
        // Each has one writer, which publishes a value for other threads.
        "HostRoster", "HostRuntime", "HostScope", "HostsStarter", "MemberLinks",
    ];

    [GeneratedRegex(@"\block \(|\bvolatile\b|\b(Interlocked|Volatile|Monitor)\.|\bConcurrent[A-Z]|Semaphore|Lock\b")]
    static partial Regex Synchronizes { get; }

    [Fact]
    public void Only_listed_files_of_the_hosts_share_state_between_threads()
    {
        var found = Repository.CSharp
            .Where(static file => file.Path.Split('/') is ["src", "Actors", "Hosts", ..])
            .Where(static file => Synchronizes.IsMatch(file.Text))
            .Select(static file => Path.GetFileNameWithoutExtension(file.Path)).ToHashSet();

        found.SymmetricExceptWith(MayLock);

        Findings.None(found);
    }
}
