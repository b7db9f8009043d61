using System.Text;
using System.Text.Json.Nodes;
using QuilActors.Gateways.Services;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Apps;

/// <summary>Reads and deploys functions on behalf of one request.</summary>
sealed class FunctionStore(AppPlatform platform, ServicesClient services, LambdaRequest request)
{
    const int AttemptsMax = 5;

    public Account Account => services.Account;

    public Task<Answer> AskAsync(Call call) => services.AskAsync(call, request.Aborted);

    /// <summary>Runs an operation of <see cref="FunctionService"/> with the request's own parameters.</summary>
    public async Task<JsonObject> RunAsync(string action) => (await AskAsync(new Call(
        FunctionService.Service, action, Call.Root, "", Encoding.UTF8.GetBytes(request.Input.ToString())))).Open();

    public async Task<JsonObject> RunAsync(string action, JsonObject input)
        => (await AskAsync(Call.Of(FunctionService.Service, action, input))).Open();

    public Task<JsonObject> RunAsync(string action, FunctionArn function, JsonObject input)
    {
        input["FunctionName"] = function.In(Account);
        return RunAsync(action, input);
    }

    public async Task<DeployedApp> GetAsync(FunctionArn function)
    {
        var answer = await AskAsync(AppCalls.Get(function.App, qualifier: function.Qualifier));
        return answer.Code != AppRows.NoSuchApp && AppCalls.ReadApp(answer) is var app
            && app.Manifest.IsFunction(function) ? app : throw FunctionNames.Missing(function.In(Account));
    }

    public Task<AppUpdate> CreateAsync(AppManifest manifest, AppArchive code)
        => DeployAsync(manifest, code, new() { MustBeNew = true });

    /// <summary>Deploys a change of the live version. If another deploy comes first, it starts again from that.
    /// </summary>
    public Task<AppUpdate> UpdateAsync(
        FunctionArn function, Func<DeployedApp, AppManifest> change, AppArchive? code = null)
        => RetryAsync(function, app => ReplaceAsync(app, change(app), code));

    /// <summary>Fails if the app has changed since it was read.</summary>
    public Task<AppUpdate> ReplaceAsync(DeployedApp live, AppManifest manifest, AppArchive? code)
        => DeployAsync(manifest, code, new() { ExpectedRevision = live.Revision });

    /// <param name="replace">Calls <see cref="ReplaceAsync"/> for the live version.</param>
    public async Task<AppUpdate> RetryAsync(FunctionArn function, Func<DeployedApp, Task<AppUpdate>> replace)
    {
        for (var attempt = 1; ; attempt++)
        {
            var app = await GetAsync(new(function.Name));
            FunctionNames.RequireRevision(request.Input, app.Revision);
            try
            {
                return await replace(app);
            }
            catch (Refusal refusal) when (refusal.Code == AppCalls.RevisionChanged && attempt < AttemptsMax)
            {
                continue;
            }
        }
    }

    public async Task<JsonObject> DeleteAsync(FunctionArn function)
    {
        var app = await GetAsync(function);
        await platform.Deployer.RemoveAsync(request.User, app.Name, withData: false, request.Aborted);
        await platform.Client.WaitForRemovalAsync(app.Name, app.Serial, request.Aborted);
        return [];
    }

    /// <summary>Waits for the reachable members, so that the next invocation gets the new version.</summary>
    async Task<AppUpdate> DeployAsync(AppManifest manifest, AppArchive? code, DeployOptions options)
    {
        options = options with { Action = request.Route.Action, Mapping = request.Mapping };
        var update = await new FunctionInstaller(platform, services, request, options).DeployAsync(manifest, code);
        await platform.Client.WaitForAsync(update.App.Name, update.App.Revision, request.Aborted);
        return update;
    }
}
