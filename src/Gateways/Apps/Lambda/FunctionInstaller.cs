using QuilActors.Gateways.Services;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Apps;

/// <summary>Deploys a function on the engine that <see cref="FunctionEngines"/> selects for its code.</summary>
sealed class FunctionInstaller(
    AppPlatform platform, ServicesClient services, LambdaRequest request, DeployOptions options)
{
    /// <param name="code">Null to keep the live version's code and engine.</param>
    public async Task<AppUpdate> DeployAsync(AppManifest manifest, AppArchive? code)
    {
        if (code is null)
            return await CommitAsync(manifest, null);
        if (manifest.IsProcessFunction)
            return await CommitAsync(await PrepareAsync(manifest, code), code);
        try
        {
            return await CommitAsync(manifest, code);
        }
        catch (Refusal refusal) when (FunctionEngines.MayFallBack(manifest, refusal))
        {
            return await CommitAsync(await MoveToNodeAsync(manifest, code, refusal), code);
        }
    }

    Task<AppUpdate> CommitAsync(AppManifest manifest, AppArchive? code)
        => platform.Deployer.DeployAsync(request.User, manifest, code, options, request.Aborted);

    /// <summary>Code that neither engine can load is refused, so that it does not replace a working version.</summary>
    async Task<AppManifest> MoveToNodeAsync(AppManifest manifest, AppArchive code, Refusal byQuickJs)
    {
        var needsNode = FunctionEngines.PointsToNode(byQuickJs);
        string obstacle;
        try
        {
            var moved = await PrepareAsync(FunctionEngines.With(manifest, FunctionEngine.Node), code);
            if (await platform.Functions.ProbeAsync(moved, request.Aborted) is not { } failure
                || (needsNode && !FunctionEngines.IsConclusive(failure)))
                return moved;
            obstacle = failure.Detail.Split('\n')[0];
        }
        catch (Refusal refusal) when (refusal.Code is not (Refusal.Unavailable or AppCalls.RevisionChanged))
        {
            obstacle = refusal.Message;
        }
        throw !needsNode ? byQuickJs
            : new Refusal(byQuickJs.Code, $"on Node.js: {obstacle}; on QuickJS: {byQuickJs.Message}");
    }

    /// <summary>Checks the deployer's rights before any of the code is unpacked or run.</summary>
    async Task<AppManifest> PrepareAsync(AppManifest manifest, AppArchive code)
    {
        var zip = code.Bytes!;
        manifest = manifest with { Function = manifest.Function! with { Archive = AppFiles.Describe("", zip) } };
        AppCalls.ReadCheck(await services.AskAsync(AppCalls.Check(manifest, request.User, options), request.Aborted));
        await platform.Functions.PrepareAsync(manifest, zip, request.Aborted);
        return manifest;
    }
}
