using QuilActors.Protocols.Services.Queues;

namespace QuilActors.Protocols.Services.Apps;

sealed record AsyncInvocation(string App, string? Qualifier, byte[] Payload);

/// <param name="Version">The version that the node takes to be live.</param>
/// <param name="Qualifier">The Lambda version or alias that handles messages which name none.</param>
sealed record ReceiveRequest(string App, long Serial, int Version, string Queue, int BatchSize, string? Qualifier);

/// <summary>The version of the app that handles a batch.</summary>
/// <param name="FunctionVersion">Its name in the Lambda API.</param>
/// <param name="Arn">The function's ARN, with the qualifier that selected the version.</param>
sealed record HandlerVersion(int Number, string FunctionVersion, string Arn, int VisibilitySeconds);

/// <param name="Messages">They share a hop count and can be handled by one call.</param>
/// <param name="HasMore">Whether the queue's signal is still set.</param>
/// <param name="Notes">Lines for the app's log.</param>
sealed record ReceiveResponse(
    IReadOnlyList<AppMessage> Messages, HandlerVersion Version, bool HasMore, IReadOnlyList<string> Notes);

/// <param name="Settlements">In the order in which the messages were received.</param>
sealed record SettleRequest(string App, long Serial, IReadOnlyList<Settlement> Settlements);

/// <summary>Builds the calls of <see cref="TriggerService"/>. They run with root rights.</summary>
static class TriggerCalls
{
    public const string Service = "app-triggers", Disabled = "AppDisabled";

    /// <summary>Queues an asynchronous invocation.</summary>
    /// <exception cref="Refusal">The payload exceeds 1 MiB.</exception>
    public static Call InvokeLater(string app, string? qualifier, ReadOnlySpan<byte> payload)
        => payload.Length <= Content.BytesMax
            ? Of(nameof(InvokeLater), new AsyncInvocation(app, qualifier, payload.ToArray()))
            : throw Input.Wrong("the payload of an asynchronous invocation", $"at most {Content.BytesMax} bytes");

    /// <summary>Is refused unless the function exists.</summary>
    public static Call CheckFunction(FunctionArn function) => Of(nameof(CheckFunction), function);

    /// <param name="routed">An encoded <see cref="RoutedBucketEvent"/>.</param>
    public static Call DeliverBucketEvent(byte[] routed)
        => new(Service, nameof(DeliverBucketEvent), Call.Root, "", routed);

    /// <summary>Response: <see cref="BucketTriggerPage"/>.</summary>
    public static Call ListBuckets(string? token) => Call.Of(Service, nameof(ListBuckets), new() { ["Token"] = token });

    /// <summary>A long poll. Response: <see cref="SignalPage"/>.</summary>
    public static Call PollSignals(long cursor) => Call.Of(Service, nameof(PollSignals), new() { ["Cursor"] = cursor });

    /// <summary>Does not wait. Response: <see cref="ReceiveResponse"/>.</summary>
    public static Call Receive(DeployedApp app, string queue, int batchSize, string? qualifier = null)
        => Of(nameof(Receive), new ReceiveRequest(app.Name, app.Serial, app.Version, queue, batchSize, qualifier));

    /// <summary>The response has <c>Notes</c> for the app's log.</summary>
    public static Call Settle(DeployedApp app, IReadOnlyList<Settlement> settlements)
        => Of(nameof(Settle), new SettleRequest(app.Name, app.Serial, settlements)).Idempotent();

    static Call Of<T>(string action, T input) => new(Service, action, Call.Root, "", TriggerJson.Default.Encode(input));
}
