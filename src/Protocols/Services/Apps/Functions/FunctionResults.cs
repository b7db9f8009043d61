using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The results of a function's process. The body of each output is the payload that Lambda's Invoke returns,
/// also after a failure.</summary>
static class FunctionResults
{
    public static GuestResult TooLarge { get; }
        = Failure(CallOutcome.AnswerTooLarge, "Function.ResponseSizeTooLarge", "the response is too large");

    public static GuestResult OfResponse(ReadOnlySpan<byte> payload)
        => new(CallOutcome.Ok) { Output = new((byte[])[.. "{}\n"u8, .. payload]) };

    /// <param name="payload">Usually Lambda's error document, but a custom runtime may send anything.</param>
    public static GuestResult OfError(byte[] payload)
    {
        var (name, message, stack) = Describe(payload);
        var error = new JsonObject { ["name"] = name, ["message"] = message, ["stack"] = stack };
        var summary = $"{name}: {message}";
        var detail = stack.StartsWith(summary, StringComparison.Ordinal) ? stack : $"{summary}\n{stack}".TrimEnd();
        return new(CallOutcome.Exception, detail) { Output = GuestMessage.Of(new() { ["error"] = error }, payload) };
    }

    public static GuestResult OfExit(ProcessExit exit) => exit.Cause switch
    {
        ExitCause.MemoryLimit => Failure(CallOutcome.OutOfMemory, "Runtime.OutOfMemory", "Runtime ran out of memory"),
        ExitCause.SandboxLost => Failure(CallOutcome.RunnerLost, "Sandbox.Failure", $"Runtime {exit.Message}"),
        _ => Failure(CallOutcome.Exception, "Runtime.ExitError", $"Runtime {exit.Message}"),
    };

    public static GuestResult TimedOut(TimeSpan limit) => Failure(CallOutcome.TimedOut, "Sandbox.Timedout",
        string.Create(CultureInfo.InvariantCulture, $"Task timed out after {limit.TotalSeconds:0.00} seconds"));

    public static GuestResult StartTimedOut(TimeSpan limit) => Failure(CallOutcome.Exception, "Sandbox.Timedout",
        $"the runtime asked for no event within {limit.TotalSeconds} s; move work from the top level into the handler");

    public static GuestResult Failure(CallOutcome outcome, string type, string message)
    {
        var error = OfError(Answer.Utf8(new JsonObject { ["errorType"] = type, ["errorMessage"] = message }));
        return error with { Outcome = outcome };
    }

    static (string Name, string Message, string Stack) Describe(byte[] payload)
    {
        try
        {
            var error = JsonNode.Parse(payload);
            var frames = (error?["trace"] ?? error?["stackTrace"]) as JsonArray ?? [];
            return (error?["errorType"]?.ToString() ?? "Error", $"{error?["errorMessage"]}",
                string.Join('\n', frames.Select(frame => $"{frame}".TrimEnd())));
        }
        catch (Exception fault) when (fault is JsonException or InvalidOperationException or ArgumentException)
        {
            return ("Error", Encoding.UTF8.GetString(payload), "");
        }
    }
}
