using System.Globalization;
using System.Text;
using System.Xml;

namespace QuilActors.Gateways.S3;

/// <summary>Which web pages may do what with a bucket.</summary>
sealed record CorsRule(
    string Id, IReadOnlyList<string> Origins, IReadOnlyList<string> Methods, IReadOnlyList<string> Headers,
    IReadOnlyList<string> Exposed, int? MaxAgeSeconds)
{
    /// <summary>Whether a page may use the method with these headers. One <c>*</c> in an origin or header stands for
    /// any text.</summary>
    public bool Allows(string origin, string method, IEnumerable<string> headers)
        => Methods.Contains(method) && Origins.Any(pattern => Fits(pattern, origin, StringComparison.Ordinal))
            && headers.All(header => Headers.Any(
                pattern => Fits(pattern, header, StringComparison.OrdinalIgnoreCase)));

    static bool Fits(string pattern, string text, StringComparison comparison)
    {
        var star = pattern.IndexOf('*', StringComparison.Ordinal);
        return star < 0
            ? pattern.Equals(text, comparison)
            : text.Length >= pattern.Length - 1 && text.StartsWith(pattern[..star], comparison)
                && text.EndsWith(pattern[(star + 1)..], comparison);
    }
}

/// <summary>The CORSConfiguration of a bucket.</summary>
static class CorsRules
{
    const int RulesMax = 100;

    static readonly string[] _methods = ["GET", "PUT", "POST", "DELETE", "HEAD"];

    /// <exception cref="S3Exception">The configuration is invalid.</exception>
    public static IReadOnlyList<CorsRule> Read(XmlDocument document)
    {
        if (document.DocumentElement is not { LocalName: "CORSConfiguration" } root)
            throw new S3Exception(S3Error.MalformedXml("the root element must be CORSConfiguration"));
        var rules = root.Children("CORSRule").Select(Read).ToArray();
        return rules.Length is > 0 and <= RulesMax
            ? rules
            : throw new S3Exception(S3Error.MalformedXml($"1 to {RulesMax} rules are needed"));
    }

    public static IReadOnlyList<CorsRule> Read(string stored)
    {
        var bytes = Encoding.UTF8.GetBytes(stored);
        return Read(S3Xml.Parse(bytes, bytes.Length));
    }

    public static byte[] Write(IEnumerable<CorsRule> rules) => S3Xml.Build("CORSConfiguration", xml =>
    {
        foreach (var rule in rules)
        {
            xml.WriteStartElement("CORSRule");
            if (rule.Id.Length > 0)
                xml.Element("ID", rule.Id);
            foreach (var (name, values) in new[]
            {
                ("AllowedMethod", rule.Methods), ("AllowedOrigin", rule.Origins), ("AllowedHeader", rule.Headers),
                ("ExposeHeader", rule.Exposed),
            })
            {
                foreach (var value in values)
                    xml.Element(name, value);
            }
            if (rule.MaxAgeSeconds is { } seconds)
                xml.Element("MaxAgeSeconds", seconds);
            xml.WriteEndElement();
        }
    });

    static CorsRule Read(XmlElement rule)
    {
        var (origins, methods) = (Texts(rule, "AllowedOrigin"), Texts(rule, "AllowedMethod"));
        if (origins.Length == 0 || methods.Length == 0)
            throw new S3Exception(S3Error.MalformedXml("each rule needs an AllowedOrigin and an AllowedMethod"));
        if (methods.FirstOrDefault(method => !_methods.Contains(method)) is { } other)
            throw new S3Exception(Invalid($"AllowedMethod must be GET, PUT, POST, DELETE or HEAD, not {other}"));
        var (headers, exposed) = (Texts(rule, "AllowedHeader"), Texts(rule, "ExposeHeader"));
        if (origins.Concat(headers).FirstOrDefault(text => text.Count(c => c == '*') > 1) is { } wild)
            throw new S3Exception(Invalid($"'{wild}' has more than one *"));
        if (!exposed.Concat(headers).Concat(origins).All(S3Headers.CanCarry))
            throw new S3Exception(Invalid("an origin or header has a control character"));
        return new CorsRule(rule.Text("ID") ?? "", origins, methods, headers, exposed, Seconds(rule));
    }

    static int? Seconds(XmlElement rule)
        => rule.Text("MaxAgeSeconds") is not { } text ? null
            : int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds) ? seconds
            : throw new S3Exception(S3Error.MalformedXml("MaxAgeSeconds must be a whole number"));

    static string[] Texts(XmlElement rule, string name)
        => [.. rule.Children(name).Select(node => node.InnerText.Trim()).Where(text => text.Length > 0)];

    static S3Error Invalid(string message) => new("InvalidRequest", 400, message);
}
