using System.Text;

namespace QuilActors.Protocols.Services.Mqtt;

/// <summary>Names of topics, and filters with <c>+</c> and <c>#</c>.</summary>
static class Topics
{
    internal const string Share = "$share/";

    public static bool IsName(string topic) => IsPath(topic) && !topic.AsSpan().ContainsAny('+', '#')
        && !topic.StartsWith(Share, StringComparison.Ordinal);

    public static bool IsFilter(string text)
    {
        var (group, filter) = Split(text);
        var levels = filter.Split('/');
        return IsKey(text, MqttLimits.TopicBytesMax) && IsPath(filter)
            && (group is null || (group.Length > 0 && !group.AsSpan().ContainsAny('+', '#')))
            && levels.Index().All(level => level.Item == "+" || (level.Item == "#" && level.Index == levels.Length - 1)
                || !level.Item.AsSpan().ContainsAny('+', '#'));
    }

    /// <summary>Text that may be part of a row's key: no control character, U+FFFE or U+FFFF.</summary>
    internal static bool IsKey(string text, int bytesMax) => text.Length > 0
        && Encoding.UTF8.GetByteCount(text) <= bytesMax
        && (IsPrintableAscii(text) || !text.Any(c => char.IsControl(c) || c > '\uFFFD'));

    /// <summary>Text that every client accepts: no control character and no Unicode noncharacter.</summary>
    internal static bool IsText(string text) => IsPrintableAscii(text) || !text.EnumerateRunes().Any(
        rune => Rune.IsControl(rune) || rune.Value is >= 0xFDD0 and <= 0xFDEF || (rune.Value & 0xFFFE) == 0xFFFE);

    /// <summary>Below <c>$SYS</c>, clients may publish only the state of a bridge.</summary>
    internal static bool IsReserved(string topic)
        => topic[0] == '$' && Matches("$SYS/#", topic) && !Matches("$SYS/broker/connection/+/state", topic);

    /// <summary>Takes <c>$share/group/filter</c> apart; any other filter has no group.</summary>
    internal static (string? Group, string Filter) Split(string text)
        => !text.StartsWith(Share, StringComparison.Ordinal) ? (null, text)
            : text.Split('/', 3) is [_, var group, var filter] ? (group, filter) : ("", "");

    internal static bool Matches(string filter, string topic)
    {
        if (topic[0] == '$' && filter[0] is '+' or '#')
            return false;
        var (wanted, levels) = (filter.Split('/'), topic.Split('/'));
        for (var at = 0; at < wanted.Length; at++)
        {
            if (wanted[at] == "#")
                return true;
            if (at == levels.Length || (wanted[at] != "+" && wanted[at] != levels[at]))
                return false;
        }
        return wanted.Length == levels.Length;
    }

    /// <summary>The common prefix of all matching topics.</summary>
    internal static string Front(string filter)
        => filter.AsSpan().IndexOfAny('+', '#') is >= 0 and var at ? filter[..Math.Max(0, at - 1)] : filter;

    /// <summary>The filters that match a topic, of those that may be in use.</summary>
    /// <param name="isUsed">Whether any subscribed filter has this prefix.</param>
    internal static List<string> FiltersOf(string topic, Func<string, bool> isUsed)
    {
        var (levels, found) = (topic.Split('/'), new List<string>());
        Walk("", 0);
        return found;

        void Walk(string path, int at)
        {
            if (!isUsed(path))
                return;
            var isOpen = at > 0 || topic[0] != '$';
            if (isOpen)
                found.Add(path + "#");
            if (at == levels.Length)
                return;
            foreach (var level in isOpen ? [levels[at], "+"] : (ReadOnlySpan<string>)[levels[at]])
            {
                if (at == levels.Length - 1)
                    found.Add(path + level);
                Walk(path + level + "/", at + 1);
            }
        }
    }

    static bool IsPrintableAscii(string text) => !text.AsSpan().ContainsAnyExceptInRange(' ', '~');

    static bool IsPath(string text)
        => IsKey(text, MqttLimits.TopicBytesMax) && text.AsSpan().Count('/') < MqttLimits.LevelsMax;
}
