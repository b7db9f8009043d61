using System.Buffers;
using System.Collections.Concurrent;
using System.IO.Pipelines;
using System.Security.Cryptography;
using System.Text.Json;
using QuilActors.Gateways.Apps;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Admin;

/// <summary>Routes for one-off commands. Input has its own request, since HTTP/1.1 clients do not read a response
/// while they send.</summary>
sealed class AppRunEndpoints(AdminContext context) : ICommandPalette
{
    /// <summary>The commands whose input has not been connected yet.</summary>
    readonly ConcurrentDictionary<(string App, string Run), PipeWriter> _inputs = new();

    public string Name => "app-run";

    public IReadOnlyList<AdminHandler> Handlers =>
    [
        AppProcessRoutes.Run.HandleRaw(context, RunAsync),
        AppProcessRoutes.SendInput.HandleRaw(ReceiveInputAsync),
        AppProcessRoutes.Detach.Handle(context, DetachAsync),
        AppProcessRoutes.Stop.Handle(context, StopAsync),
    ];

    static string? ErrorOf(ProcessExit? exit)
        => exit is null or { Cause: ExitCause.Exited } ? null : $"{exit.Cause}: the command {exit.Message}";

    static Task WriteAsync(HttpContext http, AppRunEvent item)
        => JsonLines.WriteAsync(http, JsonSerializer.SerializeToUtf8Bytes(item, AppProcessRoutes.Run.Line));

    static RunOptions? OptionsOf(AppRunRequest request) => request switch
    {
        { User.Length: 0 or > 256 } => throw AdminException.BadRequest("the user must have 1 to 256 characters"),
        { Columns: null, Rows: null } => request.User is null ? null : new(request.User),
        { Columns: > 0 and <= ushort.MaxValue, Rows: > 0 and <= ushort.MaxValue }
            => new(request.User, new(request.Columns.Value, request.Rows.Value)),
        _ => throw AdminException.BadRequest($"a terminal needs columns and rows from 1 to {ushort.MaxValue}"),
    };

    /// <summary>Sends the command's output, and returns the last event.</summary>
    static async Task<AppRunEvent> RelayAsync(
        HttpContext http, Stream input, Func<ProcessConsole, Task<ProcessExit>> run)
    {
        var (output, error) = (new Pipe(), new Pipe());
        using var turn = new SemaphoreSlim(1);
        var sending = Task.WhenAll(SendAsync(output.Reader, static bytes => new() { Stdout = bytes }),
            SendAsync(error.Reader, static bytes => new() { Stderr = bytes }));
        try
        {
            var exit = await run(new(input, output.Writer.AsStream(), error.Writer.AsStream()));
            return new() { ExitCode = exit.Code, Error = ErrorOf(exit) };
        }
        catch (Refusal refusal)
        {
            return new() { Error = refusal.Message };
        }
        finally
        {
            await output.Writer.CompleteAsync();
            await error.Writer.CompleteAsync();
            await sending;
        }

        async Task SendAsync(PipeReader pipe, Func<byte[], AppRunEvent> eventOf)
        {
            try
            {
                while (await pipe.ReadAsync(http.RequestAborted) is { Buffer: { IsEmpty: false } bytes })
                {
                    // A write fails only with the request, which also ends the other pipe's wait for its turn.
                    await turn.WaitAsync(http.RequestAborted);
                    await WriteAsync(http, eventOf(bytes.ToArray()));
                    turn.Release();
                    pipe.AdvanceTo(bytes.End);
                }
            }
            finally
            {
                await pipe.CompleteAsync();
            }
        }
    }

    /// <summary>Checks a request, and names its service and its task's command as the app does.</summary>
    async Task<(DeployedApp App, AppRunRequest Request)> ResolveAsync(
        HttpContext http, AppPlatform apps, AppRunRequest? request)
    {
        if (request is not { Command: [_, ..] command } || command.Any(static word => word?.Contains('\0') != false))
            throw AdminException.BadRequest("""the body must be like {"command":["ls","-l"]}""");
        var app = await AppRequests.FindProcessAppAsync(context, http, apps);
        var remedy = app.Manifest.Process!.IsCompose ? "; a service of a profile needs a deploy with --profile" : "";
        var service = request.Service is { } name
            ? ServiceTargets.Require(name, ServiceTargets.NamesOf(app.Manifest.Process), remedy) : null;
        if (service is null && command is [var task] && WorkerTypes.IsTask(task)
            && app.Manifest.Process.Workers.GetValueOrDefault(task) is { } line)
            command = AppProcess.Shell(line);
        return (app, request with { Command = command, Service = service });
    }

