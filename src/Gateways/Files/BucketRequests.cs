using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;

namespace QuilActors.Gateways.Files;

/// <summary>Bucket requests for which a missing or an existing bucket is no error.</summary>
static class BucketRequests
{
    public static async Task<BucketInfo?> FindBucketAsync(this FilesClient files, string name, CancellationToken cancel)
    {
        try
        {
            return await files.AskAsync(new HeadBucket(name), cancel);
        }
        catch (FilesException absent) when (absent.Error == FilesError.NoSuchBucket)
        {
            return null;
        }
    }

    /// <returns>False if it exists.</returns>
    public static async Task<bool> TryCreateBucketAsync(this FilesClient files, string name, CancellationToken cancel)
    {
        try
        {
            await files.AskAsync(new CreateBucket(name), cancel);
            return true;
        }
        catch (FilesException exists) when (exists.Error == FilesError.BucketAlreadyOwned)
        {
            return false;
        }
    }
}
