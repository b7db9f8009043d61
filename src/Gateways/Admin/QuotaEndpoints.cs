using QuilActors.Actors.Files;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Files.Quotas;
using QuilActors.Protocols.Os.Services;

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
        var quotas = await context.Files.AskAsync(new ListQuotas(), http.RequestAborted);
        return new([.. quotas.Items.Select(static one => ViewOf(one.Quota, one.UsedBytes))
            .OrderBy(static one => $"{one.Kind} {one.Name}", StringComparer.Ordinal)]);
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

    /// <summary>The quota of a deleted or renamed user is found by its stored name.</summary>
    async Task<QuotaView> DeleteAsync(HttpContext http)
    {
        var (kind, name) = (http.PathValue(QuotaRoutes.Kind), http.PathValue(QuotaRoutes.Name));
        var subject = await FindSubjectAsync(kind, name, http.RequestAborted);
        var quotas = (await context.Files.AskAsync(new ListQuotas(), http.RequestAborted)).Items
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
