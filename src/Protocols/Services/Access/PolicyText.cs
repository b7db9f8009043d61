using System.Text;

namespace QuilActors.Protocols.Services.Access;

/// <summary>A resource or condition value, which may contain <c>${key}</c>, <c>${key, 'default'}</c> and the escapes
/// <c>${*}</c>, <c>${?}</c> and <c>${$}</c>. What is substituted never acts as a wildcard.</summary>
sealed class PolicyText
{
    /// <summary>Empty if the text has no variable.</summary>
    readonly List<Part> _parts = [];

    /// <exception cref="Refusal">A variable is malformed or unknown.</exception>
    public PolicyText(string text)
    {
        Text = text;
        var pieces = text.Split("${");
        if (pieces.Length > 1)
            _parts.Add(new Part(null, pieces[0], IsPattern: true));
        foreach (var piece in pieces.Skip(1))
        {
            if (piece.Split('}', 2) is not [var variable, var rest])
                throw new Refusal(Refusal.Invalid, $"a variable in {text} has no closing brace");
            _parts.Add(ReadVariable(variable.Trim()));
            _parts.Add(new Part(null, rest, IsPattern: true));
        }
    }

    public string Text { get; }

    public bool HasVariables => _parts.Count > 0;

    public IEnumerable<string> Keys => _parts.Select(part => part.Key).OfType<string>();

    /// <returns>False if a variable has no value; null if its value is unknown.</returns>
    public bool? TryResolve(PolicyRequest request, out Pattern pattern)
    {
        pattern = new Pattern(Text, null);
        if (!HasVariables)
            return true;
        var (text, literal) = (new StringBuilder(), new List<bool>());
        foreach (var part in _parts)
        {
            var values = part.Key is null ? [] : request.ValuesOf(part.Key);
            if (values == RequestKeys.Unknown || values.Length > 1 || WidensTopicFilter(part, values))
                return null;
            if ((values is [var value] ? value : part.Default) is not { } piece)
                return false;
            text.Append(piece);
            literal.AddRange(Enumerable.Repeat(!part.IsPattern, piece.Length));
        }
        pattern = new Pattern(text.ToString(), [.. literal]);
        return true;
    }

    /// <summary>A client chooses its id, and with the id "+" its own filter would cover all other clients.</summary>
    static bool WidensTopicFilter(Part part, string[] values)
        => part.Key == ConditionKeys.ClientId && values is [var id] && id.AsSpan().ContainsAny('+', '#');

    static Part ReadVariable(string variable) => variable.Split(',', 2, StringSplitOptions.TrimEntries) switch
    {
        ["*" or "?" or "$"] => new Part(null, variable),
        [var key] => new Part(ConditionKeys.Normalize(key), null),
        [var key, ['\'', .. var fallback, '\'']] => new Part(ConditionKeys.Normalize(key), fallback),
        _ => throw Input.Wrong($"the default value in {variable}", "in single quotes"),
    };

    /// <param name="Literal">Marks the characters that are no wildcards; null if nothing was substituted.</param>
    public readonly record struct Pattern(string Text, bool[]? Literal)
    {
        public bool HasLiteralWildcard
            => Literal is not null && Text.Zip(Literal).Any(one => one is ('*' or '?', true));

        public bool Matches(string text, bool ignoresCase) => ignoresCase
            ? Statement.Matches(Text.ToUpperInvariant(), text.ToUpperInvariant(), Literal)
            : Statement.Matches(Text, text, Literal);
    }

    sealed record Part(string? Key, string? Default, bool IsPattern = false);
}
