using System.Text;
using System.Text.Json.Nodes;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Services.Queues;
using QuilActors.Protocols.Services.Schedules;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The table service behind <see cref="TriggerCalls"/>. Only nodes can reach it.</summary>
sealed class TriggerService(TableTransaction tx, Input input)
{
    public const string Alarm = "app-schedule";

    static TriggerJson Json => TriggerJson.Default;

    public static void OnAlarm(TableTransaction tx, string name) => ScheduleTriggers.OnAlarm(tx, name);

    /// <summary>Fires a schedule of the scheduler service, whose target may be a function.</summary>
    public static void OnSchedule(TableTransaction tx, string path)
        => Firing.OnAlarm(tx, path, (function, payload) => Invoke(tx, function, payload, 0));

    public JsonObject Run(string action) => action switch
    {
        nameof(TriggerCalls.PollSignals)
            => Json.ToOutput(Signals.Poll(tx, input.RequiredNumber("Cursor", 0, long.MaxValue))),
        nameof(TriggerCalls.Receive)
            => Json.ToOutput(new MessageReceiver(tx, Json.Decode<ReceiveRequest>(input)).Receive()),
        nameof(TriggerCalls.Settle) => Settle(Json.Decode<SettleRequest>(input)),
        nameof(TriggerCalls.InvokeLater) => InvokeLater(Json.Decode<AsyncInvocation>(input)),
        nameof(TriggerCalls.CheckFunction) => Check(Json.Decode<FunctionArn>(input)),
        nameof(TriggerCalls.DeliverBucketEvent) => Deliver(Json.Decode<RoutedBucketEvent>(input)),
        nameof(TriggerCalls.ListBuckets) => Json.ToOutput(BucketTriggerRows.List(tx, input.Text("Token"))),
        _ => throw Refusal.UnknownAction(action),
    };

    JsonObject Check(FunctionArn function)
        => new() { ["App"] = WithCode(tx, AppOf(tx, function), function.Qualifier).Name };

    JsonObject Settle(SettleRequest request)
    {
        var settler = new MessageSettler(tx, request.App, request.Serial);
        foreach (var settlement in request.Settlements)
            settler.Settle(settlement);
        return new() { [nameof(settler.Notes)] = settler.Notes.ToJson(note => note) };
    }

    JsonObject InvokeLater(AsyncInvocation request)
    {
        var app = WithCode(tx, AppRows.Require(tx, request.App), request.Qualifier);
        if (app.IsDisabled)
            throw new Refusal(TriggerCalls.Disabled, $"the app is disabled; run `quil app enable {app.Name}`");
        Enqueue(tx, app, request.Qualifier, request.Payload, 0);
        return [];
    }

    JsonObject Deliver(RoutedBucketEvent routed)
    {
        if (routed.Target.Length == 0)
            BucketTriggerRows.Deliver(tx, routed);
        else if (FunctionArn.Parse(routed.Target) is { } function)
            Invoke(tx, function, routed.Body, routed.Hops);
        else
            AppSends.Run(tx, Call.Of("sqs", "SendMessage", new()
            {
                ["QueueUrl"] = routed.Target.Split(':')[^1],
                ["MessageBody"] = routed.Body,
                [QueuePolicies.EventFlag] = true,
                [nameof(Content.Hops)] = routed.Hops,
            }));
        return [];
    }

    /// <summary>The event is kept even if a deploy has removed the code or the alias, since that can be undone.
    /// </summary>
    static void Invoke(TableTransaction tx, FunctionArn function, string payload, int hops)
        => Enqueue(tx, AppOf(tx, function), function.Qualifier, Encoding.UTF8.GetBytes(payload), hops);

    static void Enqueue(TableTransaction tx, AppRow app, string? qualifier, byte[] payload, int hops)
        => AppQueues.SendEvent(
            tx, app.Name, app.Serial, Content.OfEvent(new(EventOrigin.Invocation, qualifier), payload, hops));

    /// <summary>The name must be spelled as in policies, or another spelling would get past a Deny.</summary>
    static AppRow AppOf(TableTransaction tx, FunctionArn function)
        => AppRows.Find(tx, function.App) is { } app && AppRows.Manifest(tx, app).FunctionName == function.Name
            ? app : throw FunctionNames.Missing(function.In(tx.Account));

    static AppRow WithCode(TableTransaction tx, AppRow app, string? qualifier)
    {
        var version = FunctionService.Resolve(tx, app.Serial, qualifier);
        return AppRows.Manifest(tx, app.Serial, version).Main is not null ? app
            : throw new Refusal(Refusal.Invalid, $"the app {app.Name} is a static site and has no code to invoke");
    }
}
