using System.Globalization;
using System.Text.Json;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The published versions and aliases of one function. A published version pins a version of the app.
/// </summary>
sealed class FunctionVersions(TableTransaction tx, AppRow app)
{
    const int VersionsMax = 1_000, AliasesMax = 100;

    readonly string _prefix = AppRows.DataPrefix(app.Serial) + "lambda/";

    public string VersionPrefix => _prefix + "version/";

    public string AliasPrefix => _prefix + "alias/";

    /// <returns>Null for <c>$LATEST</c>.</returns>
    public PublishedVersionRow? Resolve(string? qualifier)
    {
        if (qualifier is null or FunctionNames.Latest)
            return null;
        return NumberOf(qualifier) is { } number
            ? tx.Get<PublishedVersionRow>(KeyOf(number)) ?? throw Missing("version", qualifier)
            : Resolve(Alias(qualifier).Version);
    }

    /// <summary>Returns the last published version instead if code and configuration have not changed.</summary>
    public PublishedVersionRow Publish(int appVersion, string? description)
    {
        var last = tx.Get<long>(_prefix + "last");
        if (tx.Get<PublishedVersionRow>(KeyOf(last)) is { } known
            && ContentOf(known.AppVersion) == ContentOf(appVersion))
            return known;
        tx.RequireFewer(VersionPrefix, VersionsMax, "published versions");
        var version = new PublishedVersionRow(last + 1, appVersion, description);
        tx.Put(_prefix + "last", version.Number);
        tx.Put(KeyOf(version.Number), version);
        AppRows.Pin(tx, app.Serial, appVersion, HolderOf(version));
        return version;
    }

    public void Delete(string qualifier)
    {
        if (NumberOf(qualifier) is null || Resolve(qualifier) is not { } version)
            throw Input.Wrong("Qualifier", "the number of a published version");
        if (tx.All<FunctionAliasRow>(AliasPrefix).FirstOrDefault(one => one.Version == qualifier) is { } alias)
            throw new Refusal(FunctionNames.Conflict, $"the alias '{alias.Name}' uses this version; change it first");
        RequireNoMapping(qualifier);
        tx.Remove(KeyOf(version.Number));
        tx.Remove(FunctionPermissions.KeyOf(app, qualifier));
        AppRows.Unpin(tx, app.Serial, version.AppVersion, HolderOf(version));
    }

    public FunctionAliasRow Alias(string name)
        => tx.Get<FunctionAliasRow>(AliasPrefix + name) ?? throw Missing("alias", name);

    public FunctionAliasRow CreateAlias(Input input)
    {
        var name = input.Name("Name", 128, "-_");
        if (name.All(char.IsAsciiDigit))
            throw Input.Wrong($"the alias '{name}'", "more than digits, which name versions");
        if (tx.Rows[AliasPrefix + name] is not null)
            throw new Refusal(FunctionNames.Conflict, $"the alias '{name}' already exists");
        tx.RequireFewer(AliasPrefix, AliasesMax, "aliases");
        return UpdateAlias(new(name, input.Required("FunctionVersion"), "", 0), input);
    }

    public FunctionAliasRow UpdateAlias(FunctionAliasRow alias, Input input)
    {
        FunctionNames.RequireRevision(input, alias.Revision);
        input.Reject("an alias points to one version", "RoutingConfig");
        var version = input.Text("FunctionVersion") ?? alias.Version;
        if (version != FunctionNames.Latest && NumberOf(version) is null)
            throw Input.Wrong("FunctionVersion", "a number or $LATEST");
        Resolve(version);
        alias = new(alias.Name, version, input.Text("Description", 256) ?? alias.Description, tx.NextNumber());
        tx.Put(AliasPrefix + alias.Name, alias);
        return alias;
    }

    public void DeleteAlias(string name)
    {
        RequireNoMapping(name);
        if (tx.Rows[AliasPrefix + name] is not null)
            tx.Remove(FunctionPermissions.KeyOf(app, name));
        tx.Remove(AliasPrefix + name);
    }

    void RequireNoMapping(string qualifier)
    {
        if (AppRows.Manifest(tx, app).Triggers.FirstOrDefault(one => one.Qualifier == qualifier) is { } trigger)
            throw new Refusal(FunctionNames.Conflict,
                $"the event source mapping {trigger.Id} uses '{qualifier}'; change or delete it first");
    }

    /// <summary>The manifest without mappings and URL, which belong to the function and not to a version.</summary>
    string ContentOf(int appVersion)
    {
        var manifest = AppRows.Manifest(tx, app.Serial, appVersion);
        var function = manifest.Function is { } settings ? settings with { UrlCreatedAt = null } : null;
        return JsonSerializer.Serialize(
            manifest with { CreatedAt = 0, Triggers = [], Http = AppHttp.Private, Function = function },
            AppJson.Default.AppManifest);
    }

    Refusal Missing(string kind, string name) => new(AppRows.NoSuchVersion, $"'{app.Name}' has no {kind} '{name}'");

    string KeyOf(long number) => VersionPrefix + TableTransaction.Sorted(number);

    static string HolderOf(PublishedVersionRow version) => $"lambda-{version.Number}";

    /// <summary>Leading zeros are invalid, so that a version has only one name in policies.</summary>
    static long? NumberOf(string text) => !text.StartsWith('0')
        && int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
}
