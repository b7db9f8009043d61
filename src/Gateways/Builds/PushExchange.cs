using System.Diagnostics;
using System.Text;
using QuilActors.Gateways.Admin;
using QuilActors.Gateways.Apps;
using QuilActors.Gateways.Files;
using QuilActors.Protocols.Os.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Builds;

/// <summary>Turns one authenticated push into a build, and relays its log. The push fails if the build does.</summary>
sealed class PushExchange(AppPlatform apps, HttpContext http)
{
    const string Force = "force";

    static readonly TimeSpan OutageMax = TimeSpan.FromMinutes(1), RetryAfter = TimeSpan.FromSeconds(1);

    readonly CancellationToken _cancel = http.RequestAborted;

    /// <param name="turns">Limits the pushes that are unpacked at once.</param>
    public async Task RunAsync(SemaphoreSlim turns)
    {
        using var request = await SourceFile.ReceiveAsync(http.Request, apps.TempFolder);
        var pack = request.Rewind();
        var push = GitPush.Read(pack);
        http.Response.ContentType = $"application/x-{GitPush.Service}-result";
        // Before a large push, Git tries its credentials with an empty one.
        if (push.Updates is [])
            return;
        string? error;
        try
        {
            var build = await FollowAsync(await SubmitAsync(push, pack, turns));
            await SayAsync(build.Summary() + '\n');
            error = build.Error is null ? null : $"build {build.State}";
        }
        catch (Exception fault) when (fault is Refusal or FilesException or BadHttpRequestException)
        {
            await SayAsync(GitNames.Printable(fault.Message) + '\n');
            error = "see the message above";
        }
        await http.Response.Body.WriteAsync(push.Report(error), _cancel);
    }

    async Task<BuildRow> SubmitAsync(GitPush push, Stream pack, SemaphoreSlim turns)
    {
        if (push.Updates is not [var (commit, name)] || !name.StartsWith(GitNames.Heads, StringComparison.Ordinal))
            throw new Refusal(Refusal.Invalid, "push one branch at a time, without tags");
        var build = AppBuildEndpoints.BuildOf(http) with
        {
            Branch = name[GitNames.Heads.Length..],
            Commit = commit,
            Flags = [.. push.Options.Where(static one => one != Force).Select(static one => $"--{one.TrimStart('-')}")],
        };
        BuildFlags.Check(build.Flags);
        var state = await apps.Builds.DescribeAsync(build.App, _cancel);
        // The branch of a preview is often rebased.
        var isProduction
            = BuildQueue.TargetOf(state.Source ?? new(build.App, ""), build.Branch, state.Previews) == build.App;
        await turns.WaitAsync(_cancel);
        try
        {
            var (tree, subject) = await new GitSandbox(apps).ReceiveAsync(
                push, pack, isProduction && !push.Options.Contains(Force) ? state.LiveCommit : null, _cancel);
            using (tree)
                return await apps.Builds.SubmitAsync(build with { Subject = subject }, tree, _cancel);
        }
        finally
        {
            turns.Release();
        }
    }

    async Task<BuildView> FollowAsync(BuildRow build)
    {
        await SayAsync($"build {build.Number} of {build.App} is queued, and goes on if you disconnect\n");
        for (var (after, answered) = (0, Stopwatch.StartNew()); ;)
        {
            try
            {
                var page = await apps.Builds.ReadLogAsync(build.App, build.Number, after, _cancel);
                await SayAsync(page.Text);
                if (page.Next is null)
                    return page.Build;
                after = page.Next.Value;
                answered.Restart();
            }
            catch (Refusal away) when (away.Code == Refusal.Unavailable && answered.Elapsed < OutageMax)
            {
                await Task.Delay(RetryAfter, _cancel);
            }
        }
    }

    ValueTask SayAsync(string text)
        => http.Response.Body.WriteAsync(GitPush.OnChannel(GitPush.Progress, Encoding.UTF8.GetBytes(text)), _cancel);
}
