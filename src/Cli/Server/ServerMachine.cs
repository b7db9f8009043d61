using QuilActors.Cli.Doctor;
using QuilActors.Host.Setup;

namespace QuilActors.Cli.Server;

/// <summary>What a server or host needs from its system, beyond the package. Every change can be repeated.</summary>
static class ServerMachine
{
    const string EnableStacks = "/usr/sbin/quil-enable-stacks", KernelFile = ServerHome.KernelFile;

    const string StacksFile = "/etc/systemd/system/quil@.service.d/stacks.conf";

    static readonly KernelSetting UserNamespaces
        = new("kernel.apparmor_restrict_unprivileged_userns", 0, "create user namespaces");

    /// <summary>A capability for the ports would be narrower, but bubblewrap refuses to inherit one.</summary>
    static readonly KernelSetting LowPorts
        = new("net.ipv4.ip_unprivileged_port_start", ServerHome.HttpPort, "listen on ports from 80");

    static bool RestrictsNamespaces => File.Exists(UserNamespaces.Path) && UserNamespaces.Current > UserNamespaces.Max;

    /// <exception cref="CliException">This process cannot set up the machine.</exception>
    public static void RequireReady(bool isHost)
    {
        var (role, other) = isHost ? ("host", "add --foreground") : ("server", "use `quil init` and `quil run`");
        if (!File.Exists(EnableStacks))
        {
            throw new CliException(ExitCode.Conflict, "NoPackage", $"a {role} needs the Debian package of quil",
                $"install it with `apt install ./quil_*.deb`; on other systems, {other}");
        }
        if (!Environment.IsPrivilegedProcess)
            throw new CliException(ExitCode.Denied, "NotRoot", $"only root can set up a {role}", "repeat it with sudo");
    }

    /// <summary>What <see cref="ChangeAsync"/> would change.</summary>
    public static IEnumerable<string> Plan(bool isHost)
    {
        if (!File.Exists(StacksFile))
        {
            yield return "install bubblewrap, buildah, git, iproute2, runc, tini and uidmap, if they are missing";
            yield return $"give the user {ServerHome.User} a range of ids in /etc/subuid and /etc/subgid";
            yield return $"let the service run process apps and stacks, in {StacksFile}";
        }
        foreach (var setting in SettingsOf(isHost).Where(one => one.Current > one.Max || !File.Exists(KernelFile)))
        {
            var first = setting == UserNamespaces && RestrictsNamespaces
                ? $"install the profile {AppArmorProfile.Path}, and only if a sandbox fails with it, " : "";
            yield return $"{first}let all users {setting.Purpose}: {setting.Line} in {KernelFile}";
        }
    }

    public static async Task ChangeAsync(bool isHost, CancellationToken cancel)
    {
        if (!File.Exists(StacksFile))
            await SystemTool.RunAsync([EnableStacks], cancel);
        if (RestrictsNamespaces)
            await AppArmorProfile.TryInstallAsync(words => SystemTool.RunAsync(words, cancel));
        // It may be a disk that was mounted after the package was installed.
        OwnerOnly.MakeFolder(ServerHome.Folder);
        OwnerOnly.TryClose(ServerHome.Folder);
        try
        {
            Directory.CreateDirectory(Path.GetDirectoryName(KernelFile)!);
            await File.WriteAllLinesAsync(KernelFile, SettingsOf(isHost).Select(static one => one.Line), cancel);
            foreach (var setting in SettingsOf(isHost).Where(static one => one.Current > one.Max))
                await File.WriteAllTextAsync(setting.Path, $"{setting.Max}", cancel);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new CliException(ExitCode.Denied, "KernelSetting", $"cannot change a kernel setting: {e.Message}",
                $"in a container, apply {KernelFile} from its host; then repeat this command");
        }
    }

    /// <summary>Call this after <see cref="ChangeAsync"/>.</summary>
    /// <returns>Null unless AppArmor keeps Dockerfiles from building.</returns>
    public static async Task<Finding?> FindBuildProblemAsync(CancellationToken cancel)
        => !File.Exists(UserNamespaces.Path) ? null : await AppArmorProfile.FindBuildProblemAsync(
            File.Exists(AppArmorProfile.Path), words => SystemTool.RunAsync(words, cancel));

    /// <summary>Gives the node what root has written into its home. Images' files keep their subordinate ids.</summary>
    public static Task HandOverFilesAsync(CancellationToken cancel) => SystemTool.RunAsync(
        [
            "find", $"{ServerHome.Folder}/", "-ignore_readdir_race", "-user", "root",
            "-execdir", "chown", "--no-dereference", $"{ServerHome.User}:", "{}", "+",
        ], cancel);

    static IEnumerable<KernelSetting> SettingsOf(bool isHost) => ((KernelSetting[])[LowPorts, UserNamespaces])
        .Where(one => File.Exists(one.Path) && (one == LowPorts ? !isHost : !File.Exists(AppArmorProfile.Path)));

    /// <param name="Max">The highest value with which the node works.</param>
    sealed record KernelSetting(string Name, int Max, string Purpose)
    {
        public string Path => $"/proc/sys/{Name.Replace('.', '/')}";

        public int Current => int.Parse(File.ReadAllText(Path), CultureInfo.InvariantCulture);

        public string Line => $"{Name}={Math.Min(Current, Max)}";
    }
}
