using System.Text;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>An app's secrets. They belong to the app rather than to a version, so a rollback keeps them.</summary>
static class AppSecrets
{
    public const string NoSuchSecret = "NoSuchSecret";

    /// <summary>For all names and values of an app together.</summary>
    public const int BytesMax = 64 << 10;

    const string ReadAction = "secretsmanager:GetSecretValue";

    public static Dictionary<string, string> Of(TableTransaction tx, AppRow app)
        => tx.Get<Dictionary<string, string>>(KeyOf(app)) ?? [];

    /// <summary>Names the services whose variables or files may hold secrets.</summary>
    public static IEnumerable<string> OfServices(TableTransaction tx, AppRow app)
        => (AppRows.Manifest(tx, app).Process?.Stack?.Services ?? [])
            .Where(one => one.Environment.Count + one.Files.Count > 0).Select(one => $"services.{one.Name}");

    public static void Save(TableTransaction tx, AppRow app, Dictionary<string, string> secrets)
    {
        tx.Put(KeyOf(app), secrets);
        VariableList.OnSecretsSaved(tx, app.Name, secrets);
    }

    /// <summary>The secrets that a rollout tries out; null if it changes none.</summary>
    public static Dictionary<string, string>? Staged(TableTransaction tx, AppRow app)
        => tx.Get<Dictionary<string, string>>(StagedKeyOf(app));

    public static void Stage(TableTransaction tx, AppRow app, Dictionary<string, string> secrets)
        => tx.Put(StagedKeyOf(app), secrets);

    public static void Unstage(TableTransaction tx, AppRow app, bool keeps)
    {
        if (keeps && Staged(tx, app) is { } secrets)
            Save(tx, app, secrets);
        else
            VariableList.DropStaged(tx, app.Name);
        tx.Remove(StagedKeyOf(app));
    }

    /// <summary>Validates a change and returns the resulting secrets.</summary>
    /// <param name="value">Null removes the secret.</param>
    public static Dictionary<string, string> With(
        IReadOnlyDictionary<string, string> secrets, AppManifest manifest, string name, string? value)
    {
        // The name is not repeated here, since a common mistake is to pass NAME=VALUE.
        if (!ManifestRules.IsIdentifier(name))
            throw Input.Wrong("the name of a secret", ManifestRules.Identifier);
        var changed = secrets.ToDictionary();
        if (value is null)
        {
            return changed.Remove(name) ? changed
                : throw new Refusal(NoSuchSecret, $"the app '{manifest.Name}' has no secret {name}");
        }
        if (value.Contains('\0', StringComparison.Ordinal))
            throw Input.Wrong($"the secret {name}", "text without NUL characters; encode binary data as Base64");
        changed[name] = value;
        if (changed.Sum(one => one.Key.Length + Encoding.UTF8.GetByteCount(one.Value)) > BytesMax)
            throw new Refusal(Refusal.OverLimit, $"the secrets of an app may total at most {BytesMax >> 10} KiB");
        RequireDistinct(changed, manifest);
        return changed;
    }

    public static Dictionary<string, string> With(
        IReadOnlyDictionary<string, string> secrets, AppManifest manifest, IReadOnlyDictionary<string, string> added)
        => added.Aggregate(secrets.ToDictionary(), (all, one) => With(all, manifest, one.Key, one.Value));

    /// <summary>The secrets for a new version, with the pending changes of the app's list; null if it has none.
    /// </summary>
    public static Dictionary<string, string>? ForDeploy(TableTransaction tx, AppRow app, AppManifest manifest)
    {
        // Another user may lack the right to read them.
        if (tx.User != Call.Root || VariableList.Of(tx, app.Name).PendingOver(Of(tx, app)) is not { } secrets)
            return null;
        RequireDistinct(secrets, manifest);
        return secrets;
    }

    /// <summary>Whoever chooses an app's code or settings can make it reveal its secrets, so that needs the right to
    /// read them.</summary>
    public static void RequireUsable(TableTransaction tx, AppRow app, AppManifest manifest)
    {
        if (Of(tx, app) is not { Count: > 0 } secrets)
            return;
        tx.Authorize(ReadAction, ArnOf(tx.Account, app.Name));
        RequireDistinct(secrets, manifest);
    }

    /// <inheritdoc cref="RequireUsable"/>
    public static void RequireReader(AccessKeyOwner user, Account account, string app)
    {
        if (user.Denial(ReadAction, ArnOf(account, app)) is { } denial)
            throw new Refusal(Refusal.Denied, denial);
    }

    static string ArnOf(Account account, string app) => account.Arn("secretsmanager", $"secret:app-{app}");

    static void RequireDistinct(Dictionary<string, string> secrets, AppManifest manifest)
    {
        if (manifest.Bindings.FirstOrDefault(binding => secrets.ContainsKey(binding.Name)) is { } both)
            throw new Refusal(Refusal.Invalid, $"{both.Name} cannot be both a binding and a secret; rename one");
    }

    static string KeyOf(AppRow app) => AppRows.RegistryPrefix(app.Serial) + "secrets";

    static string StagedKeyOf(AppRow app) => AppRows.RegistryPrefix(app.Serial) + "staged-secrets";
}
