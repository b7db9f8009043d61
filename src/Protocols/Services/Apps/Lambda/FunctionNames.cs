namespace QuilActors.Protocols.Services.Apps;

/// <summary>Reads the ways in which Lambda clients name a function, and defines Lambda's error codes.</summary>
static class FunctionNames
{
    public const string Latest = FunctionArn.Latest;

    public const string NotFound = "ResourceNotFoundException", Conflict = "ResourceConflictException";
    public const string PreconditionFailed = "PreconditionFailedException";

    /// <summary>Accepts a name, a partial ARN or a full ARN, each with an optional qualifier. The region is ignored.
    /// </summary>
    public static FunctionArn Read(Input input, Account account)
    {
        var (text, qualifier) = (input.Required("FunctionName", 300), input.Text("Qualifier", 128));
        var (owner, parts) = text.Split(':') switch
        {
            ["arn", _, "lambda", _, var number, "function", .. var rest] => (number, rest),
            [var number, "function", .. { Length: > 0 } rest] => (number, rest),
            var rest => (account.Number, rest),
        };
        if (parts.Length == 2 && qualifier is not null && qualifier != parts[1])
            throw Input.Wrong("Qualifier", $"'{parts[1]}', as in the function's name");
        var resource = string.Join(':', parts) + (parts.Length == 1 && qualifier is not null ? $":{qualifier}" : "");
        var function = FunctionArn.Parse(account.Arn("lambda", $"function:{resource}"))
            ?? throw Input.Wrong($"the function '{resource}'", "an ARN, or a name of letters, digits, - and _");
        return owner == account.Number ? function : throw Missing(text);
    }

    /// <summary>Several spellings map to one app, but only one is valid, because policies name it.</summary>
    public static bool IsFunction(this AppManifest manifest, FunctionArn function)
        => manifest.Main is not null && manifest.FunctionName == function.Name;

    public static Refusal Missing(string function) => new(NotFound, $"Function not found: {function}");

    public static void RequireRevision(Input input, long revision)
    {
        if (input.Text("RevisionId") is { } expected && expected != $"{revision}")
            throw new Refusal(PreconditionFailed, $"the revision is {revision}, not {expected}; read it again");
    }
}
