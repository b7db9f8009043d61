using System.Buffers.Text;
using System.Text.RegularExpressions;

namespace QuilActors.Protocols.Spaces;

/// <summary>An invitation link. Its secret is in the fragment, which browsers do not send.</summary>
sealed partial record SpaceLink(WelcomeSecret Secret, Uri Relay)
{
    const string RelayField = "relay=";

    /// <summary>It shows where the relay's URL ends, which a line break does not.</summary>
    const string LastField = "&v=1";

    /// <summary>A single line break, with the quotation marks of a mail.</summary>
    [GeneratedRegex(@"[^\S\n]*\n(?:[^\S\n]|>)*(?![\s>])")]
    private static partial Regex LineBreak();

    /// <summary>White space that may be within a link. The relay's URL has no fixed length, so a space ends it.
    /// </summary>
    [GeneratedRegex(@"\s(?<!&relay=\S+\s)")]
    private static partial Regex Gap();

    [GeneratedRegex(@"(?<page>(?i:https?)://(?:(?!https?://)[^\s#])*)#(?<purpose>join|device)=(?<secret>[\w-]{43})"
        + @"(?:&(?!relay=)\w+=[\w-]*)*(?:&relay=(?<relay>(?:%[\dA-Fa-f]{2}|[a-z\d.:/_~-])+)(?<end>&)?|(?!&))")]
    private static partial Regex Link();

    /// <summary>Finds a whole link in a text, also if a mail program has wrapped it. Null if there is none.</summary>
    public static SpaceLink? Parse(string text)
    {
        text = text.Replace("&amp;", "&", StringComparison.Ordinal);
        var joined = LineBreak().Replace(text, "");
        return Find(joined, mustEnd: true) ?? Find(text) ?? Find(joined) ?? Find(Gap().Replace(joined, ""));
    }

    /// <param name="page">The page of an app that opens the link, or null for the relay's own URL.</param>
    public string Format(Uri? page = null)
    {
        var field = $"{Secret.PurposeText}={Base64Url.EncodeToString(Secret.Secret)}";
        return page is null
            ? $"{Relay.AbsoluteUri}#{field}"
            : $"{page.GetLeftPart(UriPartial.Query)}#{field}&{RelayField}{Uri.EscapeDataString(Relay.AbsoluteUri)}"
                + LastField;
    }

    static SpaceLink? Find(string text, bool mustEnd = false)
    {
        var link = Link().Match(text).Groups;
        if (mustEnd && link["relay"].Success && !link["end"].Success)
            return null;
        var (secret, purpose) = (link["secret"].Value, link["purpose"].Value);
        var relay = link["relay"] is { Success: true } own ? Uri.UnescapeDataString(own.Value).TrimEnd('.')
            : link["page"].Value;
        return Base64Url.IsValid(secret, out var length) && length == WelcomeSecret.Length
            && Uri.TryCreate(relay, UriKind.Absolute, out var url)
            && url is { Scheme: "http" or "https", AbsolutePath: not "/" }
            ? new SpaceLink(new WelcomeSecret(purpose == "join" ? WelcomePurpose.Join : WelcomePurpose.Device,
                Base64Url.DecodeFromChars(secret)), url)
            : null;
    }
}
