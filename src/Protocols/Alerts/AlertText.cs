using System.Text;
using QuilActors.Protocols.Services.Alerts;

namespace QuilActors.Protocols.Alerts;

/// <summary>The plain text of a message.</summary>
static class AlertText
{
    const int TitleCharsMax = 120, EndingBytes = 64;

    /// <summary>Printable ASCII, so that it is safe in a header. An incident takes precedence over its effects.
    /// </summary>
    public static string Title(string network, AlertMessage message)
    {
        var first = Ordered(message).First();
        var title = $"[{network}] {Label(first)}{first.Message}".Take(TitleCharsMax)
            .Select(static c => c is < ' ' or > '~' or '=' ? ' ' : c);
        return string.Concat(title) + (message.Events.Length > 1 ? $" (and {message.Events.Length - 1} more)" : "");
    }

    /// <param name="bytesMax">In UTF-8. The events that do not fit are counted.</param>
    public static string Body(string network, AlertMessage message, int bytesMax)
    {
        var (text, left) = ($"QuilActors at {network}, message {message.Id}", message.Events.Length);
        foreach (var one in Ordered(message))
        {
            var longer = $"{text}\n\n{DateTimeOffset.FromUnixTimeMilliseconds(one.Time):u} {Label(one)}{one.Message}"
                + (one.Fix.Length > 0 ? $"\nRemedy: {one.Fix}" : "");
            if (Encoding.UTF8.GetByteCount(longer) > bytesMax - EndingBytes)
                return $"{text}\n\n{left} more: see `quil events ls`";
            (text, left) = (longer, left - 1);
        }
        return text;
    }

    static IOrderedEnumerable<NetworkEvent> Ordered(AlertMessage message)
        => message.Events.OrderBy(static one => one.State == EventState.Single);

    static string Label(NetworkEvent one) => one.State == EventState.Resolved ? "Resolved: " : "";
}
