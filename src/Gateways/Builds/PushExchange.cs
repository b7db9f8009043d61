using System.Diagnostics;
using System.Text;
using QuilActors.Gateways.Admin;
using QuilActors.Gateways.Apps;
using QuilActors.Gateways.Files;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Os.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Builds;

/// <summary>Turns one authenticated push into a build, and relays its log. The push fails if the build does.</summary>
/// <param name="turns">Limits the pushes that are unpacked at once.</param>
sealed class PushExchange(AppPlatform apps, GitSandbox git, SemaphoreSlim turns, HttpContext http)
{
    const string Force = "force";

    static readonly TimeSpan OutageMax = TimeSpan.FromMinutes(1), RetryAfter = TimeSpan.FromSeconds(1);

    readonly CancellationToken _cancel = http.RequestAborted;
    readonly AuditedRequest _audit = AuditedRequest.Of(http);
    GitPush? _push;

    public async Task RunAsync()
    {
        string? error;
        try
        {
            if (await apps.Uploads.UseAsync(http.Request, AdminCaller.Of(http).Name, ReceiveAsync) is not { } queued)
                return;
            _audit.Note($"build={queued.App}/{queued.Number}");
            var build = await FollowAsync(queued);
            (error, _audit.Error) = build.Error is null ? (null, null) : ($"build {build.State}", "BuildFailed");
            await SayAsync(build.Summary() + '\n');
        }
        catch (Exception fault)
            when (_push is not null && fault is Refusal or FilesException or BadHttpRequestException)
        {
            (error, _audit.Error) = ("see the message above", (fault as Refusal)?.Code ?? Refusal.Failed);
            await SayAsync(GitNames.Printable(fault.Message) + '\n');
        }
        await http.Response.Body.WriteAsync(_push!.Report(error), _cancel);
    }

    async Task<BuildRow?> ReceiveAsync(SourceFile request)
    {
        var pack = request.Rewind();
        _push = GitPush.Read(pack);
        http.Response.ContentType = $"application/x-{GitPush.Service}-result";
        // Before a large push, Git tries its credentials with an empty one.
        return _push.Updates is [] ? null : await SubmitAsync(_push, pack);
    }

    async Task<BuildRow> SubmitAsync(GitPush push, Stream pack)
    {
        if (push.Updates is not [var (commit, name)] || !name.StartsWith(GitNames.Heads, StringComparison.Ordinal))
            throw new Refusal(Refusal.Invalid, "push one branch at a time, without tags");
        var build = AppBuildEndpoints.BuildOf(http) with
        {
            Branch = name[GitNames.Heads.Length..],
            Commit = commit,
            Flags = [.. push.Options.Where(static one => one != Force).Select(static one => $"--{one.TrimStart('-')}")],
        };
        var isForced = push.Options.Contains(Force);
        _audit.Note($"branch={GitNames.LineOf(build.Branch)} commit={commit}{(isForced ? " force=true" : "")}");
        BuildFlags.Check(build.Flags);
        var state = await apps.Builds.DescribeAsync(build.App, _cancel);
        // The branch of a preview is often rebased.
        var isProduction
            = BuildQueue.TargetOf(state.Source ?? new(build.App, ""), build.Branch, state.Previews) == build.App;
        var head = isProduction && !isForced ? state.Head ?? "" : null;
        await turns.WaitAsync(_cancel);
        try
        {
            var (tree, header) = await git.ReceiveAsync(push, pack, head, _cancel);
            build = build with { Subject = header.Subject, Author = header.Author };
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
