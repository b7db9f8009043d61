using System.Net.Http.Json;
using System.Text.Json.Serialization.Metadata;

namespace QuilActors.Cli.Stripes;

/// <summary>Calls the storage routes of a member. Changes wait for as long as the node is alive.</summary>
sealed class StorageClient(AdminClient admin, CancellationToken cancel)
{
    static JsonTypeInfo<StorageStatusView> Status => StorageJson.Default.StorageStatusView;

    public Task<StorageStatusView> StatusAsync() => admin.GetAsync("storage/status", Status, cancel);

    public Task<StorageStatusView> AddAsync(AddHolderRequest request) => SendAsync(HttpMethod.Post, "holders", Status,
        JsonContent.Create(request, StorageRequestJson.Default.AddHolderRequest));

    public Task<StorageStatusView> SetCodeAsync(string code) => SendAsync(HttpMethod.Put, "code", Status,
        JsonContent.Create(new StorageCodeRequest(code), StorageRequestJson.Default.StorageCodeRequest));

    public Task<StorageStatusView> DrainAsync(string holder)
        => SendAsync(HttpMethod.Post, $"holders/{Uri.EscapeDataString(holder)}/drain", Status);

    public Task<StorageStatusView> RemoveAsync(string holder, bool force) => SendAsync(
        HttpMethod.Delete, $"holders/{Uri.EscapeDataString(holder)}{(force ? "?force=true" : "")}", Status);

    public Task<StorageCheckView> CheckAsync(bool readAll)
        => SendAsync(HttpMethod.Post, readAll ? "audit?readAll=true" : "audit", StorageJson.Default.StorageCheckView);

    public Task<StorageStatusView> PruneAsync() => SendAsync(HttpMethod.Delete, "unknown-pieces", Status);

    async Task<T> SendAsync<T>(HttpMethod method, string path, JsonTypeInfo<T> type, HttpContent? body = null)
    {
        using var content = body ?? new ByteArrayContent([]);
        return await admin.UploadAsync(method, "storage/" + path, content, type, cancel);
    }
}
