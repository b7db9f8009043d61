using System.Text;
using System.Text.Json.Nodes;
using QuilActors.Gateways.Http1;
using QuilActors.Gateways.S3;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Apps;

/// <summary>An error that the node, not an app, sends on the apps' port. Anybody may read its message.</summary>
sealed class AppHttpError(int status, string code, string message) : Exception(message)
{
    public const string CallHeader = S3Relay.AppCallHeader, CodeHeader = "x-quil-error";

    /// <summary>A header to send with it.</summary>
    public (string Name, string Value)? Header { get; init; }

    /// <summary>For the app's log only.</summary>
    public string? Cause { get; init; }

    public static AppHttpError Busy()
        => new(429, nameof(CallOutcome.TooManyRequests), "the app has too many requests in progress; try again");

    /// <summary>For an app that is in maintenance mode or disabled.</summary>
    public static AppHttpError Closed(DeployedApp app) => app.IsInMaintenance
        ? new(503, ErrorPage.Maintenance, "the app is down for maintenance") { Header = ("Retry-After", "60") }
        : new(503, "AppDisabled", $"the app is disabled; see `quil app enable {app.Name}`");

    public static AppHttpError Denied(string message) => new(403, Refusal.Denied, message);

    public static AppHttpError Unavailable(string message) => new(503, nameof(CallOutcome.Unavailable), message);

    /// <summary>Leaves out the cause, which may contain the app's data.</summary>
    public static AppHttpError Of(CallOutcome outcome, string app, string callId)
    {
        var status = CallRules.HttpStatusOf(outcome);
        var what = status switch
        {
            429 => "the app has too many calls in progress",
            502 => "the app's response cannot be sent",
            503 => "the node could not complete the call, which may have had effects",
            504 => "the app did not respond in time",
            _ => "the app failed",
        };
        return new(status, $"{outcome}", $"{what}; see `quil app logs {app} --call {callId}`")
        {
            Header = (CallHeader, callId),
        };
    }

    public static AppHttpError Of(ProcessFailure failure, string app)
    {
        var what = failure.Outcome switch
        {
            CallOutcome.TooManyRequests => "too many requests are waiting for the app",
            CallOutcome.Unavailable => "no instance of the app is ready",
            CallOutcome.TimedOut => "the app did not respond in time",
            CallOutcome.RunnerLost => "the connection to the app was lost, and the request may have had effects",
            _ => "the app's response cannot be sent",
        };
        return new(CallRules.HttpStatusOf(failure.Outcome), $"{failure.Outcome}", $"{what}; see `quil app logs {app}`")
        {
            Cause = failure.Message,
        };
    }

    /// <summary>Null for an unexpected exception.</summary>
    public static AppHttpError? From(Exception exception) => exception switch
    {
        AppHttpError known => known,
        BadHttpRequestException bad => new(bad.StatusCode, "BadRequest", bad.Message),
        _ => S3Error.From(exception)?.Status switch
        {
            503 => Unavailable("the node is busy, or cannot reach a majority of the members; try again"),
            400 or 403 => Denied("the app may not read this file; check the policy and the key of its site's bucket"),
            _ => null,
        },
    };

    /// <summary>A browser gets a page, a gRPC client its status, and any other client JSON.</summary>
    /// <param name="app">It may have pages of its own.</param>
    public async Task SendAsync(HttpContext http, DeployedApp? app = null)
    {
        var response = http.Response;
        if (response.HasStarted)
        {
            RequestNotes.Of(http)?.LateError = code;
            http.Abort();
            return;
        }
        response.Clear();
        response.StatusCode = status;
        response.Headers[CodeHeader] = code;
        response.Headers.CacheControl = "no-store";
        response.Headers.XContentTypeOptions = "nosniff";
        if (status == StatusCodes.Status429TooManyRequests)
            response.Headers.RetryAfter = "1";
        if (Header is var (name, value))
            response.Headers[name] = value;
        if (Grpc.IsCall(http.Request))
        {
            Grpc.WriteError(response, $"{code}: {Message}");
            return;
        }
        var (type, body) = ErrorPage.IsWanted(http.Request)
            ? ("text/html; charset=utf-8",
                Encoding.UTF8.GetBytes(ErrorPage.Of(status, code, Message, http.TraceIdentifier, app)))
            : ("application/json", Answer.Utf8(new JsonObject { ["code"] = code, ["message"] = Message }));
        (response.ContentType, response.ContentLength) = (type, body.Length);
        await response.Body.WriteAsync(body);
    }
}
