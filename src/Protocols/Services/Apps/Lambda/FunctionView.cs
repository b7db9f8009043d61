using System.Text.Json.Nodes;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Presents an app as a Lambda function.</summary>
static class FunctionView
{
    /// <summary>Lambda's FunctionConfiguration. A deploy is checked before it returns, so none is ever pending.
    /// </summary>
    /// <param name="published">Null for <c>$LATEST</c>.</param>
    public static JsonObject Configuration(
        Account account, AppRow app, AppManifest manifest, string? qualifier = null,
        PublishedVersionRow? published = null) => new JsonObject
        {
            ["FunctionName"] = manifest.FunctionName,
            ["FunctionArn"] = new FunctionArn(manifest.FunctionName, qualifier).In(account),
            ["Version"] = published is null ? FunctionNames.Latest : $"{published.Number}",
            ["RevisionId"] = $"{published?.Number ?? app.Revision}",
            ["Runtime"] = manifest.Function?.Runtime ?? (manifest.IsJavaScript ? "nodejs" : "provided"),
            ["Handler"] = manifest.Function?.Handler ?? manifest.Main,
            ["Role"] = manifest.Function?.Role,
            ["Description"] = published?.Description ?? manifest.Function?.Description ?? "",
            ["CodeSize"] = manifest.Function?.Archive.Size ?? manifest.Code.Sum(file => file.Size),
            ["CodeSha256"] = CodeSha256(manifest),
            ["Timeout"] = (long)Math.Ceiling(manifest.Limits.Time.TotalSeconds),
            ["MemorySize"] = manifest.Limits.MemoryBytes >> 20,
            ["Environment"] = manifest.Vars.Count > 0
                ? new JsonObject { ["Variables"] = manifest.Vars.ToJson() } : null,
            ["LastModified"] = Labels.Time(manifest.CreatedAt)[..^1] + "+0000",
            ["PackageType"] = "Zip",
            ["Architectures"] = new JsonArray(manifest.Function?.Architecture ?? FunctionManifests.DefaultArchitecture),
            ["TracingConfig"] = new JsonObject { ["Mode"] = "PassThrough" },
            ["LoggingConfig"] = new JsonObject { ["LogFormat"] = "Text" },
            ["EphemeralStorage"] = new JsonObject { ["Size"] = 512 },
            ["SnapStart"] = new JsonObject { ["ApplyOn"] = "None", ["OptimizationStatus"] = "Off" },
            ["State"] = app.IsDisabled ? "Inactive" : "Active",
            ["LastUpdateStatus"] = "Successful",
        }.Tidy();

    public static string? CodeSha256(AppManifest manifest) => manifest.Function is { } function
        ? Convert.ToBase64String(Convert.FromHexString(function.Archive.Sha256)) : null;
}
