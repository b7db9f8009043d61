using System.Text.Json.Nodes;
using QuilActors.Gateways.Services;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;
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
        await AuthorizeAsync(request, store, function);
        LambdaInput.RequireSupported(action, request.Input);
        if (action == LambdaRoute.Invoke)
        {
            await new FunctionInvocation(platform.Client, store, request, function!).RunAsync();
            return;
        }
        var output = await (function is null ? store.RunAsync(action) : RunAsync(request, store, function));
        await request.RespondAsync(request.Route.Status, Answer.Utf8(output));
    }

    async ValueTask AuthorizeAsync(LambdaRequest request, FunctionStore store, FunctionArn? function)
    {
        var (user, resource) = (request.User, function?.ResourceIn(services.Account) ?? "*");
        // Unlike the function, this keeps the qualifier $LATEST.
        var named = function is null || request.Mapping is not null
            ? function : FunctionNames.Read(request.Input, services.Account);
        if (request.Route.Action != LambdaRoute.Invoke)
        {
            var authType = user.Requester.HasConditions ? await AuthTypeAsync(request, store, function) : null;
            request.Authorize(Operations.ActionOf(FunctionService.Service, request.Route.Action), resource,
                FunctionPermissions.KeysOfUrl(authType), named?.In(services.Account));
        }
        else if (!await services.MayInvokeAsync(user.Requester, named!, FunctionArn.InvokeAction, request.Aborted))
            throw new Refusal(Refusal.Denied, Policy.Denial(user.User, FunctionArn.InvokeAction, resource));
        if (request.Input.Flag("Publish"))
            request.RequireNotDenied("PublishVersion", resource);
    }

    /// <summary>The type that the request sets, or else that of the URL or permission which it acts on.</summary>
    static async Task<string?> AuthTypeAsync(LambdaRequest request, FunctionStore store, FunctionArn? function)
    {
        try
        {
            return request.Route.Action switch
            {
                "CreateFunctionUrlConfig" or "UpdateFunctionUrlConfig" when request.Input.Text("AuthType") is { } type
                    => type,
                "UpdateFunctionUrlConfig" or "DeleteFunctionUrlConfig" or "GetFunctionUrlConfig"
                    or "ListFunctionUrlConfigs" => FunctionUrls.AuthTypeOf((await store.GetAsync(function!)).Manifest),
                "AddPermission" => request.Input.Text("FunctionUrlAuthType"),
                "RemovePermission" => FunctionPermissions.AuthTypeOf(
                    await store.RunAsync(FunctionService.ExportPermissions), request.Input.Required("StatementId")),
                _ => null,
            };
        }
        catch (Refusal missing) when (missing.Code == FunctionNames.NotFound)
        {
            // The operation reports this to callers who are authorized.
            return null;
        }
    }

    /// <summary>The resource that policies must allow; null for a listing of the whole account.</summary>
    static async Task<FunctionArn?> FunctionOfAsync(LambdaRequest request, FunctionStore store)
    {
        var action = request.Route.Action;
        if (action is "ListFunctions" or "ListEventSourceMappings")
            return null;
        if (MappingOf(request, store.Account) is { } id)
        {
            var mapping = await store.RunAsync("GetEventSourceMapping", new() { ["UUID"] = id });
            request.Mapping = EventSourceMappings.ArnOf(store.Account, id);
            return FunctionArn.Parse((string)mapping["FunctionArn"]!);
        }
        var function = FunctionNames.Read(request.Input, store.Account);
        if (function.Qualifier is null || (function.Qualifier == FunctionNames.Latest && action != "DeleteFunction"))
            return new(function.Name);
        return action is LambdaRoute.Invoke or "GetFunction" or "GetFunctionConfiguration" or "DeleteFunction"
            or "CreateEventSourceMapping" or "AddPermission" or "RemovePermission" or "GetPolicy"
            ? function : throw new Refusal(Refusal.Invalid, $"{action} takes no version or alias; name the function");
    }

    static string? MappingOf(LambdaRequest request, Account account) => request.Route.Action switch
    {
        "GetEventSourceMapping" or "UpdateEventSourceMapping" or "DeleteEventSourceMapping"
            => request.Input.Required("UUID"),
        "ListTags" or "TagResource" or "UntagResource" => EventSourceMappings.TaggedIn(request.Input, account),
        _ => null,
    };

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
