using QuilActors.Actors.Files;
using QuilActors.Protocols.Files.Buckets;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Files;

/// <summary>The bucket that holds the files and receipts of apps. Its policy lets only the root key read, and nobody
/// write. A user's bucket of that name lacks this policy, and remains an ordinary bucket.</summary>
static class ReservedBucket
{
    public const string Explanation = $"the bucket {AppNames.Bucket} is reserved for the files of apps";

    /// <summary>Marks the policy, so it is a stored format.</summary>
    const string PolicyId = "quil-reserved-bucket";

    public static bool Is(string bucket, BucketRules rules) => bucket == AppNames.Bucket
        && rules.TextOf(BucketSetting.Policy.Property())?.Contains(PolicyId, StringComparison.Ordinal) == true;

    /// <summary>Whether clients may neither create nor change a bucket.</summary>
    public static async Task<bool> IsProtectedAsync(FilesClient files, string bucket, CancellationToken cancel)
        => bucket == AppNames.Bucket
            && (await files.FindBucketAsync(bucket, cancel) is not { } found || Is(bucket, found.Rules));

    /// <summary>Creates the bucket, or finishes an interrupted creation.</summary>
    /// <exception cref="Refusal">A user's bucket has the name.</exception>
    public static async Task EnsureAsync(FilesClient files, Account account, CancellationToken cancel)
    {
        if (await files.FindBucketAsync(AppNames.Bucket, cancel) is not { } found)
            await files.TryCreateBucketAsync(AppNames.Bucket, cancel);
        else if (Is(found.Name, found.Rules))
            return;
        // The settings are read after the listing, because another node may just have reserved and filled it.
        var page = await files.AskAsync(new ListObjects(AppNames.Bucket, "", "", "", 1), cancel);
        var bucket = await files.AskAsync(new HeadBucket(AppNames.Bucket), cancel);
        if (Is(bucket.Name, bucket.Rules))
            return;
        if (page.Items.Count > 0 || Enum.GetValues<BucketSetting>().Any(one => bucket.TextOf(one) is not null))
        {
            throw new Refusal(AppCalls.Conflict, $"apps need the bucket name {AppNames.Bucket}, which is in use; move "
                + $"its objects to another bucket, then delete it with `quil fs rb {AppNames.Bucket}`");
        }
        await files.AskAsync(new SetBucket(bucket.Name, BucketSetting.Policy, PolicyOf(account)), cancel);
    }

    static string PolicyOf(Account account) => $$"""
        {"Version":"2012-10-17","Id":"{{PolicyId}}","Statement":[
        {"Effect":"Deny","Principal":"*","NotAction":["s3:Get*","s3:List*"],"Resource":"*"},
        {"Effect":"Deny","NotPrincipal":{"AWS":"{{account.Number}}"},"Action":"*","Resource":"*"}]}
        """;
}
