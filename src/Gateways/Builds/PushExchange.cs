using System.Diagnostics;
using System.Text;
using QuilActors.Gateways.Admin;
using QuilActors.Gateways.Apps;
using QuilActors.Gateways.Files;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Builds;

/// <summary>Turns one authenticated push into a build, and relays its log. The push fails if the build does. It also
/// removes the previews of the branches that the push deletes.</summary>
/// <param name="turns">Limits the pushes that are unpacked at once.</param>
sealed class PushExchange(AppPlatform apps, GitSandbox git, SemaphoreSlim turns, HttpContext http)
{
    const string Force = "force";

    static readonly TimeSpan OutageMax = TimeSpan.FromMinutes(1), RetryAfter = TimeSpan.FromSeconds(1);

    readonly CancellationToken _cancel = http.RequestAborted;
    readonly AuditedRequest _audit = AuditedRequest.Of(http);
    readonly HashSet<string> _deleted = [];
    GitPush? _push;

    public async Task RunAsync()
    {
        string? error = null;
        try
        {
            if (await apps.Uploads.UseAsync(http.Request, AdminCaller.Of(http).Name, ReceiveAsync) is { } queued)
            {
                _audit.Note($"build={queued.App}/{queued.Number}");
                var build = await FollowAsync(queued);
                (error, _audit.Error) = build.Error is null ? (null, null) : ($"build {build.State}", "BuildFailed");
                await SayAsync(build.Summary() + '\n');
            }
        }
        catch (Exception fault)
            when (_push is not null && fault is Refusal or FilesException or BadHttpRequestException)
        {
            (error, _audit.Error) = ("see the message above", (fault as Refusal)?.Code ?? Refusal.Failed);
            await SayAsync(GitNames.Printable(fault.Message) + '\n');
        }
        if (_push!.Updates is [_, ..])
            await http.Response.Body.WriteAsync(_push.Report(error, _deleted), _cancel);
    }

    /// <returns>Null if the push deploys nothing.</returns>
    async Task<BuildRow?> ReceiveAsync(SourceFile request)
    {
        var pack = request.Rewind();
        _push = GitPush.Read(pack);
        http.Response.ContentType = $"application/x-{GitPush.Service}-result";
        // Before a large push, Git tries its credentials with an empty one.
        if (_push.Updates is [])
            return null;
        var flags = _push.Options.Where(static one => one != Force).Select(static one => $"--{one.TrimStart('-')}");
        var build = AppBuildEndpoints.BuildOf(http) with { Flags = [.. flags] };
        BuildFlags.Check(build.Flags);
        var state = await apps.Builds.DescribeAsync(build.App, _cancel);
        var intent = PushIntent.Of(_push.Updates, state.Source ?? new(build.App, ""), build.IsByAdmin);
        if (intent.Deletes is [_, ..] && build.IsDryRun)
            throw new Refusal(Refusal.Invalid, "a dry run deletes no preview; push without -o dry-run");
        foreach (var branch in intent.Deletes)
            state = await DeleteAsync(build.App, branch, state);
        if (intent.Ignored > 0)
            await SayAsync("only a branch is deployed, so tags and other refs are ignored\n");
        return intent.Deploys is var (name, id)
            ? await SubmitAsync(build with { Branch = name, Commit = id }, state, pack) : null;
    }

    async Task<SourceState> DeleteAsync(string app, string branch, SourceState state)
    {
        var preview = state.Previews.FirstOrDefault(one => one.Preview!.Branch == branch);
        if (preview is not null)
        {
            state = await apps.Builds.RemovePreviewAsync(app, branch, _cancel);
            _audit.Note($"deleted={preview.App}");
        }
        _deleted.Add(GitNames.Heads + branch);
        await SayAsync(
            preview is null ? $"{branch} has no preview\n" : $"the preview {preview.App} is deleted with its data\n");
        return state;
    }

    async Task<BuildRow> SubmitAsync(BuildRow build, SourceState state, Stream pack)
    {
        var (isForced, source) = (_push!.Options.Contains(Force), state.Source ?? new(build.App, ""));
        _audit.Note($"branch={GitNames.LineOf(build.Branch!)} commit={build.Commit}{(isForced ? " force=true" : "")}");
        // The branch of a preview is often rebased.
        var isProduction = BuildQueue.TargetOf(source, build.Branch!, state.Previews) == build.App;
        var head = isProduction && !isForced ? state.Head ?? "" : null;
        if (!await turns.WaitAsync(0, _cancel))
        {
            await SayAsync("waiting for other pushes to be unpacked\n");
            await turns.WaitAsync(_cancel);
        }
        try
        {
            var (tree, commit, _, header)
                = await git.ReceiveAsync(_push, pack, build.Commit!, head, SourceScope.Of(source, build), _cancel);
            build = build with { Commit = commit, Subject = header.Subject, Author = header.Author };
            using (tree)
                return await apps.Builds.SubmitAsync(build, tree, head, _cancel);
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
