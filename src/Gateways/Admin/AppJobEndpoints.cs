using System.Security.Cryptography;
using QuilActors.Actors.Apps;
using QuilActors.Gateways.Apps;
using QuilActors.Gateways.Files;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Os.Services;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.Admin;

/// <summary>The admin routes that start, show and cancel the jobs of apps.</summary>
sealed class AppJobEndpoints(AdminContext context) : ICommandPalette
{
    const int RequestBytesMax = 8 << 10, IdChars = 12;

    public string Name => "app-jobs";

    public IReadOnlyList<PaletteCommand> Commands =>
    [
        context.AppRoute("quil app job run", HttpMethods.Post, "apps/{app}/jobs", StartAsync),
        context.AppRoute("quil app job ls", HttpMethods.Get, "apps/{app}/jobs", ListAsync),
        context.AppRoute("quil app job show", HttpMethods.Get, "apps/{app}/jobs/{job}",
            (http, platform) => ReplyAsync(http, platform, JobCalls.Get)),
        context.AppRoute("quil app job cancel", HttpMethods.Post, "apps/{app}/jobs/{job}/cancel",
            (http, platform) => ReplyAsync(http, platform, JobCalls.Cancel)),
    ];

    async Task StartAsync(HttpContext http, AppPlatform platform)
    {
        if (await AdminReply.ReadAsync(http, AppJobJson.Default.AppJobRequest, RequestBytesMax)
            is not { Over: not null, Out: not null } request)
            throw AdminException.BadRequest("the body must be JSON with the fields over and out");
        var spec = new JobSpec(AppRoutes.Name(http), RandomNumberGenerator.GetHexString(IdChars, lowercase: true),
            JobLocation.Parse(request.Over), JobLocation.Parse(request.Out), request.Rounds ?? 1);
        spec.Check();
        // A mistyped app or input must not leave a new bucket behind.
        await AskAsync<JobList>(http, JobCalls.List(spec.App));
        await context.Files.AskAsync<BucketInfo>(new HeadBucket(spec.Over.Bucket), http.RequestAborted);
        if (await context.Files.AskAsync<object>(new CreateBucket(spec.Out.Bucket), http.RequestAborted)
            is FilesFailed { Error: not FilesError.BucketAlreadyOwned } failed)
            throw new FilesException(failed.Error, failed.Message);
        var starter = new JobStarter(
            platform.Objects, call => context.Services!.AskAsync(call, CancellationToken.None));
        var job = await starter.StartAsync(spec, http.RequestAborted);
        await AdminReply.JsonAsync(http, ViewOf(job, platform), AppJobJson.Default.AppJobView);
    }

    async Task ListAsync(HttpContext http, AppPlatform platform)
    {
        var list = await AskAsync<JobList>(http, JobCalls.List(AppRoutes.Name(http)));
        await AdminReply.JsonAsync(
            http, new([.. list.Jobs.Select(job => ViewOf(job, platform))]), AppJobJson.Default.Jobs);
    }

    async Task ReplyAsync(HttpContext http, AppPlatform platform, Func<string, string, Call> callOf)
    {
        var id = $"{http.Request.RouteValues["job"]}".ToLowerInvariant();
        var job = await AskAsync<JobRow>(http, callOf(AppRoutes.Name(http), id));
        await AdminReply.JsonAsync(http, ViewOf(job, platform), AppJobJson.Default.AppJobView);
    }

    async Task<T> AskAsync<T>(HttpContext http, Call call)
        => JobJson.Default.Decode<T>(await context.Services!.AskAsync(call, http.RequestAborted));

    static AppJobView ViewOf(JobRow job, AppPlatform platform)
    {
        var (spec, bucket) = (job.Spec, job.Spec.Out.Bucket);
        var isPaused = job.IsActive && platform.Client.Directory.Find(spec.App) is { IsDisabled: true };
        return new(spec.Id, spec.App, job.Version, $"{job.State}", $"{spec.Over}", $"{bucket}/{spec.Folder}",
            job.Round, spec.Rounds, job.Mapped, job.Objects, Instant.FromUnixMilliseconds(job.Created))
        {
            Ended = job.IsActive ? null : Instant.FromUnixMilliseconds(job.Changed),
            Result = job.State == JobState.Succeeded ? $"{bucket}/{spec.ReduceKey(spec.Rounds)}" : null,
            Error = isPaused ? $"the app is disabled; run `quil app enable {spec.App}`" : job.Error,
            ErrorKey = isPaused ? null : job.ErrorKey,
        };
    }
}
