using System.Security.Cryptography;
using QuilActors.Actors.Apps;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Gateways.Apps;
using QuilActors.Gateways.Files;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.Admin;

/// <summary>The admin routes that start, show and cancel the jobs of apps.</summary>
sealed class AppJobEndpoints(AdminContext context) : ICommandPalette
{
    const int IdChars = 12;

    public string Name => "app-jobs";

    public IReadOnlyList<AdminHandler> Handlers =>
    [
        AppJobRoutes.Start.Handle(context, StartAsync),
        AppJobRoutes.List.Handle(context, ListAsync),
        AppJobRoutes.Get.Handle(context, (http, platform) => ReplyAsync(http, platform, JobCalls.Get)),
        AppJobRoutes.Cancel.Handle(context, (http, platform) => ReplyAsync(http, platform, JobCalls.Cancel)),
    ];

    public static string NewId() => RandomNumberGenerator.GetHexString(IdChars, lowercase: true);

    public static async Task CreateOutputAsync(AdminContext context, JobSpec spec, CancellationToken cancel)
    {
        if (await context.Files.AskAsync<object>(new CreateBucket(spec.Out.Bucket), cancel)
            is FilesFailed { Error: not FilesError.BucketAlreadyOwned } failed)
            throw new FilesException(failed.Error, failed.Message);
    }

    public static AppJobView ViewOf(JobRow job)
    {
        var (spec, bucket) = (job.Spec, job.Spec.Out.Bucket);
        return new(spec.Id, spec.App, job.Version, $"{job.State}", $"{spec.Over}", $"{bucket}/{spec.Folder}",
            job.Round, spec.Rounds, job.Mapped, job.Objects, Instant.FromUnixMilliseconds(job.Created))
        {
            Ended = job.IsActive ? null : Instant.FromUnixMilliseconds(job.Changed),
            Result = job.State == JobState.Succeeded ? $"{bucket}/{spec.ReduceKey(spec.Rounds)}" : null,
            Error = job.Error,
            ErrorKey = job.ErrorKey,
        };
    }

    async Task<AppJobView> StartAsync(HttpContext http, AppPlatform platform)
    {
        if (await AppJobRoutes.Start.ReadAsync(http) is not { Over: not null, Out: not null } request)
            throw AdminException.BadRequest("the body must be JSON with the fields over and out");
        var spec = new JobSpec(AppRequests.Name(http), NewId(),
            JobLocation.Parse(request.Over), JobLocation.Parse(request.Out), request.Rounds ?? 1);
        spec.Check();
        // A mistyped app or input must not leave a new bucket behind.
        await AskAsync<JobList>(http, JobCalls.List(spec.App));
        await context.Files.AskAsync(new HeadBucket(spec.Over.Bucket), http.RequestAborted);
        await CreateOutputAsync(context, spec, http.RequestAborted);
        var starter = new JobStarter(
            platform.Objects, call => context.Services!.AskAsync(call, CancellationToken.None));
        var job = await starter.StartAsync(spec, http.RequestAborted);
        return ViewOf(job, platform);
    }

    async Task<ItemList<AppJobView>> ListAsync(HttpContext http, AppPlatform platform)
    {
        var list = await AskAsync<JobList>(http, JobCalls.List(AppRequests.Name(http)));
        return new([.. list.Jobs.Select(job => ViewOf(job, platform))]);
    }

    async Task<AppJobView> ReplyAsync(HttpContext http, AppPlatform platform, Func<string, string, Call> callOf)
    {
        var id = http.PathValue(AppJobRoutes.Job).ToLowerInvariant();
        var job = await AskAsync<JobRow>(http, callOf(AppRequests.Name(http), id));
        return ViewOf(job, platform);
    }

    async Task<T> AskAsync<T>(HttpContext http, Call call)
        => JobJson.Default.Decode<T>(await context.Services!.AskAsync(call, http.RequestAborted));

    static AppJobView ViewOf(JobRow job, AppPlatform platform)
        => job.IsActive && platform.Client.Directory.Find(job.Spec.App) is { IsDisabled: true }
            ? ViewOf(job) with { Error = $"the app is disabled; run `quil app enable {job.Spec.App}`", ErrorKey = null }
            : ViewOf(job);
}
