using Microsoft.Extensions.Logging;
using QuilActors.Actors.Ports;
using QuilActors.Gateways.Admin;
using QuilActors.Gateways.Apps;
using QuilActors.Gateways.Files;
using QuilActors.Gateways.Http1;
using QuilActors.Gateways.S3;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Storage.Ports;

namespace QuilActors.Gateways.Builds;

/// <summary>Runs Git and the command of a build in sandboxes, and serves the API through which that command deploys.
/// </summary>
sealed class BuildRunner(AdminContext context, IBuildMachine machine, ILoggerFactory logs) : IBuildRunner
{
    const int ConnectionsMax = 8;

    readonly AppPlatform _apps = context.Apps!;

    public TimeSpan TimeMax => machine.TimeMax;

    public long SpareMemory => machine.SpareMemory;

    public bool HasCaches => machine.HasCaches;

    GitSandbox Git => new(machine, _apps.Uploads);

    public Task<BuildProblem?> FindProblemAsync(CancellationToken cancel) => machine.FindProblemAsync(cancel);

    public Task TrimCachesAsync(Func<string[], Task<IReadOnlyList<string>>> findUnused)
        => machine.TrimCachesAsync(findUnused);

    public Task<Dictionary<string, string>?> ListAsync(PollJob job, CancellationToken cancel)
        => Git.ListAsync(job, cancel);

    public Task<bool> TryFinishWithLogAsync(BuildClaim claim, string? error, string log, CancellationToken cancel)
        => _apps.Builds.TryFinishWithLogAsync(claim, error, log, cancel);

    public async Task<string?> RunAsync(BuildJob job, BuildOutput output, CancellationToken cancel)
    {
        AppFile? source = null;
        try
        {
            source = await UnpackAsync(job, output, cancel);
            if (output.IsSkipped)
            {
                output.Log.Add("nothing that the build reads has changed, so the live version stays; "
                    + $"`quil app builds repeat {job.Build.App} {job.Build.Number}` builds this commit anyway");
                return null;
            }
            if (job.DataFrom is { } origin)
            {
                output.Log.Add($"warning: this preview starts with the data of {origin}, including any secrets in it");
                await _apps.DatabaseTools.SeedAsync(origin, job.Claim, cancel);
            }
            var command = new BuildCommand(job, _apps.UrlOf(job.Build.App));
            var spec = command.Complete(await machine.PrepareAsync(command.Cache, command.Arguments, cancel));
            return BuildCommand.ErrorOf(await ExecuteAsync(job, spec with
            {
                Archives = source is null ? [] : [source.Sha256],
                OnOutput = line => output.Log.Add(job.Variables.Mask(line)),
            }, cancel), spec.Limits);
        }
        catch (Exception fault) when (fault is IOException or FilesException)
        {
            return fault.Message;
        }
        finally
        {
            // Nothing runs from a source, and a large one would take the room of other services for days.
            if (source is not null)
                await _apps.Sandbox!.DiscardAsync(source).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    async Task<AppFile?> UnpackAsync(BuildJob job, BuildOutput output, CancellationToken cancel)
    {
        if (job.Build.Archive is { } stored)
            await UnpackAsync(stored, _apps.Archives, cancel);
        if (!job.Build.IsFetched)
            return job.Build.Archive;
        var repository = job.Source.Repository ?? throw new Refusal(Refusal.Invalid, "its repository was disconnected");
        output.Log.Add($"fetching {job.Build.Commit} from {repository.Url}");
        var export = await Git.FetchAsync(repository, job.Build.Commit!, SourceScope.Of(job.Source, job.Build), cancel);
        using var fetched = export.Tree;
        output.Header = export.Header;
        output.Inputs = BuildInputs.Of(job, export.Inputs, _apps.UrlOf(job.Build.App));
        output.IsSkipped = output.Inputs == job.LiveInputs;
        if (!output.IsSkipped)
            await UnpackAsync(fetched.File, fetched, cancel);
        return fetched.File;
    }

    async Task UnpackAsync(AppFile archive, IAppArchives source, CancellationToken cancel)
    {
        await _apps.Sandbox!.VerifyAsync(archive, cancel);
        await _apps.Sandbox.UnpackAsync(archive, source, cancel);
    }

    async Task<ProcessExit> ExecuteAsync(BuildJob job, ProcessSpec spec, CancellationToken cancel)
    {
        await using var server = new StreamServer(
            new BuildApi(context, job).HandleAsync, S3Gateway.Configure, logs);
        await using var connections = new BackgroundWork();
        await using var process = await machine.StartAsync(spec, cancel);
        for (var count = 0; count < ConnectionsMax; count++)
            connections.Run(ServeAsync);
        return await machine.WatchAsync(process, cancel);

        async Task ServeAsync()
        {
            while (await process.AcceptAsync(BuildCommand.ApiPort, connections.Stopping) is { } stream)
            {
                await using (stream)
                    await server.ServeAsync(stream, connections.Stopping);
            }
        }
    }
}
