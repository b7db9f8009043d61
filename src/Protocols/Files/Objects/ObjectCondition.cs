using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Files.Objects;

/// <summary>The result of evaluating a precondition.</summary>
enum ConditionVerdict
{
    Holds,

    /// <summary>The condition needs an object, and there is none.</summary>
    Missing,
    Fails,
}

/// <summary>The preconditions for replacing or deleting an object. Unset properties are not checked.</summary>
sealed record ObjectCondition
{
    /// <summary>Any object, as an entity tag.</summary>
    public const string Any = "*";

    /// <summary>No precondition.</summary>
    public static ObjectCondition None { get; } = new();

    /// <summary>The object has one of these ETags; not checked if empty.</summary>
    public IReadOnlyList<string> Match { get; init; } = [];

    /// <summary>It has none of these ETags, or is not there.</summary>
    public IReadOnlyList<string> NoneMatch { get; init; } = [];

    /// <summary>The object has exactly this size.</summary>
    public ulong? Size { get; init; }

    /// <summary>It was completed in this second.</summary>
    public Instant? Modified { get; init; }

    /// <summary>It was not completed after this second.</summary>
    public Instant? UnmodifiedSince { get; init; }

    public bool IsNone => Match.Count == 0 && NoneMatch.Count == 0 && Size is null && Modified is null
        && UnmodifiedSince is null;

    /// <param name="current">The current object; null if there is none.</param>
    public ConditionVerdict Check(FileBody? current)
    {
        if (current is null)
            return Match.Count > 0 || Size is not null || Modified is not null
                ? ConditionVerdict.Missing
                : ConditionVerdict.Holds;
        var second = current.CreatedMs / 1000;
        var holds = (Match.Count == 0 || IsAmong(Match, current)) && !IsAmong(NoneMatch, current)
            && (Size ?? current.Size) == current.Size
            && (SecondOf(Modified) ?? second) == second && (SecondOf(UnmodifiedSince) ?? second) >= second;
        return holds ? ConditionVerdict.Holds : ConditionVerdict.Fails;
    }

    static bool IsAmong(IReadOnlyList<string> tags, FileBody file)
        => tags.Any(tag => tag == Any || tag == file.ETag);

    static long? SecondOf(Instant? time) => time?.UnixMilliseconds / 1000;
}
