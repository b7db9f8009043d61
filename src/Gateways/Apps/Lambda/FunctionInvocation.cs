using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using QuilActors.Actors.Apps;
using QuilActors.Gateways.Services;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Apps;

/// <summary>Lambda's Invoke operation.</summary>
sealed class FunctionInvocation(AppsClient apps, FunctionStore store, LambdaRequest request, FunctionArn function)
{
    const int EventBytesMax = 1 << 20, LogTailBytes = 4 << 10;

    static readonly string[] UnsupportedHeaders =
        ["x-amz-client-context", "x-amz-tenant-id", "x-amz-durable-execution-name"];

    public async Task RunAsync()
    {
        if (Array.Find(UnsupportedHeaders, request.Http.Request.Headers.ContainsKey) is { } header)
            throw new Refusal(Refusal.Invalid, $"{header} is not supported; pass the value in the payload");
        var payload = ReadPayload();
        var (app, version) = await ResolveAsync();
        if (app.IsDisabled)
            throw new Refusal(FunctionNames.Conflict, $"the function is disabled; run `quil app enable {app.Name}`");
        await (request.Http.Request.Headers["x-amz-invocation-type"].ToString() switch
        {
            "" or "RequestResponse" => CallAsync(app, version, payload),
            "Event" => EnqueueAsync(payload),
            "DryRun" => request.RespondAsync(StatusCodes.Status204NoContent),
            _ => throw Input.Wrong("InvocationType", "RequestResponse, Event or DryRun"),
        });
    }

    /// <summary>Only a qualifier, or a function that this node does not know, needs the service table.</summary>
    async Task<(DeployedApp App, string Version)> ResolveAsync()
    {
        if (function.Qualifier is null or FunctionNames.Latest)
        {
            return (apps.Directory.Find(function.App) is { } live && live.Manifest.IsFunction(function)
                ? live : await store.GetAsync(function), FunctionNames.Latest);
        }
        var version = (string)(await store.RunAsync("GetFunctionConfiguration", function, []))["Version"]!;
        return (await store.GetAsync(function with { Qualifier = version }), version);
    }

    async Task EnqueueAsync(byte[] payload)
    {
        if (payload.Length > EventBytesMax)
            throw new Refusal(LambdaRequest.TooLarge, $"the payload of an Event must be at most {EventBytesMax} bytes");
        (await store.AskAsync(TriggerCalls.InvokeLater(function.App, function.Qualifier, payload))).Open();
        await request.RespondAsync(StatusCodes.Status202Accepted);
    }

    async Task CallAsync(DeployedApp app, string version, byte[] payload)
    {
        var call = await apps.InvokeAsync(new InvokeApp(app, GuestMessage.Of(new() { ["kind"] = "invoke" }, payload))
        {
            Function = (version, function.In(store.Account)),
        });
        if (call.Outcome is CallOutcome.TooManyRequests or CallOutcome.Unavailable)
            throw new Refusal(
                call.Outcome == CallOutcome.Unavailable ? Refusal.Unavailable : LambdaRequest.Throttled, call.Detail);
        var headers = request.Http.Response.Headers;
        headers["x-amzn-requestid"] = call.CallId;
        headers["x-amz-executed-version"] = version;
        if (request.Http.Request.Headers["x-amz-log-type"] == "Tail")
            headers["x-amz-log-result"] = LogTail(call, version);
        if (!call.IsOk)
            headers["x-amz-function-error"] = "Unhandled";
        await request.RespondAsync(StatusCodes.Status200OK,
            call.IsOk || app.Manifest.IsProcessFunction ? call.Output.Body : Answer.Utf8(ErrorOf(app, call)));
    }

    byte[] ReadPayload()
    {
        var payload = request.Body is [0xEF, 0xBB, 0xBF, .. var rest] ? rest : request.Body;
        if (payload.Length == 0)
            return "{}"u8.ToArray();
        try
        {
            for (var reader = new Utf8JsonReader(payload, new() { MaxDepth = 1_000 }); reader.Read();)
                reader.Skip();
            return System.Text.Unicode.Utf8.IsValid(payload) ? payload : throw new JsonException("it is not UTF-8");
        }
        catch (JsonException invalid)
        {
            throw new Refusal("InvalidRequestContentException", $"the payload must be JSON: {invalid.Message}");
        }
    }

    static JsonObject ErrorOf(DeployedApp app, AppCallResult call)
    {
        var error = (call.Outcome == CallOutcome.Exception ? ThrownBy(call.Output) : null)
            ?? new() { ["errorType"] = $"{call.Outcome}", ["errorMessage"] = call.Detail };
        if (CallRules.EngineHint(app.Manifest, call.Detail) is { } hint)
            error["hint"] = hint;
        return error;
    }

    /// <returns>Null if the guest did not describe its exception properly.</returns>
    static JsonObject? ThrownBy(GuestMessage output)
    {
        try
        {
            var error = output.ParseHead().Object("error");
            return new()
            {
                ["errorType"] = error.Required("name"),
                ["errorMessage"] = error.Text("message", int.MaxValue),
                ["trace"] = (error.Text("stack", int.MaxValue) ?? "")
                    .Split('\n', StringSplitOptions.RemoveEmptyEntries).ToJson(line => line),
            };
        }
        catch (Refusal)
        {
            return null;
        }
    }

    static string LogTail(AppCallResult call, string version)
    {
        string[] lines =
        [
            $"START RequestId: {call.CallId} Version: {version}",
            call.Result.Log.TrimEnd('\n'),
            call.Detail,
            $"END RequestId: {call.CallId}",
            $"REPORT RequestId: {call.CallId}\tDuration: {call.Duration.TotalMilliseconds:0.00} ms\t"
                + $"Max Memory Used: {call.Result.MemoryBytes >> 20} MB\tFuel: {call.Result.FuelUsed}\n",
        ];
        var log = Encoding.UTF8.GetBytes(string.Join('\n', lines.Where(line => line.Length > 0)));
        var tail = log.AsSpan(Math.Max(0, log.Length - LogTailBytes));
        // Skip the continuation bytes of a character that was cut.
        return Convert.ToBase64String(tail[tail.IndexOfAnyExceptInRange((byte)0x80, (byte)0xBF)..]);
    }
}
