using System.Text.Json.Nodes;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Lambda's function URLs. A function's URL is the address of its app.</summary>
static class FunctionUrls
{
    public static bool Exists(AppManifest manifest) => manifest.Function is not { UrlCreatedAt: null };

    /// <summary>Null if the function has no URL.</summary>
    public static string? AuthTypeOf(AppManifest manifest)
        => manifest.Http.IsPublic ? "NONE" : Exists(manifest) ? "AWS_IAM" : null;

    public static AppManifest Create(AppManifest manifest, Input input, long now)
    {
        var settings = FunctionManifests.SettingsOf(manifest);
        input.Required("AuthType");
        return Exists(manifest) ? throw new Refusal(FunctionNames.Conflict, "the function already has a URL")
            : Update(manifest with { Function = settings with { UrlCreatedAt = now } }, input);
    }

    public static AppManifest Update(AppManifest manifest, Input input)
    {
        FunctionManifests.SettingsOf(Require(manifest));
        input.Reject("return the CORS headers from the handler", "Cors");
        input.OneOf("InvokeMode", "BUFFERED");
        return input.OneOf("AuthType", "NONE", "AWS_IAM") is { } type
            ? manifest with { Http = manifest.Http with { IsPublic = type == "NONE" } } : manifest;
    }

    public static AppManifest Delete(AppManifest manifest) => Require(manifest) with
    {
        Http = AppHttp.Private,
        Function = FunctionManifests.SettingsOf(manifest) with { UrlCreatedAt = null },
    };

    public static JsonObject Describe(Account account, AppManifest manifest, string url) => new()
    {
        ["FunctionUrl"] = url + "/",
        ["FunctionArn"] = new FunctionArn(Require(manifest).FunctionName).In(account),
        ["AuthType"] = AuthTypeOf(manifest),
        ["InvokeMode"] = "BUFFERED",
        ["CreationTime"] = Labels.Time(manifest.Function?.UrlCreatedAt ?? manifest.CreatedAt),
        ["LastModifiedTime"] = Labels.Time(manifest.CreatedAt),
    };

    static AppManifest Require(AppManifest manifest)
        => Exists(manifest) ? manifest : throw new Refusal(FunctionNames.NotFound, "the function has no URL");
}
