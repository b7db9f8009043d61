using System.Text.Json;

namespace QuilActors.Cli.Apps;

/// <summary>An instruction of a Dockerfile.</summary>
/// <param name="Line">The first of its lines in the user's file, counted from 1.</param>
/// <param name="Keyword">In upper case.</param>
/// <param name="Flags">As written, such as <c>--from=build</c>.</param>
/// <param name="Arguments">The rest, without its continuations.</param>
sealed record Instruction(int Line, string Keyword, IReadOnlyList<string> Flags, string Arguments)
{
    public IReadOnlyList<HereDocument> Documents { get; init; } = [];

    /// <summary>Its lines as the user wrote them, without the documents.</summary>
    public string Source { get; init; } = "";

    public string Text => string.Join(' ', [Keyword, .. Flags, Arguments]);

    /// <summary>The arguments if they are an array of strings, and otherwise null.</summary>
    public string[]? Json
    {
        get
        {
            try
            {
                return Arguments is ['[', ..] && JsonSerializer.Deserialize<string[]>(Arguments) is { } words
                    && Array.TrueForAll(words, static word => word is not null) ? words : null;
            }
            catch (JsonException)
            {
                return null;
            }
        }
    }

    public static string NameOf(string flag) => flag.Split('=')[0];

    /// <summary>What follows the equals sign of the flag; null if it is absent.</summary>
    public string? ValueOf(string name)
        => Flags.FirstOrDefault(flag => NameOf(flag) == name && flag != name)?[(name.Length + 1)..];

    public Instruction Without(string name) => this with { Flags = [.. Flags.Where(flag => NameOf(flag) != name)] };
}

/// <param name="Marker">The word of the instruction that stands for it.</param>
/// <param name="IsQuoted">Whether its variables stay as they are.</param>
sealed record HereDocument(string Marker, string Name, string Content, bool IsQuoted);
