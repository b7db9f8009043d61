using System.Security.Cryptography;
using System.Text.Json.Nodes;
using QuilActors.Gateways.Services;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Apps;

/// <summary>The Lambda operations on a function's event source mappings and URL.</summary>
sealed class FunctionSources(AppPlatform platform, FunctionStore store, LambdaRequest request, FunctionArn function)
{
    readonly Input _input = request.Input;

    string Url => platform.UrlOf(function.App)
        ?? throw new Refusal(Refusal.Invalid, "this node serves no function URLs; set quil.apps.listen");

    public async Task<JsonObject> CreateMappingAsync()
    {
        var id = EventSourceMappings.NewId((await store.GetAsync(function)).Serial, RandomNumberGenerator.GetBytes);
        // A deploy would create a missing queue, which here is more likely a typing mistake.
        var queue = EventSourceMappings.QueueOf(_input, store.Account);
        (await store.AskAsync(Call.Of("sqs", "GetQueueUrl", new() { ["QueueName"] = queue }))).Open();
        var tags = Labels.Tagged([], _input.Map("Tags", Labels.ValueCharsMax));
        if (tags.Count > 0)
            request.Authorize("TagResource", function.ResourceIn(store.Account));
        var update = await store.UpdateAsync(
            function, app => EventSourceMappings.Create(app.Manifest, id, _input, store.Account));
        var mapping = EventSourceMappings.Describe(store.Account, update.Manifest, id);
        var arn = (string)mapping["EventSourceMappingArn"]!;
        if (tags.Count > 0)
            await store.RunAsync("TagResource", new() { ["FunctionName"] = arn, ["Tags"] = tags.ToJson() });
        return mapping;
    }

    public async Task<JsonObject> UpdateMappingAsync()
    {
        var id = _input.Required("UUID");
        if (_input.Has("FunctionName"))
        {
            var target = FunctionNames.Read(_input, store.Account);
            if (target.ResourceIn(store.Account) != function.ResourceIn(store.Account))
                request.AuthorizeTarget(target.ResourceIn(store.Account));
            await store.GetAsync(target);
        }
        var update = await store.UpdateAsync(
            function, app => EventSourceMappings.Update(app.Manifest, id, _input, store.Account));
        return EventSourceMappings.Describe(store.Account, update.Manifest, id);
    }

    public async Task<JsonObject> DeleteMappingAsync()
    {
        var mapping = await store.RunAsync("GetEventSourceMapping");
        await store.UpdateAsync(function, app => EventSourceMappings.Delete(app.Manifest, _input.Required("UUID")));
        mapping["State"] = "Deleting";
        return mapping;
    }

    public Task<JsonObject> CreateUrlAsync() => SetUrlAsync(
        app => FunctionUrls.Create(app.Manifest, _input, TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds()));

    public Task<JsonObject> UpdateUrlAsync() => SetUrlAsync(app => FunctionUrls.Update(app.Manifest, _input));

    public async Task<JsonObject> DeleteUrlAsync()
    {
        await store.UpdateAsync(function, app => FunctionUrls.Delete(app.Manifest));
        return [];
    }

    public async Task<JsonObject> GetUrlAsync()
        => FunctionUrls.Describe(store.Account, (await store.GetAsync(function)).Manifest, Url);

    public async Task<JsonObject> ListUrlsAsync()
    {
        var manifest = (await store.GetAsync(function)).Manifest;
        JsonNode[] urls = FunctionUrls.Exists(manifest) ? [FunctionUrls.Describe(store.Account, manifest, Url)] : [];
        return new() { ["FunctionUrlConfigs"] = new JsonArray(urls) };
    }

    async Task<JsonObject> SetUrlAsync(Func<DeployedApp, AppManifest> change)
    {
        var url = Url;
        return FunctionUrls.Describe(store.Account, (await store.UpdateAsync(function, change)).Manifest, url);
    }
}
