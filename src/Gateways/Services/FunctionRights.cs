using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Services;

/// <summary>Authorizes invocations. A function's permissions deny nothing, so they are read from the service table
/// only if the caller's own policies are silent.</summary>
static class FunctionRights
{
    public static async ValueTask<bool> MayInvokeAsync(
        this ServicesClient services, Requester caller, FunctionArn function, string action, CancellationToken cancel)
    {
        var request = new PolicyRequest(caller, action, function.ResourceIn(services.Account), null)
        {
            ImpliedResource = function.In(services.Account),
        };
        return (await services.DecideInvocationAsync(request, cancel)).IsAllowed;
    }

    public static async ValueTask<Decision> DecideInvocationAsync(
        this ServicesClient services, PolicyRequest request, CancellationToken cancel)
    {
        var resource = request.Resource;
        var keys = FunctionPermissions.KeysOf(request.Action).Or(request.Keys);
        if (request.Action == FunctionPermissions.UrlAction && PolicyEngine.JudgeOwn(
            request with { Action = FunctionArn.InvokeAction, Keys = keys }) is { Result: PolicyDecision.Deny } denied)
            return denied;
        request = request with { Keys = keys.For(request.Action) };
        if (PolicyEngine.JudgeOwn(request) is { Result: not PolicyDecision.Silent } own)
            return own;
        var answer = await services.AskAsync(Call.Of(
            FunctionService.Service, FunctionService.ExportPermissions, new() { ["FunctionName"] = resource }), cancel);
        return answer.Code == FunctionNames.NotFound ? default : FunctionPermissions.Decide(answer.Open(), request);
    }

    /// <summary>A bucket may be set to invoke a function that the caller may invoke, or that permits the bucket.
    /// </summary>
    public static async ValueTask<bool> MayNotifyAsync(
        this ServicesClient services, Requester caller, string bucket, FunctionArn function, CancellationToken cancel)
    {
        var source = new Requester(null, services.Account.Number, RequestContext.Internal)
        {
            Service = FunctionPermissions.BucketService,
            SourceArn = BucketPolicy.ArnOf(bucket),
        };
        return await services.MayInvokeAsync(caller, function, FunctionArn.InvokeAction, cancel)
            || await services.MayInvokeAsync(source, function, FunctionArn.InvokeAction, cancel);
    }
}
