using QuilActors.Cli.Doctor;
using QuilActors.Host.Setup;

namespace QuilActors.Cli.Server;

/// <summary>What a server needs from its operating system, beyond the package. Every change can be repeated.</summary>
static class ServerMachine
{
    const string EnableStacks = "/usr/sbin/quil-enable-stacks", KernelFile = ServerHome.KernelFile;

    const string StacksFile = "/etc/systemd/system/quil@.service.d/stacks.conf";

    static readonly KernelSetting UserNamespaces
        = new("kernel.apparmor_restrict_unprivileged_userns", 0, "create user namespaces");

    /// <summary>A capability for the ports would be narrower, but bubblewrap refuses to inherit one.</summary>
    static IEnumerable<KernelSetting> KernelSettings => new KernelSetting[]
    {
        new("net.ipv4.ip_unprivileged_port_start", ServerHome.HttpPort, "listen on ports from 80"),
        UserNamespaces,
    }.Where(static one => File.Exists(one.Path) && !(one == UserNamespaces && File.Exists(AppArmorProfile.Path)));

    static bool RestrictsNamespaces => File.Exists(UserNamespaces.Path) && UserNamespaces.Current > UserNamespaces.Max;

    /// <exception cref="CliException">This process cannot set up the machine.</exception>
    public static void RequireReady()
    {
        if (!File.Exists(EnableStacks))
        {
            throw new CliException(ExitCode.Conflict, "NoPackage", "a server needs the Debian package of quil",
                "install it with `apt install ./quil_*.deb`; on other systems, use `quil init` and `quil run`");
        }
        if (!Environment.IsPrivilegedProcess)
            throw new CliException(ExitCode.Denied, "NotRoot", "only root can set up a server", "repeat it with sudo");
    }

    /// <summary>What <see cref="ChangeAsync"/> would change.</summary>
    public static IEnumerable<string> Plan()
    {
        if (!File.Exists(StacksFile))
        {
            yield return "install bubblewrap, buildah, git, iproute2, runc, tini, uidmap and zstd, if they are missing";
            yield return $"give the user {ServerHome.User} a range of ids in /etc/subuid and /etc/subgid";
            yield return $"let the service run process apps and stacks, in {StacksFile}";
        }
        foreach (var setting in KernelSettings.Where(static one => one.Current > one.Max || !File.Exists(KernelFile)))
        {
            var first = setting == UserNamespaces && RestrictsNamespaces
                ? $"install the profile {AppArmorProfile.Path}, and only if a sandbox fails with it, " : "";
            yield return $"{first}let all users {setting.Purpose}: {setting.Line} in {KernelFile}";
        }
    }

    public static async Task ChangeAsync(CancellationToken cancel)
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
            await File.WriteAllLinesAsync(KernelFile, KernelSettings.Select(static one => one.Line), cancel);
            foreach (var setting in KernelSettings.Where(static one => one.Current > one.Max))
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

    /// <param name="Max">The highest value with which the node works.</param>
    sealed record KernelSetting(string Name, int Max, string Purpose)
    {
        public string Path => $"/proc/sys/{Name.Replace('.', '/')}";

        public int Current => int.Parse(File.ReadAllText(Path), CultureInfo.InvariantCulture);

        public string Line => $"{Name}={Math.Min(Current, Max)}";
    }
}
