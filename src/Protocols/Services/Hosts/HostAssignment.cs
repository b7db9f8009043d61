using System.Text.Json;
using System.Text.Json.Nodes;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Services.Hosts;

/// <param name="After">The revision that the host has reached; 0 at first.</param>
/// <param name="Copies">The serials of the apps whose data is on its disk.</param>
sealed record AssignmentRequest(long After, IReadOnlyList<long>? Copies = null);

/// <summary>All that a host learns of the table.</summary>
/// <param name="Apps">Those in which it has a role. The names are always complete.</param>
sealed record HostAssignment(string Name, string Pool, int Level, AppChanges Apps)
{
    /// <summary>Those of the members.</summary>
    public IReadOnlyList<MemberDisk> Disks { get; init; } = [];

    /// <summary>Whether the pool has another host that may take an instance.</summary>
    public bool HasOtherHosts { get; init; }

    /// <summary>Those of <see cref="AssignmentRequest.Copies"/> that it should delete.</summary>
    public IReadOnlyList<long> Dispensable { get; init; } = [];

    /// <exception cref="Refusal">The call was refused.</exception>
    public static HostAssignment Read(Answer answer)
    {
        var output = answer.Open();
        return new((string)output[nameof(Name)]!, (string)output[nameof(Pool)]!, (int)output[nameof(Level)]!,
            AppFeed.ReadChanges(output))
        {
            Disks = output[nameof(Disks)].Deserialize(HostedJson.Default.IReadOnlyListMemberDisk)!,
            HasOtherHosts = (bool)output[nameof(HasOtherHosts)]!,
            Dispensable = [.. output[nameof(Dispensable)]!.AsArray().Select(static serial => (long)serial!)],
        };
    }
}

/// <summary>Writes what a host is given. It names each field that it copies, so a new one stays with the members.
/// </summary>
sealed class HostFeed(TableTransaction tx, HostRow host)
{
    const int PageBytes = 256 << 10, CopiesMax = 1_024;

    public JsonObject Assign(AssignmentRequest request)
    {
        var apps = HostRoles.All(tx, host).OrderBy(static one => one.App.Revision).ToList();
        var (latest, changed, bytes) = (AppFeed.Latest(tx), new JsonArray(), 0);
        var (after, reached) = (request.After > latest ? 0 : request.After, latest);
        foreach (var role in apps.Where(one => one.App.Revision > after))
        {
            JsonNode entry = role.IsInPool ? Write(AppFeed.Write(tx, role.App, role.App.Version)) : WriteLeaving(role);
            changed.Add(entry);
            if ((bytes += Answer.Utf8(entry).Length) <= PageBytes)
                continue;
            reached = role == apps[^1] ? latest : role.App.Revision;
            break;
        }
        var others = (request.Copies ?? []).Except(apps.Select(static one => one.App.Serial)).Take(CopiesMax);
        return new()
        {
            [nameof(HostAssignment.Name)] = host.Name,
            [nameof(HostAssignment.Pool)] = host.Pool,
            [nameof(HostAssignment.Level)] = tx.Level,
            [nameof(HostAssignment.Disks)]
                = JsonSerializer.SerializeToNode(tx.Disks, HostedJson.Default.IReadOnlyListMemberDisk),
            [nameof(HostAssignment.HasOtherHosts)]
                = HostRows.InPool(tx, host.Pool).Except(DrainRules.Drained(tx)).Any(other => other != host.Key),
            [nameof(HostAssignment.Dispensable)] = others.Where(IsDispensable).ToJson(static serial => serial),
            ["Revision"] = reached,
            ["Changed"] = changed,
            ["HasMore"] = reached < latest,
            ["Names"] = apps.ToJson(static one => one.App.Name),
        };
    }

    /// <param name="entry">From <see cref="AppFeed.Write"/>.</param>
    public JsonObject Write(JsonObject entry)
    {
        var app = RegistryJson.From<AppRow>(entry["App"]);
        var given = Begin(app, app.Version, app.Domains, app.Links);
        foreach (var field in (string[])["Manifest", "Secrets", "Passwords", "Commit", "Branch", "Plan"])
            given[field] = entry[field]?.DeepClone();
        given[nameof(DeployedApp.AwsVariables)]
            = AppAwsVariables.Of(tx.Account, AppFeed.ReadApp(entry), host.Key).ToJson();
        return given;
    }

    /// <summary>An app that has left the pool: only what the host needs to stop its instances.</summary>
    JsonObject WriteLeaving(HostRole role)
    {
        var own = role.Plan.Instances.FindAll(one => one.Member == host.Key);
        var version = own[0].Generation.Version;
        var given = Begin(role.App, version, domains: null, links: null);
        // A failed rollout has removed its version.
        var manifest = tx.Rows[AppRows.VersionKey(role.App.Serial, version)] is null
            ? new() { Name = role.App.Name, Process = new() } : AppRows.Manifest(tx, role.App.Serial, version);
        given["Manifest"] = RegistryJson.ToNode(manifest);
        given["Secrets"] = new JsonObject();
        given["Plan"] = ProcessJson.Default.ToOutput(
            new ProcessPlan { Instances = own.ConvertAll(static one => one with { Goal = InstanceGoal.Stop }) });
        given[nameof(DeployedApp.AwsVariables)] = new JsonObject();
        return given;
    }

    JsonObject Begin(AppRow app, int version, IReadOnlyList<string>? domains, IReadOnlyList<AppLink>? links) => new()
    {
        ["App"] = RegistryJson.ToNode(
            new AppRow(app.Name, app.Serial, version, version, app.Revision, Created: 0, Changed: 0, app.IsDisabled)
            {
                Pool = host.Pool,
                Domains = domains,
                Links = links,
            }),
        ["User"] = AccessKeyOwner.Write(new Principal(AppNames.User(app.Name), "", 0), ""),
    };

    /// <summary>A copy may be the last intact one until the app runs elsewhere, on a history without damage.</summary>
    bool IsDispensable(long serial)
    {
        if (AppRows.Find(tx, serial) is not { } app)
            return serial > 0 && serial < AppFeed.Latest(tx);
        return DatabaseRows.Find(tx, app.Name) is not { } database
            || (database.DamagedUpTo is null
                && DatabaseRows.SnapshotFor(tx, database.Id, new())!.Shared?.LostFiles is null
                && ProcessRows.Plan(tx, serial) is { Standby: null or { IsReady: true } } plan
                && plan.Primary()?.State == InstanceState.Ready);
    }
}
