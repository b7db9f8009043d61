using System.Text.Json.Nodes;
using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Files;
using QuilActors.Actors.Services;
using QuilActors.Protocols.Files.Buckets;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.TestKit.Sim.Apps;

/// <summary>The bindings of a simulated node: queues, topics, and whole objects without conditions.</summary>
sealed class SimBindings(Func<IActorRef> os, SimAppObjects objects) : IAppBindings
{
    public Task<GuestMessage> CallAsync(HostCall call, CancellationToken cancel) => call.Op switch
    {
        Sends.Queue or Sends.Topic => SendAsync(Sends.ToCall(call)),
        "bucket.get" => GetAsync(call, call.Binding(BindingKind.Bucket), call.Head.Required("key"), cancel),
        "bucket.put" => PutAsync(call, call.WritableBinding(BindingKind.Bucket), call.Head.Required("key")),
        _ => throw Refusal.UnknownAction(call.Op),
    };

    static JsonObject HeadOf(string key, int size)
        => new() { ["object"] = new JsonObject { ["key"] = key, ["size"] = size } };

    async Task<GuestMessage> SendAsync(Call call)
    {
        Sends.RequireSent((await Asking.Ask<CallAnswered>(os(), new MakeCall(call), Deadlines.Files)).Answer.Open());
        return SimGuest.Output();
    }

    async Task<GuestMessage> GetAsync(HostCall call, AppBinding bucket, string key, CancellationToken cancel)
        => await objects.GetAsync(call.App.User, bucket.Target, bucket.Prefix + key, AppLimits.MessageBytesMax, cancel)
            is { Content: var content }
            ? GuestMessage.Of(HeadOf(key, content.Length), content.Span) : SimGuest.Output();

    async Task<GuestMessage> PutAsync(HostCall call, AppBinding bucket, string key)
    {
        await objects.UploadAsync(new BeginUpload(bucket.Target, bucket.Prefix + key, "", FilesLimits.NoNotes)
        {
            Cause = Cause.Node with { Hops = call.Hops + 1 },
        }, call.Body);
        return GuestMessage.Of(HeadOf(key, call.Body.Length));
    }
}
