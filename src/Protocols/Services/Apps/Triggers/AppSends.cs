using QuilActors.Protocols.Services.Mqtt;
using QuilActors.Protocols.Services.Queues;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Sends to a queue or publishes to a topic as part of another service's transaction.</summary>
static class AppSends
{
    /// <summary>Runs the call with the rights of its user.</summary>
    /// <exception cref="Refusal">The call, or any entry of its batch, failed.</exception>
    public static void Run(TableTransaction tx, Call call) => Sends.RequireSent(tx.RunAs(call.User, () => call switch
    {
        { Service: "sqs", Action: "SendMessage" or "SendMessageBatch" }
            => new QueueService(tx, Input.Parse(call.Input)).Run(call.Action),
        { Service: "ipc", Action: "Publish" } => new IpcService(tx, Input.Parse(call.Input)).Run(call.Action),
        _ => throw Refusal.UnknownAction(call.Action),
    }, call.Context?.AppVersion));
}
