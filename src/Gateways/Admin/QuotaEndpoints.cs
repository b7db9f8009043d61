using QuilActors.Actors.Files;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Files.Quotas;
using QuilActors.Protocols.Services;

namespace QuilActors.Gateways.Admin;

/// <summary>Routes that list, set and remove storage quotas.</summary>
sealed class QuotaEndpoints(AdminContext context) : ICommandPalette
{
    public string Name => "quota";

    public IReadOnlyList<AdminHandler> Handlers =>
        [QuotaRoutes.List.Handle(ListAsync), QuotaRoutes.Set.Handle(SetAsync), QuotaRoutes.Delete.Handle(DeleteAsync)];

    static QuotaView ViewOf(StorageQuota quota, long used) => new(quota.Kind, quota.Name, quota.Bytes, used);

    async Task<ItemList<QuotaView>> ListAsync(HttpContext http)
    {
        var quotas = await ReadAsync(http.RequestAborted);
        return new([.. quotas.Select(static one => ViewOf(one.Quota, one.UsedBytes) with { IsDeleted = one.IsDeleted })
            .OrderBy(static one => $"{one.Kind} {one.Name}", StringComparer.Ordinal)]);
    }

    /// <summary>The quotas, with the present names of their users and roles.</summary>
    async Task<List<(StorageQuota Quota, long UsedBytes, bool IsDeleted)>> ReadAsync(CancellationToken cancel)
    {
        var found = new List<(StorageQuota, long, bool)>();
        var quotas = await context.Files.AskAsync(new ListQuotas(), cancel);
        foreach (var kind in quotas.Items.GroupBy(static one => one.Quota.Kind))
        {
            var names = kind.Key == "bucket" ? null : await NamesAsync(kind.Key == "user" ? "User" : "Role", cancel);
            found.AddRange(kind.Select(one => names?.GetValueOrDefault(one.Quota.Subject) is { } name
                ? (one.Quota with { Name = name }, one.UsedBytes, false)
                : (one.Quota, one.UsedBytes, names is not null)));
        }
        return found;
    }

    /// <summary>By id; null if the service table does not answer.</summary>
    async Task<Dictionary<string, string>?> NamesAsync(string noun, CancellationToken cancel)
    {
        var (names, marker) = (new Dictionary<string, string>(), (string?)null);
        do
        {
            var list = Call.Of("iam", $"List{noun}s", new() { ["Marker"] = marker, ["MaxItems"] = 1_000 });
            if (context.Services is not { } table || await table.AskAsync(list, cancel) is not { IsRefusal: false } got)
                return null;
            var page = got.Open();
            foreach (var one in page[noun + "s"]?.AsArray() ?? [])
                names[$"{one![noun + "Id"]}"] = $"{one[noun + "Name"]}";
            marker = (string?)page["Marker"];
        }
        while (marker is not null);
        return names;
    }

    async Task<QuotaView> SetAsync(HttpContext http)
    {
        var (kind, name) = (http.PathValue(QuotaRoutes.Kind), http.PathValue(QuotaRoutes.Name));
        var subject = await FindSubjectAsync(kind, name, http.RequestAborted)
            ?? throw AdminException.NotFound($"there is no {kind} '{name}'", "see `quil access ls`");
        if (kind == "bucket")
        {
            await context.Files.RequireWritableAsync(name, http.RequestAborted);
            await context.Files.AskAsync(new HeadBucket(name), http.RequestAborted);
        }
        var quota = new StorageQuota(subject, kind, name, http.Number(QuotaRoutes.Bytes));
        var set = await context.Files.AskAsync(new SetQuota(subject, quota), http.RequestAborted);
        return ViewOf(quota, set.UsedBytes);
    }

    /// <summary>The quota of a deleted user or role is found by its stored name.</summary>
    async Task<QuotaView> DeleteAsync(HttpContext http)
    {
        var (kind, name) = (http.PathValue(QuotaRoutes.Kind), http.PathValue(QuotaRoutes.Name));
        var subject = await FindSubjectAsync(kind, name, http.RequestAborted);
        var quotas = (await ReadAsync(http.RequestAborted))
            .Select(static one => one.Quota).Where(one => one.Kind == kind).ToList();
        var quota = quotas.Find(one => one.Subject == subject) ?? quotas.Find(one => one.Name == name)
            ?? throw AdminException.NotFound($"the {kind} '{name}' has no quota", "see `quil quota ls`");
        var removed = await context.Files.AskAsync(new SetQuota(quota.Subject, null), http.RequestAborted);
        return ViewOf(quota, removed.UsedBytes);
    }

    async Task<string?> FindSubjectAsync(string kind, string name, CancellationToken cancel) => kind switch
    {
        "bucket" => name,
        "user" => await FindIdAsync("User", name, cancel),
        "role" => await FindIdAsync("Role", name, cancel),
        _ => throw AdminException.BadRequest($"a quota is for a bucket, a user or a role, not for '{kind}'"),
    };

    async Task<string?> FindIdAsync(string noun, string name, CancellationToken cancel)
    {
        if (context.Services is not { } services)
            return null;
        var answer = await services.AskAsync(Call.Of("iam", "Get" + noun, new() { [noun + "Name"] = name }), cancel);
        return answer is { IsRefusal: true, Code: not Refusal.Unavailable } ? null
            : (string?)answer.Open()[noun]![noun + "Id"];
    }
}
