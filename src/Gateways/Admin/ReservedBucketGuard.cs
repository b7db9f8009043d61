using QuilActors.Gateways.Files;
using QuilActors.Gateways.Http;

namespace QuilActors.Gateways.Admin;

/// <summary>Protects the <see cref="ReservedBucket"/> from the admin API, to which bucket policies do not apply.
/// </summary>
static class ReservedBucketGuard
{
    /// <exception cref="AdminException">The request would create or change the reserved bucket.</exception>
    public static async Task RequireWritableAsync(this FilesClient files, string bucket, CancellationToken cancel)
    {
        if (await ReservedBucket.IsProtectedAsync(files, bucket, cancel))
        {
            throw new AdminException(
                403, AdminErrors.Denied, ReservedBucket.Explanation, "`quil app deploy` and `quil app rm` manage it");
        }
    }
}
