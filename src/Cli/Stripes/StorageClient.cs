namespace QuilActors.Cli.Stripes;

/// <summary>Calls the storage routes of a member. Changes wait for as long as the node is alive.</summary>
sealed class StorageClient(AdminClient admin, CancellationToken cancel)
{
    public Task<StorageStatusView> StatusAsync() => admin.CallAsync(StorageRoutes.GetStatus, cancel);

    public Task<StorageStatusView> AddAsync(AddHolderRequest request)
        => admin.CallAsync(StorageRoutes.AddHolder, request, cancel);

    public Task<StorageStatusView> SetCodeAsync(string code)
        => admin.CallAsync(StorageRoutes.SetCode, new StorageCodeRequest(code), cancel);

    public Task<StorageStatusView> DrainAsync(string holder)
        => admin.CallAsync(StorageRoutes.DrainHolder.With(StorageRoutes.Holder, holder), cancel);

    public Task<StorageStatusView> RemoveAsync(string holder, bool force) => admin.CallAsync(
        StorageRoutes.RemoveHolder.With(StorageRoutes.Holder, holder).With(StorageRoutes.Force, force), cancel);

    public Task<StorageCheckView> CheckAsync(bool readAll)
        => admin.CallAsync(StorageRoutes.Audit.With(StorageRoutes.ReadAll, readAll), cancel);

    public Task<StorageStatusView> PruneAsync() => admin.CallAsync(StorageRoutes.Prune, cancel);
}
