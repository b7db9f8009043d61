using QuilActors.Gateways.Services;
using QuilActors.Protocols.Os.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Storage.Graphs;

namespace QuilActors.Gateways.Apps;

/// <inheritdoc cref="IAppBindings"/>
sealed class AppBindings(
    ObjectAccess objects, ServicesClient services, GraphDatabase graphs, Lazy<OutboundClient> outbound) : IAppBindings
{
    readonly GraphBinding _graphs = new(graphs);
    readonly KeyBinding _keys = new(services);
    readonly PendingFetches _fetches = new((call, cancel) => outbound.Value.FetchAsync(call, cancel));

    public async Task<GuestMessage> CallAsync(HostCall call, CancellationToken cancel) => await (call.Op switch
    {
        Sends.Queue or Sends.Topic => SendAsync(call, cancel),
        GraphBinding.QueryOp or GraphBinding.UpdateOp or KeyValueCall.GetOp or KeyValueCall.SetOp
            or KeyValueCall.CompareAndSetOp => _graphs.CallAsync(call, cancel),
        "fetch" => _fetches.RunAsync(call, cancel),
        _ => call.Op.Split('.')[0] switch
        {
            "bucket" => new BucketBinding(objects, call, cancel).RunAsync(),
            "key" => _keys.CallAsync(call, cancel),
            _ => throw Refusal.UnknownAction(call.Op),
        },
    });

    async Task<GuestMessage> SendAsync(HostCall call, CancellationToken cancel)
    {
        Sends.RequireSent((await services.AskAsync(Sends.ToCall(call), cancel)).Open());
        return GuestMessage.Of([]);
    }
}
