using QuilActors.Actors.Apps;
using QuilActors.Gateways.Apps;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Admin;

/// <summary>The admin routes that start, show and cancel the jobs of WASI commands.</summary>
sealed class CommandJobEndpoints(AdminContext context) : ICommandPalette
{
    public string Name => "command-jobs";

    public IReadOnlyList<AdminHandler> Handlers =>
    [
        CommandJobRoutes.Start.Handle(context, StartAsync),
        CommandJobRoutes.List.Handle(context, (http, _) => ListAsync(http)),
        CommandJobRoutes.Get.Handle(context, (http, _) => ReplyAsync(http, JobCalls.Get)),
        CommandJobRoutes.Cancel.Handle(context, (http, _) => ReplyAsync(http, JobCalls.Cancel)),
    ];

    async Task<AppJobView> StartAsync(HttpContext http, AppPlatform platform)
    {
        if (await CommandJobRoutes.Start.ReadAsync(http)
            is not { Name.Length: > 0, Module: not null, Over: not null, Out: not null } request)
            throw AdminException.BadRequest("the body must be JSON with the fields name, module, over and out");
        var (cancel, module) = (http.RequestAborted, AppContent.Of(request.Name, request.Module));
        var command = CommandOf(request, module.File) with { Market = MarketJobs.SpecOf(request.Market) };
        var spec = new JobSpec(CommandSpec.App, AppJobEndpoints.NewId(),
            JobLocation.Parse(request.Over), JobLocation.Parse(request.Out), Rounds: 1)
        { Command = command };
        AuditedRequest.Of(http).Note($"job={spec.Id} module={module.File.Sha256} "
            + $"over={Uri.EscapeDataString($"{spec.Over}")} out={Uri.EscapeDataString($"{spec.Out}")}"
            + (command.Market is { } market ? $" on=market budget={market.Budget}" : ""));
        spec.Check();
        CommandModule.Check(request.Name, request.Module);
        if (await platform.Objects.ListAsync(IAppObjects.Root, spec.Over.Bucket, spec.Over.Prefix, null, cancel) is [])
            throw spec.Over.NoObjects();
        var warning = command.Market is null ? null
            : await MarketJobs.CheckAsync(context, command, platform.Tasks.Engine);
        var shared = await ReadSharedAsync(request, spec, platform.Objects, cancel);
        await platform.Tasks.CompileAsync(command.ModuleHash, () => Task.FromResult(request.Module), cancel);
        await AppJobEndpoints.CreateOutputAsync(context, spec, cancel);
        spec = spec with { Command = command with { Shared = shared?.File } };
        var job = await platform.Deployer.StoreAsync(shared is null ? [module] : [module, shared],
            lease => AskAsync<JobRow>(http, JobCalls.Start(new(spec, lease))), cancel);
        return DetailsOf(job) with { Warning = warning };
    }

    static CommandSpec CommandOf(CommandJobRequest request, AppFile module)
    {
        var usual = TaskLimits.Default;
        var time = request.Seconds is { } seconds ? TimeSpan.FromSeconds(seconds) : usual.Time;
        return new(module, request.Arguments ?? [],
            new(request.Fuel ?? usual.Fuel, request.MemoryBytes ?? usual.MemoryBytes, time));
    }

    static async Task<AppContent?> ReadSharedAsync(
        CommandJobRequest request, JobSpec spec, IAppObjects objects, CancellationToken cancel)
    {
        var sources = (request.With ?? []).Select(static text => SharedFiles.Parse(text ?? "")).ToList();
        sources.ForEach(shared => spec.CheckApart(shared.Source));
        return sources.Count == 0 ? null
            : AppContent.Of("the shared files", await new SharedFileReader(objects, cancel).PackAsync(sources));
    }

    async Task<ItemList<AppJobView>> ListAsync(HttpContext http)
        => new([.. (await AskAsync<JobList>(http, JobCalls.List(CommandSpec.App))).Jobs.Select(SummaryOf)]);

    async Task<AppJobView> ReplyAsync(HttpContext http, Func<string, string, Call> callOf) => DetailsOf(
        await AskAsync<JobRow>(http, callOf(CommandSpec.App, http.PathValue(AppJobRoutes.Job).ToLowerInvariant())));

    async Task<T> AskAsync<T>(HttpContext http, Call call)
        => JobJson.Default.Decode<T>(await context.Services!.AskAsync(call, http.RequestAborted));

    /// <summary>Read-only tokens see this, so it has neither arguments nor error output.</summary>
    static AppJobView SummaryOf(JobRow job)
    {
        var module = job.Spec.Command!.Module;
        return AppJobEndpoints.ViewOf(job) with
        {
            App = "",
            Rounds = job.Round,
            Result = null,
            Command = new(module.Path, module.Sha256, job.ListAfter is null, job.Reused, job.Failed, job.Fuel),
        };
    }

    static AppJobView DetailsOf(JobRow job)
    {
        var summary = SummaryOf(job);
        var command = summary.Command! with
        {
            Arguments = job.Spec.Command!.Arguments,
            Failures = job.Failures?.Select(static one => new TaskFailureView(one.Key, one.Error, one.Log)).ToList(),
            Errors = job.Failed == 0 ? null : $"{job.Spec.Out.Bucket}/{TaskKeys.ErrorsOf(job.Spec)}",
            Logs = job.HasLogs ? $"{job.Spec.Out.Bucket}/{TaskKeys.LogsOf(job.Spec)}" : null,
        };
        return summary with { Command = command, Market = MarketJobs.ViewOf(job) };
    }
}
