using System.Text.Json;
using System.Text.Json.Nodes;

namespace QuilActors.Sandbox;

/// <summary>Maps traps and outputs to named outcomes.</summary>
static class CallResults
{
    const int DetailCharsMax = 8_192;

    public static GuestResult OfFault(Exception fault) => fault.GetBaseException() switch
    {
        GuestFault { Result.Outcome: CallOutcome.Exception } uncaught => OfException("Uncaught", uncaught.Message),
        GuestFault named => named.Result,
        var trap => OfTrap(trap.Message),
    };

    public static GuestResult OfOutput(GuestMessage output)
    {
        try
        {
            return FindError(output.Head.Span) is { } error ? OfError(error) : new(CallOutcome.Ok) { Output = output };
        }
        catch (Exception fault) when (fault is JsonException or InvalidOperationException)
        {
            return new(CallOutcome.BadAnswer, output.Bytes.IsEmpty
                ? "the program wrote nothing to standard output"
                : """the first line of the output must be a JSON object, such as {"status":200}""");
        }
    }

    public static GuestResult OfException(string name, string message, string stack = "")
    {
        var error = new JsonObject { ["name"] = name, ["message"] = message, ["stack"] = stack };
        return new(CallOutcome.Exception, $"{name}: {message}\n{stack}".TrimEnd())
        {
            Output = GuestMessage.Of(new() { ["error"] = error }),
        };
    }

    /// <summary>A guest only sees that its memory does not grow, and then fails in a way of its own.</summary>
    public static GuestResult UnlessOutOfMemory(this GuestResult result, bool isMemoryFull) => isMemoryFull
        && result.Outcome is CallOutcome.Exception or CallOutcome.Trap or CallOutcome.NeverAnswers
            ? result with { Outcome = CallOutcome.OutOfMemory, Detail = GuestFault.OutOfMemory.Message }
            : result;

    /// <summary>Explains why code failed while it was being loaded.</summary>
    public static Refusal ToRefusal(this GuestResult result, string path, AppLimits limits)
        => new(IGuestRunner.InvalidCode, result.Outcome switch
        {
            CallOutcome.Exception => result.Output.ParseHead().Object("error").Text("message", int.MaxValue) ?? path,
            CallOutcome.OutOfFuel => $"{path}: OutOfFuel: loading may use {limits.Fuel:N0} fuel; "
                + "look for an endless loop at the top level, or move work into a handler",
            CallOutcome.OutOfMemory => $"{path}: OutOfMemory: loading needs more than {limits.MemoryBytes >> 20} MiB; "
                + "raise limits.memory in app.conf",
            _ => $"{path}: {result.Outcome} while loading: {result.Detail}",
        })
        { Reason = result.Outcome == CallOutcome.TimedOut ? IGuestRunner.FaultOfNode : null };

    static JsonElement? FindError(ReadOnlySpan<byte> head)
    {
        var reader = new Utf8JsonReader(head.StartsWith("\uFEFF"u8) ? head[3..] : head);
        if (!reader.Read() || reader.TokenType != JsonTokenType.StartObject)
            throw new JsonException();
        while (reader.Read())
        {
            if (reader is { CurrentDepth: 1, TokenType: JsonTokenType.PropertyName }
                && reader.ValueTextEquals("error"u8)
                && JsonElement.ParseValue(ref reader) is { ValueKind: not JsonValueKind.Null } error)
                return error;
        }
        return null;
    }

    static GuestResult OfError(JsonElement error)
    {
        if (error.ValueKind != JsonValueKind.Object)
            return OfException("Error", TextOf(error));
        string? Field(string name) => error.TryGetProperty(name, out var value) ? TextOf(value) : null;
        var result = OfException(Field("name") ?? "Error", Field("message") ?? "", Field("stack") ?? "");
        return Field("outcome") switch
        {
            nameof(CallOutcome.OutOfMemory) => result with { Outcome = CallOutcome.OutOfMemory },
            nameof(CallOutcome.BadAnswer) => result with { Outcome = CallOutcome.BadAnswer },
            _ => result,
        };
    }

    static string TextOf(JsonElement value)
    {
        try
        {
            return Truncate(value.ToString());
        }
        catch (InvalidOperationException)
        {
            // JavaScript strings may contain unpaired surrogates.
            return Truncate(value.GetRawText());
        }
    }

    /// <summary>Reads the message, because a trap loses its code when it passes through a host function.</summary>
    static GuestResult OfTrap(string message)
    {
        var parts = message.Split("Caused by:", StringSplitOptions.TrimEntries);
        return parts[^1] switch
        {
            "wasm trap: all fuel consumed by WebAssembly" => GuestFault.OutOfFuel.Result,
            "wasm trap: call stack exhausted" => GuestFault.StackOverflow.Result,
            var cause => new(CallOutcome.Trap, Truncate(parts is [.., var frames, _] ? $"{cause}\n{frames}" : cause)),
        };
    }

    static string Truncate(string text) => text.Length > DetailCharsMax ? text[..DetailCharsMax] + "..." : text;
}
