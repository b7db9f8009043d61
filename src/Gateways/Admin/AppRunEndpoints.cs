using System.Buffers;
using System.Collections.Concurrent;
using System.IO.Pipelines;
using System.Security.Cryptography;
using System.Text.Json;
using QuilActors.Gateways.Apps;
using QuilActors.Gateways.Http;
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
    ];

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
            return new()
            {
                ExitCode = exit.Code,
                Error = exit.Cause == ExitCause.Exited ? null : $"{exit.Cause}: the command {exit.Message}",
            };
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

    async Task RunAsync(HttpContext http, AppPlatform apps)
    {
        var request = await AdminRequest.ReadJsonAsync(http.Request.Body, AppViewJson.Default.AppRunRequest,
            AppProcessRoutes.RequestBytesMax, http.RequestAborted);
        if (request is not { Command: [_, ..] command } || command.Any(static word => word?.Contains('\0') != false))
            throw AdminException.BadRequest("""the body must be like {"command":["ls","-l"]}""");
        var app = await AppRequests.FindProcessAppAsync(context, http, apps);
        var remedy = app.Manifest.Process!.IsCompose ? "; a service of a profile needs a deploy with --profile" : "";
        var service = request.Service is { } name
            ? ServiceTargets.Require(name, ServiceTargets.NamesOf(app.Manifest.Process), remedy) : null;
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
                console => processes.RunAsync(app.Name, command, request.IsExclusive,
                    console with { Options = options }, http.RequestAborted, service)));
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
