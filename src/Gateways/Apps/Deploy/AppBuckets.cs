using QuilActors.Gateways.Files;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Apps;

/// <summary>The part of a deploy that concerns users' buckets, which the service table cannot see.</summary>
sealed class AppBuckets(FilesClient files, Account account)
{
    /// <summary>Checks the deployer against the buckets' policies, and returns the buckets to create.</summary>
    public async Task<List<string>> CheckAsync(AccessKeyOwner user, AppManifest manifest, CancellationToken cancel)
    {
        var missing = new List<string>();
        foreach (var name in manifest.BucketNames())
        {
            if (!ObjectRules.IsBucketName(name))
                throw Input.Wrong($"the bucket name '{name}'", "neither an IP address nor a name that S3 reserves");
            var bucket = await files.FindBucketAsync(name, cancel);
            if (bucket?.Rules.Policy is { } policy)
                AppRights.RequireNotDenied(user, manifest, account, name, policy);
            if (bucket is not null)
                continue;
            if (user.Denial("s3:CreateBucket", BucketPolicy.ArnOf(name)) is { } denial)
                throw new Refusal(Refusal.Denied, $"there is no bucket {name}, and {denial}");
            missing.Add(name);
        }
        return missing;
    }

    /// <returns>Notes for the user.</returns>
    public async Task<List<string>> CreateAsync(IEnumerable<string> names, CancellationToken cancel)
    {
        var notes = new List<string>();
        foreach (var name in names)
        {
            if (await files.TryCreateBucketAsync(name, cancel))
                notes.Add($"created the bucket {name}");
        }
        return notes;
    }
}
