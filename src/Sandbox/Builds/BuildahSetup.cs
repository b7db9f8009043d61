using System.Text;
using QuilActors.Crypto.Linux;

namespace QuilActors.Sandbox;

/// <summary>The files with which the command <c>buildah</c> works in a build's sandbox, or says why it cannot.
/// </summary>
/// <param name="chosen">The program that the settings name; null for the one on the path.</param>
/// <param name="idProblem">See <see cref="SubordinateIds.Problem"/>.</param>
/// <param name="mirror">Of Docker Hub; null for none.</param>
sealed class BuildahSetup(string? chosen, string? idProblem, OutboundOrigin? mirror)
{
    const int UntaggedKept = 5;

    /// <summary>What a build says if <see cref="NestingPlan"/> could not map its ids.</summary>
    public const string Unmapped = "the machine denies all capabilities to the children of bubblewrap, so no "
        + "Dockerfile builds on it; on Ubuntu, link /etc/apparmor.d/bwrap-userns-restrict into /etc/apparmor.d/disable "
        + "and unload it with `apparmor_parser -R`, or let other members build";

    const string Helpers = "/run/quil/buildah";

    const string Missing = "a Dockerfile needs buildah on the member; run `apt install buildah` there, "
        + "or correct quil.builds.buildah";

    /// <summary>Null if it cannot run.</summary>
    public string? Program => idProblem is not null ? null
        : chosen is null ? Programs.Find("buildah", Programs.SearchPath).FirstOrDefault() : Inodes.RealPath(chosen);

    /// <summary>Why it cannot run, with the remedy; null if it can.</summary>
    public string? Problem => Program is null ? idProblem ?? Missing : null;

    /// <summary>Cache mounts lie in <c>TMPDIR</c>. The first call deletes the containers and secrets of killed builds,
    /// and the untagged images but for the newest, which include the earlier stages of the last build.</summary>
    /// <remarks>Version 1.39 remounts the old root after <c>pivot_root</c>, and 1.28 remounts a secret in /dev/shm
    /// without the flags of that mount. The kernel refuses both for the sandbox's own mounts.</remarks>
    string Script => Program is not { } program ? $"echo {Quote(Problem!)}; exit 1" : $"""
        if ! grep -q . /proc/self/uid_map; then echo {Quote(Unmapped)} >&2; exit 1; fi
        export BUILDAH_ISOLATION=chroot BUILDAH_NOPIVOT=true _CONTAINERS_USERNS_CONFIGURED=done
        export XDG_RUNTIME_DIR=/tmp/buildah TMPDIR=$HOME/buildah CONTAINERS_HELPER_BINARY_DIR={Helpers}
        mkdir -p $XDG_RUNTIME_DIR $TMPDIR
        program={Quote(program)} driver=overlay
        [ "$(stat -fc %T $HOME)" != overlayfs ] || driver=vfs
        run() ("$program" --root $HOME/containers --runroot $XDG_RUNTIME_DIR/run --storage-driver $driver "$@")
        (
          flock 9 && mkdir $XDG_RUNTIME_DIR/pruned || exit
          run rm --all
          rm -rf $TMPDIR/buildah[0-9]*
          for old in $(run images -q --filter dangling=true | tail -n +{UntaggedKept + 1}); do run rmi $old; done
        ) >/dev/null 2>&1 9>$XDG_RUNTIME_DIR/lock
        case " $* " in *" --secret "*) mount -t tmpfs -o size=64m tmpfs /dev/shm; esac
        run "$@" || exit 1
        """;

    string Registries => "unqualified-search-registries = ['docker.io']\n" + (mirror is null ? "" : $"""
        [[registry]]
        prefix = 'docker.io'
        location = '{$"{mirror}".Split("://")[1]}'
        insecure = {(mirror.Scheme == "http" ? "true" : "false")}
        """);

    public Dictionary<string, byte[]> Files() => new Dictionary<string, string>
    {
        ["/run/quil/bin/buildah"] = $"#!/bin/sh\n{Script}",
        // Newer versions insist on this program, which Debian only recommends. Chroot isolation does not use it.
        [$"{Helpers}/netavark"] = "#!/bin/sh\nexit 1",
        ["/etc/containers/registries.conf"] = Registries,
        // As under Docker, images need no signature.
        ["/etc/containers/policy.json"] = """{"default":[{"type":"insecureAcceptAnything"}]}""",
    }.ToDictionary(static one => one.Key, static one => Encoding.UTF8.GetBytes(one.Value + '\n'));

    static string Quote(string text) => $"'{text.Replace("'", @"'\''", StringComparison.Ordinal)}'";
}
