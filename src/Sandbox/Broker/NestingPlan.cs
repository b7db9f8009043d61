using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace QuilActors.Sandbox;

/// <summary>The user namespaces of a sandbox that runs containers of its own. Its root is the user of process apps, and
/// its other users are the subordinate ids. The command runs in a second namespace with the same ids, where it may
/// mount, but where the kernel has locked the sandbox's mounts.</summary>
/// <param name="Unshare">Runs <c>unshare</c> as the user of process apps.</param>
sealed record NestingPlan(IdRange Ids, string[] Unshare)
{
    const int Others = ServiceRules.IdCount - 1;

    /// <summary>For bubblewrap: the capabilities that map the ids.</summary>
    public static readonly string[] Capabilities
        = ["--cap-add", "CAP_SETUID", "--cap-add", "CAP_SETGID", "--cap-add", "CAP_SETFCAP"];

    /// <summary>Those, and the folders that Buildah expects.</summary>
    public static readonly string[] Options =
    [
        .. Capabilities, "--dir", "/sys", "--symlink", "/tmp", "/var/cache", "--symlink", "/tmp", "/var/lib/containers",
    ];

    /// <summary>Put before the command. Only a process outside a namespace can give it several ids. The path begins
    /// with the project's folders, so programs are named in full.</summary>
    [SupportedOSPlatform("linux")]
    public static string[] Enter => [.. AppProcess.Shell($"""
        exec {BubblewrapProcess.FirstNamespace}<&-
        /usr/bin/mkfifo /tmp/.entered /tmp/.mapped || exit
        (
          read -r _ </tmp/.entered
          for map in uid_map gid_map; do printf '0 0 1\n1 1 {Others}\n' >/proc/$$/$map; done
          echo >/tmp/.mapped
        ) &
        exec /usr/bin/unshare --user --mount --keep-caps /bin/sh -c \
          'echo >/tmp/.entered; read -r _ </tmp/.mapped; exec "$@"' sh "$@"
        """), "sh"];

    /// <returns>The id of the process group.</returns>
    [SupportedOSPlatform("linux")]
    public int Start(LaunchPlan launch, SafeHandle[] streams)
    {
        using var users = SystemTool.CreateUserNamespace(Unshare, process =>
        {
            foreach (var map in (string[])["uid_map", "gid_map"])
                File.WriteAllText($"/proc/{process}/{map}", $"0 {Ids.App} 1\n1 {Ids.Outside(1)} {Others}\n");
        });
        return BubblewrapProcess.Start(launch, streams, [], users).Monitor;
    }
}
