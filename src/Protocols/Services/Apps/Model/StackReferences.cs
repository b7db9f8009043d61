using System.Globalization;
using System.Text;
using System.Text.Unicode;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Where the references of a Compose file have put the values of variables, so that a later value can take
/// their place without a build. Property names are a stored format.</summary>
/// <param name="Complete">The variables that have no effect beyond their spans.</param>
sealed record StackReferences(IReadOnlyList<ReferenceSpan> Spans, IReadOnlyList<string> Complete)
{
    public const int SpansMax = 1_000;

    /// <summary>The texts of a service that can have spans, by their place.</summary>
    public static Dictionary<string, string> TextsOf(StackService service)
    {
        var texts = new Dictionary<string, string>();
        Rewrite(service, (place, text) => texts[place] = text);
        return texts;
    }

    /// <summary>The stack with these values in its references, which can then take no others.</summary>
    public static AppStack Fill(AppStack stack, IReadOnlyDictionary<string, string> values)
    {
        var spans = (stack.References?.Spans ?? []).ToLookup(static one => (one.Service, one.Place));
        return stack with
        {
            References = null,
            Services = [.. stack.Services.Select(service
                => Rewrite(service, (place, text) => Replace(text, spans[(service.Name, place)], values)))],
        };
    }

    public bool Fits(AppStack stack)
    {
        var texts = stack.Services.ToDictionary(static one => one.Name, TextsOf);
        return this is { Spans.Count: <= SpansMax, Complete.Count: <= SpansMax } && Spans.All(span
            => span is { Service: not null, Place: not null, Variable: not null, Start: >= 0, Length: >= 0 }
                && texts.GetValueOrDefault(span.Service)?.GetValueOrDefault(span.Place) is { } text
                && span.Length <= text.Length - span.Start);
    }

    static string Replace(string text, IEnumerable<ReferenceSpan> spans, IReadOnlyDictionary<string, string> values)
    {
        var (result, done, hidden) = (new StringBuilder(), 0, 0L);
        foreach (var span in spans)
        {
            if (hidden-- > 0 || span.Start < done || !values.TryGetValue(span.Variable, out var value))
                continue;
            result.Append(text, done, span.Start - done).Append(value);
            (done, hidden) = (span.Start + span.Length, span.Inner);
        }
        return result.Append(text, done, text.Length - done).ToString();
    }

    static StackService Rewrite(StackService service, Func<string, string, string> change)
    {
        return service with
        {
            Entrypoint = Words("entrypoint", service.Entrypoint),
            Command = Words("command", service.Command),
            Health = service.Health is { } health ? health with { Command = Words("health", health.Command) } : null,
            Environment = service.Environment.ToDictionary(
                static one => one.Key, one => change($"environment/{one.Key}", one.Value)),
            Files = [.. service.Files.Select(file => !Utf8.IsValid(file.Content) ? file : file with
            { Content = Encoding.UTF8.GetBytes(change($"file{file.Path}", Encoding.UTF8.GetString(file.Content))) })],
        };

        List<string>? Words(string key, IReadOnlyList<string>? words) => words
            ?.Select((word, at) => change(string.Create(CultureInfo.InvariantCulture, $"{key}/{at}"), word)).ToList();
    }
}

/// <summary>The characters that one reference has produced.</summary>
/// <param name="Place">A key of <see cref="StackReferences.TextsOf"/>.</param>
/// <param name="Inner">How many of the following spans lie in this one, as in a default or a value of .env.</param>
sealed record ReferenceSpan(string Service, string Place, string Variable, int Start, int Length, int Inner);