    async Task<AppCommandView> DetachAsync(HttpContext http, AppPlatform apps)
    {
        // The audit log must not pick fields from a command, which may contain secrets.
        var sent = await AppBuildEndpoints.ReadPrivateAsync(AppProcessRoutes.Detach, http);
        var seconds = sent.Seconds ?? TimeSpan.SecondsPerDay;
        if (seconds < 1 || seconds > ScheduledCommand.TimeoutMax.TotalSeconds)
            throw AdminException.BadRequest($"the time limit must be 1 s to {ScheduledCommand.TimeoutMax.Days} days");
        var (app, request) = await ResolveAsync(
            http, apps, new(sent.Command, sent.IsExclusive, Service: sent.Service) { User = sent.User });
        await context.Services!.RequireLevelAsync(ChainLevel.Defaults, "a detached command", http.RequestAborted);
        var (instance, exit) = await (await apps.Client.ProcessesAsync()).DetachAsync(app.Name,
            new(request.Command, TimeSpan.FromSeconds(seconds), request.Service, OptionsOf(request)),
            request.IsExclusive, http.RequestAborted);
        return new(instance, exit?.Code, ErrorOf(exit));
    }

    async Task<AppCommandView> StopAsync(HttpContext http, AppPlatform apps)
    {
        // This node's copy of the plan may still have an earlier command of that name.
        var app = AppCalls.ReadApp(
            await context.Services!.AskAsync(AppCalls.Get(AppRequests.Name(http)), http.RequestAborted));
        var name = http.PathValue(AppProcessRoutes.Instance).Trim().ToLowerInvariant();
        var instance = app.Plan?.Instances.Find(one => one.IsOneOff && one.Name == name)
            ?? throw AdminException.NotFound($"'{app.Name}' runs no one-off command {AppPaths.Quote(name)}",
                $"`quil app ps {app.Name}` lists them as run.1 and so on; `quil app scale` stops other instances");
        (await context.Services.AskAsync(ProcessCalls.StopOneOff(app.Name, instance.Id), http.RequestAborted)).Open();
        return new(instance.Name);
    }

    async Task RunAsync(HttpContext http, AppPlatform apps)
    {
        var (app, request) = await ResolveAsync(http, apps, await AdminRequest.ReadJsonAsync(http.Request.Body,
            AppViewJson.Default.AppRunRequest, AppProcessRoutes.RequestBytesMax, http.RequestAborted));
        var options = OptionsOf(request);
        var processes = await apps.Client.ProcessesAsync();
        var (id, input) = (RandomNumberGenerator.GetHexString(32, lowercase: true), new Pipe());
        if (request.HasInput)
            _inputs[(app.Name, id)] = input.Writer;
        try
        {
            await JsonLines.BeginAsync(http);
            await WriteAsync(http, new() { Run = id, HasOptions = options is null ? null : true });
            await WriteAsync(http, await RelayAsync(http, request.HasInput ? input.Reader.AsStream() : Stream.Null,
                console => processes.RunAsync(app.Name, request.Command, request.IsExclusive,
                    console with { Options = options }, http.RequestAborted, request.Service)));
        }
        finally
        {
            _inputs.TryRemove((app.Name, id), out _);
            await input.Reader.CompleteAsync();
        }
    }

    async Task ReceiveInputAsync(HttpContext http)
    {
        if (!_inputs.TryRemove((AppRequests.Name(http), http.PathValue(AppProcessRoutes.RunId)), out var input))
            throw AdminException.NotFound("no such command waits for input on this node");
        // An interrupted request leaves the input open, so that the command cannot take a part for the whole.
        await http.Request.BodyReader.CopyToAsync(input, http.RequestAborted);
        await input.CompleteAsync();
        http.Response.StatusCode = StatusCodes.Status204NoContent;
    }
}
