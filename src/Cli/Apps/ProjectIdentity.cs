using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using QuilActors.Sandbox;

namespace QuilActors.Cli.Apps;

/// <summary>Keeps a folder from replacing another project's app, only because both folders have the same name.
/// </summary>
static partial class ProjectIdentity
{
    /// <summary>The parts in which the URLs of one repository differ.</summary>
    [GeneratedRegex(@"^\w+://|^[^/]*@|(?<=^\w+://)[^/]*@|(\.git)?/*$")]
    private static partial Regex Decoration();

    /// <returns>The values for <see cref="AppRoutes.Project"/>.</returns>
    /// <exception cref="CliException">The name is only that of the folder, and the app comes from another one.
    /// </exception>
    public static async Task<string[]> ClaimAsync(
        AdminClient admin, string folder, string app, bool isNamed, CancellationToken cancel)
    {
        var marks = MarksOf(folder);
        if (isNamed || app != ProcessProject.NameFrom(Path.GetFileName(folder))
            || await FindNewestAsync(admin, app, cancel) is not { } newest
            || newest is { Project: null, Commit: null } || newest.Project?.Intersect(marks).Any() == true
            || (newest.Commit is { } commit && Git(folder, "cat-file", "-t", "--end-of-options", commit) is not null))
            return marks;
        throw new CliException(ExitCode.Conflict, "OtherProject",
            $"the app '{app}' was deployed from another project, and this folder only has the same name",
            $"choose another name with --name, or replace that app with --name {app}");
    }

    /// <summary>Any one of them identifies the project, since a clone can be shallow or have another remote.</summary>
    public static string[] MarksOf(string folder)
    {
        List<string> texts = [$"folder {Environment.MachineName} {folder}"];
        if (Git(folder, "rev-parse", "--show-prefix") is { } path)
        {
            if (Git(folder, "rev-list", "--max-parents=0", "--first-parent", "HEAD") is { } root)
                texts.Add($"commit {root} {path}");
            if (Git(folder, "remote", "get-url", "origin") is { } url)
                texts.Add($"remote {Decoration().Replace(url, "").Replace(':', '/').ToLowerInvariant()} {path}");
        }
        return [.. texts.Select(static text => Convert.ToHexStringLower(
            SHA256.HashData(Encoding.UTF8.GetBytes(text)).AsSpan(0, 16)))];
    }

    static async Task<AppVersionView?> FindNewestAsync(AdminClient admin, string app, CancellationToken cancel)
    {
        try
        {
            return (await admin.CallAsync(AppRoutes.Get.With(AppRoutes.App, app), cancel)).Versions
                is [var newest, ..] ? newest : null;
        }
        catch (CliException e) when (e.ExitCode == ExitCode.NotFound || e.Code == AdminErrors.Denied)
        {
            // A lack of rights is explained by the deploy itself.
            return null;
        }
    }

    /// <returns>Null if it fails, or Git is missing.</returns>
    static string? Git(string folder, params string[] words)
        => Programs.TryRun(new("git", ["-C", folder, .. words])) is (0, var output, _) ? output.Trim() : null;
}
