using Microsoft.Extensions.Logging;
using QuilActors.Gateways.Admin;
using QuilActors.Gateways.Apps;
using QuilActors.Gateways.Files;
using QuilActors.Gateways.Http1;
using QuilActors.Gateways.S3;
using QuilActors.Protocols.Os.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Storage.Ports;

namespace QuilActors.Gateways.Builds;

/// <summary>One attempt at a build: it gets the source, runs the command, and reports the log, which renews its lease.
/// </summary>
sealed class BuildRun(AdminContext context, IBuildMachine machine, BuildJob job, ILoggerFactory logs)
{
    const int ConnectionsMax = 8;

    static readonly TimeSpan ReportInterval = TimeSpan.FromMilliseconds(500);
    static readonly TimeSpan Lease = TimeSpan.FromMilliseconds(BuildLeases.LeaseMs);

    readonly AppPlatform _apps = context.Apps!;
    readonly BuildLog _log = new();
    long _renewed = context.Time.GetTimestamp();
    int _reported;
    CommitHeader? _header;
    string? _inputs;
    bool _isPostponed, _isSkipped;

    /// <summary>If it throws, the lease expires, and the build is repeated.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(machine.TimeMax);
        _log.Add($"build {job.Build.Number} of {job.Build.App} runs on {job.Build.Attempt!.Node}");
        if (BuildFlags.Of(job.Source, job.Build) is [_, ..] flags)
            _log.Add($"flags: {string.Join(' ', flags)}");
        var attempt = AttemptAsync(limit.Token);
        try
        {
            while (await Task.WhenAny(attempt, Task.Delay(ReportInterval, stop)) != attempt)
                await ReportAsync(stop);
        }
        finally
        {
            await limit.CancelAsync();
            await Task.WhenAny(attempt);
        }
        var (error, log) = (await attempt, _log.End());
        while (_reported < log.Length)
            await ReportAsync(stop);
        await (_isPostponed ? _apps.Builds.CallAsync(BuildCalls.Postpone(job.Claim, error!), stop)
            : _isSkipped ? _apps.Builds.CallAsync(BuildCalls.Skip(job.Claim), stop)
            : _apps.Builds.FinishAsync(job.Claim, error, log, stop));
    }

    async Task ReportAsync(CancellationToken stop)
    {
        stop.ThrowIfCancellationRequested();
        var text = _log.PartAt(_reported);
        if (text == "" && context.Time.GetElapsedTime(_renewed) < Lease / 10)
            return;
        try
        {
            await _apps.Builds.CallAsync(BuildCalls.Report(job.Claim, _reported, text, _header, _inputs), stop);
            (_reported, _renewed) = (_reported + text.Length, context.Time.GetTimestamp());
        }
        catch (Refusal away) when (away.Code == Refusal.Unavailable && context.Time.GetElapsedTime(_renewed) < Lease)
        {
            await Task.Delay(ReportInterval, stop);
        }
    }

    /// <returns>The cause of its failure; null after a success.</returns>
    async Task<string?> AttemptAsync(CancellationToken cancel)
    {
        try
        {
            var source = await UnpackAsync(cancel);
            if (_isSkipped)
            {
                _log.Add("nothing that the build reads has changed, so the live version stays; "
                    + $"`quil app builds repeat {job.Build.App} {job.Build.Number}` builds this commit anyway");
                return null;
            }
            if (job.DataFrom is { } origin)
            {
                _log.Add($"warning: this preview starts with the data of {origin}, including any secrets in it");
                await _apps.DatabaseTools.SeedAsync(origin, job.Claim, cancel);
            }
            var command = new BuildCommand(job, _apps.UrlOf(job.Build.App));
            var spec = command.Complete(await machine.PrepareAsync(command.Cache, command.Arguments, cancel));
            return BuildCommand.ErrorOf(await ExecuteAsync(spec with
            {
                Archives = source is null ? [] : [source.Sha256],
                OnOutput = _log.Add,
            }, cancel), spec.Limits);
        }
        catch (OperationCanceledException) when (cancel.IsCancellationRequested)
        {
            return $"it took more than {machine.TimeMax.TotalMinutes:0.#} minutes; raise quil.builds.time";
        }
        catch (Exception fault) when (fault is Refusal or IOException or FilesException)
        {
            _isPostponed = job.Build.IsFetched && fault is Refusal { Code: Refusal.Unavailable };
            return fault.Message;
        }
    }

    async Task<AppFile?> UnpackAsync(CancellationToken cancel)
    {
        if (job.Build.Archive is { } stored)
            await UnpackAsync(stored, _apps.Archives, cancel);
        if (!job.Build.IsFetched)
            return job.Build.Archive;
        var repository = job.Source.Repository ?? throw new Refusal(Refusal.Invalid, "its repository was disconnected");
        _log.Add($"fetching {job.Build.Commit} from {repository.Url}");
        var git = new GitSandbox(machine, _apps.Uploads);
        var export = await git.FetchAsync(repository, job.Build.Commit!, SourceScope.Of(job.Source, job.Build), cancel);
        using var fetched = export.Tree;
        (_header, _inputs) = (export.Header, BuildInputs.Of(job, export.Inputs, _apps.UrlOf(job.Build.App)));
        _isSkipped = _inputs == job.LiveInputs;
        if (!_isSkipped)
            await UnpackAsync(fetched.File, fetched, cancel);
        return fetched.File;
    }

    async Task UnpackAsync(AppFile archive, IAppArchives source, CancellationToken cancel)
    {
        await _apps.Sandbox!.VerifyAsync(archive, cancel);
        await _apps.Sandbox.UnpackAsync(archive, source, cancel);
    }

    async Task<ProcessExit> ExecuteAsync(ProcessSpec spec, CancellationToken cancel)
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
