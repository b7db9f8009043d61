using System.Text.Json.Nodes;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Identifies a call across its attempts.</summary>
/// <param name="Time">Of the first attempt, in milliseconds since 1970.</param>
sealed record ActorCallId(long Time, string Nonce);

/// <summary>One attempt to have a message handled. It has either a call id or a queue message, and whichever it has
/// makes the message count at most once.</summary>
sealed record ActorRequest(ActorMessage Message, ActorCallId? CallId = null, MessageRef? Queued = null)
{
    /// <summary>Whether an earlier attempt may have committed, or may still commit.</summary>
    public bool IsInDoubt { get; init; }

    /// <summary>How long the sender waits for the reply.</summary>
    public TimeSpan TimeLeft { get; init; }
}

enum ActorOutcome
{
    /// <summary>Final: the message has been handled.</summary>
    Done,

    /// <summary>Final: the method failed, without effects.</summary>
    Failed,

    /// <summary>This attempt had no effect. Another may succeed.</summary>
    Retry,

    /// <summary>This attempt had no effect, because too many messages wait.</summary>
    Overloaded,

    /// <summary>This attempt may have committed, or may still commit.</summary>
    InDoubt,
}

/// <summary>The outcome of an <see cref="ActorRequest"/>. A stored format.</summary>
/// <param name="Result">The method's JSON result; null for none.</param>
/// <param name="Name">The name of the exception that the method threw.</param>
sealed record ActorReply(
    ActorOutcome Outcome, byte[]? Result = null, string? Code = null, string? Message = null, string? Name = null)
{
    public const string OutcomeUnknown = "OutcomeUnknown";

    const int MessageCharsMax = 1_024;

    public static ActorReply Done { get; } = new(ActorOutcome.Done);

    internal bool IsFinal => Outcome is ActorOutcome.Done or ActorOutcome.Failed;

    public static ActorReply Failed(string code, string message, string? name = null)
        => new(ActorOutcome.Failed, null, code, Shorten(message, MessageCharsMax),
            name is null ? null : Shorten(name, ActorLimits.NameCharsMax));

    public static ActorReply Retry(string reason) => new(ActorOutcome.Retry, null, Refusal.Unavailable, reason);

    public static ActorReply Overloaded(string reason)
        => new(ActorOutcome.Overloaded, null, nameof(CallOutcome.TooManyRequests), reason);

    public static ActorReply InDoubt(string reason) => new(ActorOutcome.InDoubt, null, OutcomeUnknown, reason);

    /// <summary>Interprets an error of the service table.</summary>
    public static ActorReply Of(Answer refused) => refused.Code == Refusal.Unavailable
        ? Retry(refused.Message) : Failed(refused.Code, refused.Message);

    /// <summary>Interprets the end of a method.</summary>
    public static ActorReply Of(GuestResult result)
    {
        try
        {
            return result.Outcome switch
            {
                CallOutcome.Ok when result.Output.Body.IsEmpty => Done,
                CallOutcome.Ok => new(ActorOutcome.Done,
                    ActorValues.Compact("the result", result.Output.Body.Span, ActorLimits.ResultBytesMax)),
                CallOutcome.TooManyRequests => Overloaded(result.Detail),
                CallOutcome.Unavailable => Retry(result.Detail),
                CallOutcome.Exception when result.Output.ParseHead().Object("error") is var error => Failed(
                    $"{result.Outcome}", error.Text("message", int.MaxValue) ?? result.Detail,
                    error.Text("name", int.MaxValue)),
                _ => Failed($"{result.Outcome}", result.Detail),
            };
        }
        catch (Refusal refusal)
        {
            return result.Outcome != CallOutcome.Ok ? Failed($"{result.Outcome}", result.Detail) : Failed(
                refusal.Code == Refusal.OverLimit ? refusal.Code : nameof(CallOutcome.BadAnswer), refusal.Message);
        }
    }

    /// <summary>The response to the caller's host call. An error is retryable only if nothing has happened.</summary>
    public GuestMessage ToResponse() => Outcome == ActorOutcome.Done ? GuestMessage.Of([], Result)
        : GuestMessage.Of(new()
        {
            ["error"] = new JsonObject
            {
                ["code"] = Code,
                ["name"] = Name,
                ["message"] = Message,
                ["retryable"] = Outcome is ActorOutcome.Retry or ActorOutcome.Overloaded,
            }.Tidy(),
        });

    static string Shorten(string text, int charsMax) => text.Length <= charsMax ? text : text[..charsMax] + "...";
}
