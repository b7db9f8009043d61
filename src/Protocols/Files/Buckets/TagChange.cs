using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Services;

namespace QuilActors.Protocols.Files.Buckets;

/// <summary>A change to some of a bucket's tags.</summary>
/// <param name="Added">A <see cref="TagList"/>.</param>
sealed record TagChange(string Added, IReadOnlyList<string> RemovedKeys)
{
    /// <returns>Null if no tag is left.</returns>
    /// <exception cref="Refusal">The bucket would have too many tags.</exception>
    public string? ApplyTo(string? stored)
    {
        var tags = TagList.Read(Added).UnionBy(TagList.Read(stored ?? ""), tag => tag.Key)
            .ExceptBy(RemovedKeys, tag => tag.Key).OrderBy(tag => tag.Key, StringComparer.Ordinal).ToList();
        return TagList.Problem(tags, TagList.BucketTagsMax) is { } problem ? throw new Refusal("InvalidTag", problem)
            : tags.Count == 0 ? null : TagList.Write(tags);
    }
}
