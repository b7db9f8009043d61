using QuilActors.Protocols.Peers;

namespace QuilActors.Protocols.Services.Access;

/// <summary>The rows of one kind of IAM entity. Names that differ only in case are the same name.</summary>
/// <param name="noun">As in the names of operations, like User.</param>
sealed class IamTable<T>(string noun, string idPrefix, int nameCharsMax, int countMax)
    where T : IamRow
{
    public string Noun => noun;

    /// <summary>As in ARNs and messages, like user.</summary>
    public string Kind { get; } = noun.ToLowerInvariant();

    public string Plural { get; init; } = noun + "s";

    public string Prefix { get; init; } = $"iam-{noun.ToLowerInvariant()}/";

    public int NameCharsMax => nameCharsMax;

    /// <summary>Whether rows can also be found by their serial.</summary>
    public bool IsIndexed { get; init; }

    /// <summary>Whether policies name it as a principal, so that a deletion must be remembered.</summary>
    public bool HasTombstones { get; init; }

    public string KeyOf(string name) => Prefix + name.ToUpperInvariant();

    public T? Find(TableTransaction tx, string name) => tx.Get<T>(KeyOf(name));

    public T? Find(TableTransaction tx, long serial)
        => tx.Get<string>(IndexOf(serial)) is { } name ? Find(tx, name) : null;

    /// <summary>Names are unique, so the path in the ARN is not compared.</summary>
    public T? FindByArn(TableTransaction tx, string arn)
        => arn.StartsWith(ArnOf(tx, null, ""), StringComparison.Ordinal) ? Find(tx, arn.Split('/')[^1]) : null;

    public string ArnOf(TableTransaction tx, string? path, string name)
        => tx.Account.Arn("iam", Kind + (path ?? "/") + name);

    public string ArnOf(TableTransaction tx, T row) => ArnOf(tx, row.Path, row.Name);

    /// <summary>Whether a row exists or, for a table with tombstones, ever did.</summary>
    public bool WasEverUsed(TableTransaction tx)
        => tx.Rows.CountUnder(Prefix) + tx.Rows.CountUnder(TombstoneOf("")) > 0;

    /// <summary>Checks the limit, and returns the identifiers for a row that is saved next.</summary>
    public (string Id, long Serial) Allocate(TableTransaction tx)
    {
        tx.RequireFewer(Prefix, countMax, Plural.ToLowerInvariant());
        return (idPrefix + Base32.Encode(tx.RandomBytes(10)).ToUpperInvariant(), Users.Version(tx) + 1);
    }

    /// <summary>Removes the tombstone of a name, and returns <see cref="UserRow.PredecessorDeleted"/>.</summary>
    public long TakeTombstone(TableTransaction tx, string name)
    {
        var deleted = Math.Max(tx.Get<long>(TombstoneOf(name)), tx.Get<long>(TombstoneOf("")));
        tx.Remove(TombstoneOf(name));
        return deleted;
    }

    public void Save(TableTransaction tx, T row)
    {
        tx.Put(KeyOf(row.Name), row);
        if (IsIndexed)
            tx.Put(IndexOf(row.Serial), row.Name);
        Users.RaiseVersion(tx);
    }

    public void Remove(TableTransaction tx, T row)
    {
        tx.Remove(KeyOf(row.Name));
        tx.Remove(IndexOf(row.Serial));
        Users.RaiseVersion(tx);
        // Tombstones are bounded. Beyond the limit, one row without a name stands for every name.
        if (HasTombstones)
            tx.Put(TombstoneOf(tx.Rows.CountUnder(TombstoneOf("")) < countMax ? row.Name : ""), Users.Version(tx));
    }

    string IndexOf(long serial) => $"{Prefix[..^1]}-serial/{TableTransaction.Sorted(serial)}";

    string TombstoneOf(string name) => $"{Prefix[..^1]}-deleted/{name.ToUpperInvariant()}";
}
