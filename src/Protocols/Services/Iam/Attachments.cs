namespace QuilActors.Protocols.Services.Iam;

/// <param name="Noun">User, Group or Role.</param>
readonly record struct Attachment(string Noun, string Name)
{
    public string SortKey => $"{Noun}/{Name}";
}

/// <summary>The index from a managed policy's ARN to the users, groups and roles that have it.</summary>
static class Attachments
{
    public static void Add(TableTransaction tx, string arn, Attachment to) => tx.PutIndex(PrefixOf(arn) + to.SortKey);

    public static void Remove(TableTransaction tx, string arn, Attachment to) => tx.Remove(PrefixOf(arn) + to.SortKey);

    public static int Count(TableTransaction tx, string arn) => tx.Rows.CountUnder(PrefixOf(arn));

    /// <param name="start">The first <see cref="Attachment.SortKey"/>.</param>
    public static IEnumerable<Attachment> Of(TableTransaction tx, string arn, string start = "") => tx.Rows
        .Under(PrefixOf(arn), start).Select(row => row.Key.Split(' ', '/'))
        .Select(parts => new Attachment(parts[^2], parts[^1]));

    static string PrefixOf(string arn) => $"iam-attachment/{arn} ";
}
