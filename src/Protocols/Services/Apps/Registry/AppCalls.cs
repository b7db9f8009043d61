using System.Text.Json.Nodes;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Builds the registry's calls and reads their responses. Only nodes make these calls, as the root key unless
/// they pass a user. Every Read method throws the <see cref="Refusal"/> of a failed call.</summary>
static class AppCalls
{
    public const string Service = "apps";

    /// <summary>Error codes, besides those of <see cref="AppRows"/> and <see cref="Refusal"/>.</summary>
    public const string AppExists = "AppExists", RevisionChanged = "RevisionChanged", Conflict = "Conflict";

    /// <summary>The code with which a successful <see cref="Check"/> rolls its changes back.</summary>
    public const string CheckPassed = "DryRunOperation";

    /// <summary>The changes after a revision, which is 0 at first. See <see cref="ReadChanges"/>.</summary>
    /// <param name="waits">Whether to wait up to 20 seconds if there are none.</param>
    public static Call Watch(long revision, bool waits = true)
        => Of(nameof(Watch), new() { ["Revision"] = revision, ["Waits"] = waits });

    /// <summary>The live version, another one, or that of a Lambda qualifier. See <see cref="ReadApp"/>.</summary>
    public static Call Get(string name, int? version = null, string? qualifier = null)
        => Of(nameof(Get), new() { ["Name"] = name, ["Version"] = version, ["Qualifier"] = qualifier }).Idempotent();

    /// <summary>See <see cref="ReadPage"/>.</summary>
    public static Call List(string? token = null, int count = 100)
        => Of(nameof(List), new() { ["Token"] = token, ["Count"] = count });

    /// <summary>See <see cref="ReadDescription"/>.</summary>
    public static Call Describe(string name) => Of(nameof(Describe), new() { ["Name"] = name }).Idempotent();

    /// <summary>Tries a deploy without changing anything. See <see cref="ReadCheck"/>.</summary>
    public static Call Check(AppManifest manifest, AccessKeyOwner? user = null, DeployOptions? options = null)
        => Deploy(manifest, user, options).Idempotent() with { Action = nameof(Check) };

    /// <summary>The response is the <see cref="PoolFit"/> of the pool in which a deploy would run.</summary>
    /// <param name="pool">See <see cref="DeployOptions.Pool"/>.</param>
    public static Call CheckPool(string name, string? pool, AppProcess process) => Of(nameof(CheckPool),
        new() { ["Name"] = name, ["Pool"] = pool, ["Process"] = RegistryJson.ToNode(process) }).Idempotent();

    /// <summary>Adds a version and makes it live. For this and the following changes see <see cref="ReadUpdate"/>.
    /// </summary>
    /// <param name="lease">The <see cref="UploadLease"/> of its files, which also makes the call idempotent.</param>
    public static Call Deploy(
        AppManifest manifest, AccessKeyOwner? user = null, DeployOptions? options = null, long? lease = null)
        => Of(nameof(Deploy), new()
        {
            ["Manifest"] = RegistryJson.ToNode(manifest),
            ["Options"] = RegistryJson.ToNode((options ?? new()) with { Build = user?.Build }),
            ["Lease"] = lease,
            ["OnlyApp"] = user?.OnlyApp,
            ["IsManager"] = user?.IsManager == true ? true : null,
        }, user).Idempotent(lease is not null);

    /// <param name="version">Null for the one that the live version replaced.</param>
    public static Call Rollback(
        string name, int? version = null, AccessKeyOwner? user = null, long? expectedRevision = null)
        => Of(nameof(Rollback),
            new() { ["Name"] = name, ["Version"] = version, ["Revision"] = expectedRevision }, user);

    public static Call SetDisabled(string name, bool isDisabled, AccessKeyOwner? user = null)
        => Of(nameof(SetDisabled), new() { ["Name"] = name, ["IsDisabled"] = isDisabled }, user);

    /// <param name="value">Null removes the secret.</param>
    public static Call SetSecret(string name, string secret, string? value, AccessKeyOwner? user = null)
        => Of(nameof(SetSecret), new() { ["Name"] = name, ["Secret"] = secret, ["Value"] = value }, user);

