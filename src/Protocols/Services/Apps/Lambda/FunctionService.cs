using System.Text.Json.Nodes;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The operations of the Lambda API that need no deploy: reads, tags, permissions, versions and aliases. Only
/// the gateway calls them, after it has authorized the request.</summary>
sealed class FunctionService(TableTransaction tx, Input input)
{
    public const string Service = "lambda";

    /// <summary>Publishes the version that a deploy has just made, even if another deploy has followed.</summary>
    public const string PublishDeployed = nameof(PublishDeployed);

    /// <summary>Returns the permissions for a gateway to evaluate.</summary>
    public const string ExportPermissions = nameof(ExportPermissions);

    string? TaggedMapping => EventSourceMappings.TaggedIn(input, tx.Account);

    FunctionArn Function => field ??= TaggedMapping is { } id
        ? FunctionArn.Parse((string)EventSourceMappings.Get(tx, id)["FunctionArn"]!)!
        : FunctionNames.Read(input, tx.Account);

    AppRow App => field ??= AppRows.Find(tx, Function.App) is { } app && AppRows.Manifest(tx, app).IsFunction(Function)
        ? app : throw FunctionNames.Missing(Function.In(tx.Account));

    FunctionVersions Published => new(tx, App);

    FunctionPermissions Permissions => new(tx, App, Function);

    string TagsKey => TaggedMapping is { } id ? EventSourceMappings.TagsKey(App.Serial, id)
        : AppRows.DataPrefix(App.Serial) + "lambda/tags";

    Dictionary<string, string> StoredTags => tx.Get<FunctionTagsRow>(TagsKey)?.Tags ?? [];

    /// <summary>The version of the app that a published version or an alias stands for.</summary>
    public static int Resolve(TableTransaction tx, long serial, string? qualifier)
    {
        var app = AppRows.Require(tx, serial);
        return new FunctionVersions(tx, app).Resolve(qualifier)?.AppVersion ?? app.Version;
    }

    public JsonObject Run(string action) => action switch
    {
        "GetFunction" => new()
        {
            ["Configuration"] = Describe(Function.Qualifier),
            ["Code"] = new JsonObject { ["RepositoryType"] = "S3" },
            ["Tags"] = StoredTags.ToJson().UnlessEmpty(),
        },
        "GetFunctionConfiguration" => Describe(Function.Qualifier),
        // Deployment tools read these two settings, which no function has.
        "GetFunctionCodeSigningConfig" or "GetFunctionConcurrency"
            => new() { ["FunctionName"] = AppRows.Manifest(tx, App).FunctionName },
        "AddPermission" => Permissions.Add(input),
        "RemovePermission" => Empty(() => Permissions.Remove(input)),
        "GetPolicy" => Permissions.Describe(),
        ExportPermissions => Permissions.Export(),
        "ListFunctions" => ListFunctions(),
        "ListTags" => new() { ["Tags"] = StoredTags.ToJson() },
        "TagResource" => SetTags(StoredTags.Tagged(input.Map("Tags", Labels.ValueCharsMax))),
        "UntagResource" => SetTags(StoredTags.Without(input.Texts("TagKeys"))),
        "PublishVersion" => PublishLive(),
        PublishDeployed => Describe(Published.Publish((int)input.RequiredNumber("AppVersion", 1, int.MaxValue), null)),
        "ListVersionsByFunction" => ListVersions(),
        "DeleteFunction" => Empty(() => Published.Delete(Function.Qualifier ?? FunctionNames.Latest)),
        "CreateAlias" => Describe(Published.CreateAlias(input)),
        "GetAlias" => Describe(Published.Alias(input.Required("Name"))),
        "UpdateAlias" => Describe(Published.UpdateAlias(Published.Alias(input.Required("Name")), input)),
        "DeleteAlias" => Empty(() => Published.DeleteAlias(input.Required("Name"))),
        "ListAliases" => ListAliases(),
        "GetEventSourceMapping" => EventSourceMappings.Get(tx, input.Required("UUID")),
        "ListEventSourceMappings" => EventSourceMappings.List(tx, input),
        _ => throw Refusal.UnknownAction(action),
    };

    static JsonObject Empty(Action change)
    {
        change();
        return [];
    }

    JsonObject SetTags(Dictionary<string, string> tags)
    {
        tx.Put(TagsKey, new FunctionTagsRow(tags));
        return [];
    }

    JsonObject PublishLive()
    {
        FunctionNames.RequireRevision(input, App.Revision);
        var hash = FunctionView.CodeSha256(AppRows.Manifest(tx, App));
        if (input.Text("CodeSha256") is { } expected && expected != hash)
            throw Input.Wrong("CodeSha256", $"that of the current code, {hash}");
        return Describe(Published.Publish(App.Version, input.Text("Description", 256)));
    }

    JsonObject ListFunctions()
    {
        input.Reject("use ListVersionsByFunction", "FunctionVersion");
        var (apps, next) = tx.Page<AppRow>(AppRows.Prefix, input.Text("Marker"), input.PageSize());
        return new()
        {
            ["Functions"] = apps.Select(app => (App: app, Manifest: AppRows.Manifest(tx, app)))
                .Where(one => one.Manifest.Main is not null)
                .ToJson(one => FunctionView.Configuration(tx.Account, one.App, one.Manifest)),
            ["NextMarker"] = next,
        };
    }

    JsonObject ListVersions()
    {
        var marker = input.Text("Marker");
        JsonArray versions = marker is null ? [(JsonNode)Describe(FunctionNames.Latest)] : [];
        var (rows, next) = tx.Page<PublishedVersionRow>(
            Published.VersionPrefix, marker, input.PageSize() - versions.Count);
        rows.ForEach(row => versions.Add((JsonNode)Describe(row)));
        return new() { ["Versions"] = versions, ["NextMarker"] = next };
    }

    JsonObject ListAliases()
    {
        var version = input.Text("FunctionVersion");
        var (aliases, next) = tx.Page<FunctionAliasRow>(Published.AliasPrefix, input.Text("Marker"), input.PageSize(),
            alias => version is null || alias.Version == version);
        return new() { ["Aliases"] = aliases.ToJson(Describe), ["NextMarker"] = next };
    }

    JsonObject Describe(PublishedVersionRow version) => Describe($"{version.Number}");

    JsonObject Describe(string? qualifier)
    {
        var published = Published.Resolve(qualifier);
        var manifest = AppRows.Manifest(tx, App.Serial, published?.AppVersion ?? App.Version);
        return FunctionView.Configuration(tx.Account, App, manifest, qualifier, published);
    }

    JsonObject Describe(FunctionAliasRow alias) => new()
    {
        ["AliasArn"] = new FunctionArn(Function.Name, alias.Name).In(tx.Account),
        ["Name"] = alias.Name,
        ["FunctionVersion"] = alias.Version,
        ["Description"] = alias.Description,
        ["RevisionId"] = $"{alias.Revision}",
    };
}
