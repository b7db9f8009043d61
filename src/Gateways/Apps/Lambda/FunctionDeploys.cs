using System.Text;
using System.Text.Json.Nodes;
using QuilActors.Gateways.Services;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Apps;

/// <summary>The Lambda operations that set a function's code or configuration.</summary>
sealed class FunctionDeploys(AppPlatform platform, FunctionStore store, LambdaRequest request, FunctionArn function)
{
    readonly Input _input = request.Input;

    public async Task<JsonObject> CreateAsync()
    {
        var manifest = FunctionManifests.Create(function, _input);
        var tags = Labels.Tagged([], _input.Map("Tags", Labels.ValueCharsMax));
        if (tags.Count > 0)
            request.Authorize("TagResource", function.In(store.Account));
        var publishes = _input.Flag("Publish");
        using var code = await ReadCodeAsync(_input.Object("Code"));
        var update = await store.CreateAsync(WithCode(manifest, code), code);
        if (tags.Count > 0)
            await store.RunAsync("TagResource", function, new() { ["Tags"] = tags.ToJson() });
        var created = publishes ? await PublishAsync(update) : Describe(update);
        created["FunctionArn"] = function.In(store.Account);
        return created;
    }

    public async Task<JsonObject> UpdateCodeAsync()
    {
        var publishes = _input.Flag("Publish");
        using var code = await ReadCodeAsync(_input);
        if (_input.Flag("DryRun"))
        {
            WithCode((await store.GetAsync(function)).Manifest, code);
            return await store.RunAsync("GetFunctionConfiguration", function, []);
        }
        var update = await store.UpdateAsync(function, app => WithCode(app.Manifest, code), code);
        return publishes ? await PublishAsync(update) : Describe(update);
    }

    public async Task<JsonObject> UpdateConfigurationAsync()
        => Describe(await store.RetryAsync(function, ReconfigureAsync));

    /// <summary>A function must not leave Node.js only because an import has moved into its handler.</summary>
    static bool StillNeedsNode(AppManifest manifest, AppArchive code)
        => manifest.Function is { Engine: FunctionEngine.Node, IsJavaScript: true }
            && !manifest.Vars.ContainsKey(FunctionSettings.EngineVariable)
            && code.Paths.Where(AppArchive.IsCode).Any(path => code.SizeOf(path) > AppLimits.CodeBytesMax
                || FunctionEngines.NodeApi.IsMatch(Encoding.UTF8.GetString(code.Read(path))));

    async Task<AppUpdate> ReconfigureAsync(DeployedApp app)
    {
        var manifest = FunctionManifests.Configure(app.Manifest, _input);
        if (manifest.IsWasm && FunctionEngines.Demanded(manifest, [], IsStored) is null)
            return await store.ReplaceAsync(app, FunctionManifests.WithMain(manifest, IsStored), null);
        // The handler and the engine may change, and only the zip file has all the files.
        var zip = new byte[manifest.Function!.Archive.Size];
        await platform.Archives.ReadAsync(
            manifest.Function.Archive, stream => stream.ReadExactlyAsync(zip).AsTask(), request.Aborted);
        using var code = AppArchive.Open(zip, allowsLinks: true);
        return await store.ReplaceAsync(app, WithCode(manifest, code), code);

        bool IsStored(string path) => app.Manifest.Code.Any(file => file.Path == path);
    }

    AppManifest WithCode(AppManifest manifest, AppArchive code)
    {
        var bootstrap = code.Has(FunctionManifests.Bootstrap) ? code.ReadMagic(FunctionManifests.Bootstrap) : [];
        manifest = FunctionEngines.With(manifest, FunctionEngines.Demanded(manifest, bootstrap, code.Has)
            ?? (StillNeedsNode(manifest, code) ? FunctionEngine.Node : null));
        manifest = FunctionManifests.WithMain(FunctionManifests.WithArchitecture(manifest, _input), code.Has);
        var defaults = new AppManifest { Name = manifest.Name, Main = manifest.Main, Function = manifest.Function };
        return FunctionManifests.WithConf(
            manifest, code.ReadConf() is { } conf ? platform.ParseConf(conf, defaults) : null);
    }

    async Task<AppArchive> ReadCodeAsync(Input code)
    {
        if (!code.Has("S3Bucket"))
            return AppArchive.Open(code.Bytes("ZipFile", AppLimits.ZipBytesMax), allowsLinks: true);
        var (bucket, key) = (code.Required("S3Bucket"), code.Required("S3Key"));
        var zip = await platform.Objects.GetAsync(request.User, bucket, key, AppLimits.ZipBytesMax, request.Aborted)
            ?? throw new Refusal(Refusal.Invalid, $"there is no object s3://{bucket}/{key}");
        return AppArchive.Open(zip.Content.ToArray(), allowsLinks: true);
    }

    Task<JsonObject> PublishAsync(AppUpdate update)
        => store.RunAsync(FunctionService.PublishDeployed, function, new() { ["AppVersion"] = update.App.Version });

    JsonObject Describe(AppUpdate update) => FunctionView.Configuration(store.Account, update.App, update.Manifest);
}