    /// <summary>Adds or replaces several secrets, with one rollout.</summary>
    public static Call SetSecrets(string name, IReadOnlyDictionary<string, string> secrets)
        => Of(nameof(SetSecrets), new() { ["Name"] = name, ["Secrets"] = secrets.ToJson() });

    /// <summary>Adds a version that differs from the live one only by this change.</summary>
    public static Call ChangeAccess(string name, AccessChange change)
        => Of(nameof(ChangeAccess), new() { ["Name"] = name, ["Change"] = RegistryJson.ToNode(change) });

    /// <summary>Adds a version in which a service has another image, and converts its data.</summary>
    /// <param name="service">Null for the app's only PostgreSQL server.</param>
    public static Call UpgradePostgres(string name, string? service, StackService image, long lease)
        => Of(nameof(UpgradePostgres), new()
        {
            ["Name"] = name,
            ["Service"] = service,
            ["Image"] = RegistryJson.ToNode(image),
            ["Lease"] = lease,
        });

    /// <summary>The response is the <see cref="UpgradeMark"/> that an undo would use.</summary>
    public static Call FindUpgrade(string name) => Of(nameof(FindUpgrade), new() { ["Name"] = name }).Idempotent();

    public static Call ChangePostgresPassword(string name)
        => Of(nameof(ChangePostgresPassword), new() { ["Name"] = name });

    public static Call AddDomain(string name, string domain)
        => Of(nameof(AddDomain), new() { ["Name"] = name, ["Domain"] = domain });

    /// <summary>Adds a domain that only redirects. A leader of the previous level would ignore a further field of
    /// <see cref="AddDomain"/>.</summary>
    public static Call RedirectDomain(string name, string domain, string target)
        => Of(nameof(RedirectDomain), new() { ["Name"] = name, ["Domain"] = domain, ["Target"] = target });

    public static Call SetMaintenance(string name, bool isOn)
        => Of(nameof(SetMaintenance), new() { ["Name"] = name, ["IsOn"] = isOn });

    /// <param name="page">One of <see cref="AppPages"/>.</param>
    /// <param name="html">Null removes the page.</param>
    public static Call SetPage(string name, string page, string? html)
        => Of(nameof(SetPage), new() { ["Name"] = name, ["Page"] = page, ["Html"] = html });

    public static Call RemoveDomain(string name, string domain)
        => Of(nameof(RemoveDomain), new() { ["Name"] = name, ["Domain"] = domain });

    /// <param name="hash">Null removes the password.</param>
    public static Call SetPassword(string name, string? hash)
        => Of(nameof(SetPassword), new() { ["Name"] = name, ["Hash"] = hash });

    /// <summary>Lets the next deploys of a branch have all that their files ask for.</summary>
    public static Call Unseal(string name) => Of(nameof(Unseal), new() { ["Name"] = name });

    /// <param name="purges">See <see cref="DataFate.Purged"/>.</param>
    public static Call Remove(string name, bool withData, AccessKeyOwner? user = null, bool purges = false)
        => Of(nameof(Remove), new()
        {
            ["Name"] = name,
            ["WithData"] = withData || purges,
            ["Purges"] = purges,
            ["OnlyApp"] = user?.OnlyApp,
        }, user);

    public static AppChanges ReadChanges(Answer answer) => AppFeed.ReadChanges(answer.Open());

    public static DeployedApp ReadApp(Answer answer) => AppFeed.ReadApp(answer.Open());

    public static AppSummaryPage ReadPage(Answer answer) => Read<AppSummaryPage>(answer);

    public static AppDescription ReadDescription(Answer answer) => Read<AppDescription>(answer);

    public static AppUpdate ReadUpdate(Answer answer) => Read<AppUpdate>(answer);

    public static void ReadCheck(Answer answer)
    {
        if (answer.Code != CheckPassed)
            answer.Open();
    }

    public static T Read<T>(Answer answer) => RegistryJson.From<T>(answer.Open());

    static Call Of(string action, JsonObject input, AccessKeyOwner? user = null)
        => Call.Of(Service, action, input.Tidy()) with
        {
            User = user?.User ?? Call.Root,
            UserSerial = user?.Serial,
            Context = user?.Requester.Context,
        };
}
