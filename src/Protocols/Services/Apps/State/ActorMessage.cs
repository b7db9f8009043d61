using System.Text;
using System.Text.Json.Nodes;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The invocation of one method of an actor.</summary>
/// <param name="Arguments">A JSON array.</param>
sealed record ActorMessage(ActorKey Actor, string Method, byte[] Arguments, int Hops = 0)
{
    public const string CallOp = "actor.call", SendOp = "actor.send";

    const string AlarmMethod = "alarm";

    /// <summary>For an alarm, its <see cref="ActorAlarm.Token"/>.</summary>
    public long? AlarmToken { get; init; }

    /// <summary>Whether an earlier message of this alarm has failed. Only the queue's body has this.</summary>
    internal bool IsRepeat { get; init; }

    /// <summary>An alarm starts a new chain of calls, so that an actor can set alarms indefinitely.</summary>
    public static ActorMessage OfAlarm(ActorKey actor, long token)
        => new(actor, AlarmMethod, [.. "[]"u8]) { AlarmToken = token };

    /// <exception cref="Refusal">The host call is invalid, or the app has no such binding.</exception>
    public static ActorMessage Of(HostCall call)
    {
        var (bytesMax, hops) = call.Op switch
        {
            CallOp => (ActorLimits.CallArgumentBytesMax, call.Hops),
            SendOp => (ActorLimits.SendArgumentBytesMax, call.Hops + 1),
            _ => throw Refusal.UnknownAction(call.Op),
        };
        var actor = ActorKey.Of(call.Binding(BindingKind.Actor).Target, call.Head.Text("id", int.MaxValue) ?? "");
        return new(actor, MethodOf(call.Head), ArgumentsOf(call.Body.Span, bytesMax), hops);
    }

    /// <exception cref="Refusal">The body was not written by <see cref="ToQueueBody"/>.</exception>
    public static ActorMessage OfQueueBody(string body, int hops)
    {
        var fields = Input.Parse(body);
        var actor = ActorKey.Of(fields.Required("class"), fields.Required("id"));
        if (fields.Number("alarm", 0, long.MaxValue) is { } token)
            return OfAlarm(actor, token) with { IsRepeat = fields.Flag("repeat") };
        var arguments = Encoding.UTF8.GetBytes(fields.Required("arguments", int.MaxValue));
        return new(actor, MethodOf(fields), ArgumentsOf(arguments, ActorLimits.SendArgumentBytesMax), hops);
    }

    /// <summary>A stored format.</summary>
    public string ToQueueBody() => Encoding.UTF8.GetString(Answer.Utf8(new JsonObject
    {
        ["class"] = Actor.Class,
        ["id"] = Actor.Id,
        ["method"] = Method,
        ["arguments"] = Encoding.UTF8.GetString(Arguments),
        ["alarm"] = AlarmToken,
        ["repeat"] = IsRepeat ? true : null,
    }.Tidy()));

    /// <summary>An alarm leaves only one dead letter. Its row causes all later attempts.</summary>
    public Settlement OnFailure(AppMessage queued, string reason)
        => IsRepeat ? Settlement.Done(queued) : Settlement.Failed(queued, reason);

    public GuestMessage ToEvent() => GuestMessage.Of(
        new() { ["kind"] = "actor", ["class"] = Actor.Class, ["id"] = Actor.Id, ["method"] = Method }, Arguments);

    public override string ToString() => $"actor {Actor} {Method}";

    static string MethodOf(Input fields)
        => fields.Required("method", ActorLimits.NameCharsMax) is not AlarmMethod and var method ? method
            : throw new Refusal(Refusal.Invalid, "the method 'alarm' cannot be called; use storage.setAlarm");

    static byte[] ArgumentsOf(ReadOnlySpan<byte> json, int bytesMax)
        => ActorValues.Compact("the arguments", json.IsEmpty ? "[]"u8 : json, bytesMax) is [(byte)'[', ..] array
            ? array : throw Input.Wrong("the arguments", "a JSON array");
}
