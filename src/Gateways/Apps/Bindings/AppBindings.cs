using QuilActors.Protocols.Audit;
using QuilActors.Protocols.Services;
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

    public async Task<GuestMessage> CallAsync(HostCall call, CancellationToken cancel)
    {
        try
        {
            var response = await RouteAsync(call, cancel);
            Record(call, AuditRecord.Ok);
            return response;
        }
        catch (Refusal refusal)
        {
            Record(call, refusal.Code);
            throw;
        }
    }

    void Record(HostCall call, string result)
    {
        var kind = AuditKinds.After(AuditKinds.Data, result);
        if (services.Audit is not { } trail || !trail.Keeps(kind))
            return;
        var (app, names) = (AuditNames.PrincipalOf(call.App.User.User), AuditNames.InHostCall(call.Message.Head.Span));
        trail.Add(new AuditRecord(kind, app, "app:" + call.Op, names, result) { RequestId = call.CallId });
    }

    Task<GuestMessage> RouteAsync(HostCall call, CancellationToken cancel) => call.Op switch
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
    };

    async Task<GuestMessage> SendAsync(HostCall call, CancellationToken cancel)
    {
        Sends.RequireSent((await services.AskAsync(Sends.ToCall(call), cancel)).Open());
        return GuestMessage.Of([]);
    }
}
