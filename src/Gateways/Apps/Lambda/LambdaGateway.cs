using System.Text.Json.Nodes;
using QuilActors.Gateways.Services;
using QuilActors.Protocols.Os.Services;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Apps;

/// <summary>Authorizes and dispatches the requests of the Lambda API. A function is an app.</summary>
sealed class LambdaGateway(AppPlatform platform, ServicesClient services)
{
    /// <exception cref="Refusal">The request failed.</exception>
    public async Task HandleAsync(LambdaRequest request)
    {
        var (store, action) = (new FunctionStore(platform, services, request), request.Route.Action);
        var function = await FunctionOfAsync(request, store);
        request.Authorize(
            action == LambdaRoute.Invoke ? "InvokeFunction" : action, function?.ResourceIn(store.Account) ?? "*");
        if (action == LambdaRoute.Invoke)
        {
            await new FunctionInvocation(platform.Client, store, request, function!).RunAsync();
            return;
        }
        var output = await (function is null ? store.RunAsync(action) : RunAsync(request, store, function));
        await request.RespondAsync(request.Route.Status, Answer.Utf8(output));
    }

    /// <summary>The resource that policies must allow; null for a listing of the whole account.</summary>
    static async Task<FunctionArn?> FunctionOfAsync(LambdaRequest request, FunctionStore store)
    {
        var action = request.Route.Action;
        if (action is "ListFunctions" or "ListEventSourceMappings")
            return null;
        if (action is "GetEventSourceMapping" or "UpdateEventSourceMapping" or "DeleteEventSourceMapping")
            return FunctionArn.Parse((string)(await store.RunAsync("GetEventSourceMapping"))["FunctionArn"]!);
        var function = FunctionNames.Read(request.Input, store.Account);
        if (function.Qualifier is null || (function.Qualifier == FunctionNames.Latest && action != "DeleteFunction"))
            return new(function.Name);
        return action is LambdaRoute.Invoke or "GetFunction" or "GetFunctionConfiguration" or "DeleteFunction"
            or "CreateEventSourceMapping"
            ? function : throw new Refusal(Refusal.Invalid, $"{action} takes no version or alias; name the function");
    }

    Task<JsonObject> RunAsync(LambdaRequest request, FunctionStore store, FunctionArn function)
    {
        var deploys = new FunctionDeploys(platform, store, request, function);
        var sources = new FunctionSources(platform, store, request, function);
        return request.Route.Action switch
        {
            "CreateFunction" => deploys.CreateAsync(),
            "UpdateFunctionCode" => deploys.UpdateCodeAsync(),
            "UpdateFunctionConfiguration" => deploys.UpdateConfigurationAsync(),
            "DeleteFunction" when function.Qualifier is null => store.DeleteAsync(function),
            "CreateEventSourceMapping" => sources.CreateMappingAsync(),
            "UpdateEventSourceMapping" => sources.UpdateMappingAsync(),
            "DeleteEventSourceMapping" => sources.DeleteMappingAsync(),
            "CreateFunctionUrlConfig" => sources.CreateUrlAsync(),
            "GetFunctionUrlConfig" => sources.GetUrlAsync(),
            "ListFunctionUrlConfigs" => sources.ListUrlsAsync(),
            "UpdateFunctionUrlConfig" => sources.UpdateUrlAsync(),
            "DeleteFunctionUrlConfig" => sources.DeleteUrlAsync(),
            var action => store.RunAsync(action),
        };
    }
}
