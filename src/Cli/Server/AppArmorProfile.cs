using QuilActors.Cli.Doctor;
using QuilActors.Host.Setup;
using QuilActors.Sandbox;

namespace QuilActors.Cli.Server;

/// <summary>Allows user namespaces to quil alone, on a machine whose AppArmor restricts them.</summary>
static class AppArmorProfile
{
    public const string Path = "/etc/apparmor.d/quil";

    static readonly string[] Entering = ["aa-exec", "--profile", "quil", "--"];

    /// <summary>Installs the profile, and tries under it what a sandbox needs.</summary>
    /// <param name="run">Throws a <see cref="CliException"/> if the program fails.</param>
    /// <returns>False if that fails. The profile is then removed.</returns>
    public static async Task<bool> TryInstallAsync(Func<string[], Task> run)
    {
        try
        {
            await run(["install", "--mode=644", "/usr/share/quil/apparmor", Path]);
            await run(["apparmor_parser", "--replace", Path]);
            await run(Probe(hasProfile: true, "--unshare-all", "true"));
            return true;
        }
        catch (CliException)
        {
            await run(["rm", "--force", Path]);
            return false;
        }
    }

    /// <summary>Tries what <see cref="NestingPlan"/> does: a child of bubblewrap uses capabilities to map ids and to
    /// mount. Ubuntu's own profile for bubblewrap denies that, also below ours and whatever the kernel's setting.
    /// </summary>
    /// <returns>Null if it works.</returns>
    public static async Task<Finding?> FindBuildProblemAsync(bool hasProfile, Func<string[], Task> run)
    {
        try
        {
            await run(Probe(hasProfile, [
                .. NestingPlan.Capabilities,
                "unshare", "--map-root-user", "--mount", "mount", "-t", "tmpfs", "tmpfs", "/tmp"]));
            return null;
        }
        catch (CliException)
        {
            return MachineChecks.Warning("builds", BuildahSetup.Unmapped, "");
        }
    }

    static string[] Probe(bool hasProfile, params string[] rest) =>
    [
        "runuser", "--user", ServerHome.User, "--", .. hasProfile ? Entering : [],
        "unshare", "--map-root-user", "--net", "--pid", "--fork", "--mount-proc",
        "bwrap", "--ro-bind", "/", "/", "--proc", "/proc", .. rest,
    ];
}
