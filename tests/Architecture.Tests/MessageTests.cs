using System.Text.RegularExpressions;

namespace QuilActors.Architecture.Tests;

/// <summary>The product decides by codes, so that anyone can reword a message.</summary>
public sealed partial class MessageTests
{
    static readonly string[] MayReadMessages =
    [
        // A library or a guest's engine gives only the text.
        "CallResults", "CallRules", "Documents", "SqliteFaults", "UsageErrors",
        // A stored or released field begins with its code.
        "InstanceBackoff", "UpText",
        // They only lay a message out, or keep it from being logged twice.
        "ErrorText", "StewardElectionActor",
    ];

    [GeneratedRegex(@"(?:[Mm]essage|[Pp]roblem|[Ee]rror|[Rr]eason|Detail|Fix|WaitsFor)[?!]?\."
        + @"(?:Contains|StartsWith|EndsWith|IndexOf|Replace|Split)\((?!'\\n')"
        + @"|\.Message [=!]= [A-Z""$]|\{ Message: ""\w")]
    static partial Regex ReadsMessage { get; }

    [Fact]
    public void Only_listed_files_read_the_text_of_a_message()
    {
        var readers = Repository.CSharp
            .Where(static file => file.Path.Split('/') is ["src", not "TestKit", ..] && ReadsMessage.IsMatch(file.Text))
            .Select(static file => Path.GetFileNameWithoutExtension(file.Path)).ToHashSet();

        readers.SymmetricExceptWith(MayReadMessages);

        Findings.None(readers);
    }
}
