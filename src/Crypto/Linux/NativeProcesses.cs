using System.Runtime.InteropServices;
using static QuilActors.Crypto.Linux.SystemCall;

namespace QuilActors.Crypto.Linux;

/// <summary>Child processes with chosen descriptors, and signals. A negative id names a process group.</summary>
static unsafe partial class NativeProcesses
{
    // More than any libc needs for its opaque structures.
    const int OpaqueWords = 64;

    /// <summary>Starts a program as the leader of a new session and group, with default signal handling.</summary>
    /// <param name="command">Begins with the program's full path.</param>
    /// <param name="environment">Each is <c>NAME=VALUE</c>.</param>
    /// <param name="descriptors">They become its descriptors 0, 1, 2 and so on.</param>
    public static int Spawn(
        IReadOnlyList<string> command, IEnumerable<string> environment, params ReadOnlySpan<SafeHandle> descriptors)
    {
        const short defaultSignals = 4, setSignalMask = 8, newSession = 0x80;
        var actions = stackalloc long[OpaqueWords];
        var attributes = stackalloc long[OpaqueWords];
        Span<long> signals = stackalloc long[OpaqueWords];
        Require(posix_spawnattr_init(attributes));
        Require(posix_spawnattr_setflags(attributes, defaultSignals | setSignalMask | newSession));
        signals.Clear();
        Require(posix_spawnattr_setsigmask(attributes, signals));
        signals.Fill(-1);
        Require(posix_spawnattr_setsigdefault(attributes, signals));
        Require(posix_spawn_file_actions_init(actions));
        try
        {
            for (var number = 0; number < descriptors.Length; number++)
                Require(posix_spawn_file_actions_adddup2(actions, descriptors[number], number));
            Require(posix_spawn(
                out var id, command[0], actions, attributes, [.. command, null], [.. environment, null]));
            return id;
        }
        finally
        {
            _ = posix_spawn_file_actions_destroy(actions);
        }

        void Require(int error)
        {
            if (error != 0)
                throw Failure(error, $"start {command[0]}");
        }
    }

    /// <summary>Blocks until a child ends.</summary>
    /// <returns>Its exit code, or 128 plus its signal; null if there is no such child.</returns>
    public static int? Wait(int id)
    {
        int result, status;
        do result = waitpid(id, out status, 0);
        while (WasInterrupted(result));
        return result < 0 ? null : (status & 0x7F) is > 0 and var signal ? 128 + signal : status >> 8;
    }

    /// <summary>Makes this process the parent of its orphaned descendants, so that it can wait for them.</summary>
    public static void AdoptOrphans()
    {
        const int setChildSubreaper = 36;
        Check(prctl(setChildSubreaper, 1, 0, 0, 0), "become a subreaper");
    }

    public static void Kill(int id) => Signal(id, 9);

    public static void Signal(int id, int signal)
    {
        // 0 and -1 would name our own group and every process.
        ArgumentOutOfRangeException.ThrowIfLessThan(Math.Abs(id), 2);
        _ = kill(id, signal);
    }

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int posix_spawn(
        out int id, string path, long* actions, long* attributes, string?[] arguments, string?[] environment);

    [LibraryImport(Library)]
    private static partial int posix_spawn_file_actions_init(long* actions);

    [LibraryImport(Library)]
    private static partial int posix_spawn_file_actions_adddup2(long* actions, SafeHandle descriptor, int number);

    [LibraryImport(Library)]
    private static partial int posix_spawn_file_actions_destroy(long* actions);

    [LibraryImport(Library)]
    private static partial int posix_spawnattr_init(long* attributes);

    [LibraryImport(Library)]
    private static partial int posix_spawnattr_setflags(long* attributes, short flags);

    [LibraryImport(Library)]
    private static partial int posix_spawnattr_setsigmask(long* attributes, ReadOnlySpan<long> signals);

    [LibraryImport(Library)]
    private static partial int posix_spawnattr_setsigdefault(long* attributes, ReadOnlySpan<long> signals);

    [LibraryImport(Library, SetLastError = true)]
    private static partial int waitpid(int id, out int status, int options);

    [LibraryImport(Library, SetLastError = true)]
    private static partial int prctl(int option, nuint second, nuint third, nuint fourth, nuint fifth);

    [LibraryImport(Library)]
    private static partial int kill(int id, int signal);
}
