using System.Security.Cryptography;
using System.Text;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>A hash of all that a build of a fetched commit is given: files, flags, variables and logins.</summary>
static class BuildInputs
{
    /// <param name="files">Changes with each file that the build may read.</param>
    /// <param name="url">The app's.</param>
    public static string Of(BuildJob job, string files, string? url)
    {
        var flags = BuildFlags.Of(job.Source, job.Build).Where(BuildFlags.IsLasting)
            .OrderBy(BuildFlags.NameOf, StringComparer.Ordinal);
        var given = job with
        {
            Build = new(files, url ?? "") { Branch = job.Build.Branch },
            Source = job.Source with { Flags = [.. flags], FirstFlags = null, Repository = null, Previews = null },
            Listed = job.Listed?.ToDictionary(one => one.Key, one => one.Value with { IsPending = false }),
            IsOpenByDefault = false,
            LiveInputs = null,
        };
        return Convert.ToHexStringLower(
            SHA256.HashData(Encoding.UTF8.GetBytes(BuildJson.Default.ToOutput(new BuildOffer(given)).ToJsonString())));
    }

    /// <returns>Those of the version that runs; null if the build is needed whatever its own are.</returns>
    public static string? ToSkip(TableTransaction tx, BuildRow build)
        => build.IsOptional == true && AppRows.Find(tx, build.App) is { } app
            && ProcessRows.HasRun(tx, app) ? BuildRows.OfLiveVersion(tx, app)?.Inputs : null;
}
