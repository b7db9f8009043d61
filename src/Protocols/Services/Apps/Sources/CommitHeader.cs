namespace QuilActors.Protocols.Services.Apps;

/// <summary>What a list of deploys shows of a commit. Both texts are as the commit states them.</summary>
/// <param name="Subject">The first line of its message.</param>
sealed record CommitHeader(string Author, string Subject)
{
    /// <summary>Reads <c>AUTHOR&lt;SUBJECT</c>. Git allows no angle bracket in a name.</summary>
    public static CommitHeader Parse(string line) => line.Split('<', 2) is [var author, var subject]
        ? new(GitNames.LineOf(author), GitNames.LineOf(subject)) : new(GitNames.LineOf(line), "");
}
