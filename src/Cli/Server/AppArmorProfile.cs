using QuilActors.Host.Setup;

namespace QuilActors.Cli.Server;

/// <summary>Allows user namespaces to quil alone, on a machine whose AppArmor restricts them.</summary>
static class AppArmorProfile
{
    public const string Path = "/etc/apparmor.d/quil";

    /// <summary>Installs the profile, and tries under it what a sandbox needs.</summary>
    /// <param name="run">Throws a <see cref="CliException"/> if the program fails.</param>
    /// <returns>False if that fails. The profile is then removed.</returns>
    public static async Task<bool> TryInstallAsync(Func<string[], Task> run)
    {
        string[] probe =
        [
            "runuser", "--user", ServerHome.User, "--", "aa-exec", "--profile", "quil", "--",
            "unshare", "--map-root-user", "--net", "--pid", "--fork", "--mount-proc",
            "bwrap", "--unshare-all", "--ro-bind", "/", "/", "--proc", "/proc", "true",
        ];
        try
        {
            await run(["install", "--mode=644", "/usr/share/quil/apparmor", Path]);
            await run(["apparmor_parser", "--replace", Path]);
            await run(probe);
            return true;
        }
        catch (CliException)
        {
            await run(["rm", "--force", Path]);
            return false;
        }
    }
}
