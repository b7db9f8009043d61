using System.Globalization;
using System.Xml;
using System.Xml.Linq;
using QuilActors.Protocols.Services;

namespace QuilActors.Protocols.Files.Objects;

/// <summary>Parses S3 configuration XML, ignoring namespaces. Invalid input throws a <see cref="Refusal"/> with S3's
/// error code.</summary>
static class SettingXml
{
    const int DepthMax = 8;

    public static XElement Parse(string text, string root)
    {
        try
        {
            var settings = new XmlReaderSettings { DtdProcessing = DtdProcessing.Prohibit, XmlResolver = null };
            using var reader = XmlReader.Create(new StringReader(text), settings);
            var element = XElement.Load(reader);
            return element.Name.LocalName == root && !element.Descendants().Any(
                one => one.Ancestors().Skip(DepthMax).Any()) ? element : throw Malformed($"{root} is needed");
        }
        catch (XmlException fault)
        {
            throw Malformed(fault.Message);
        }
    }

    public static Refusal Malformed(string why) => new("MalformedXML", why);

    public static Refusal Invalid(string why) => new("InvalidArgument", why);

    public static Refusal NotOffered(string what) => new("NotImplemented", $"{what} is not implemented");

    /// <summary>Rejects unknown elements, since one might restrict what the others say.</summary>
    public static XElement Only(this XElement parent, params string[] names)
        => parent.Elements().FirstOrDefault(one => !names.Contains(one.Name.LocalName)) is { } odd
            ? throw Malformed($"{odd.Name.LocalName} is not allowed in {parent.Name.LocalName}") : parent;

    public static IEnumerable<XElement> All(this XElement parent, string name)
        => parent.Elements().Where(one => one.Name.LocalName == name);

    public static XElement? One(this XElement parent, string name) => parent.All(name).Take(2).ToArray() switch
    {
        [] => null,
        [var only] => only,
        _ => throw Malformed($"{parent.Name.LocalName} may have at most one {name}"),
    };

    public static string? Word(this XElement parent, string name) => parent.One(name)?.Only().Value;

    public static string Choice(this XElement parent, string name, params string[] words)
        => parent.Word(name) is { } word && words.Contains(word) ? word
            : throw Malformed($"{name} must be {string.Join(" or ", words)}");

    public static bool Flag(this XElement parent, string name) => parent.Word(name) is { } text
        && (bool.TryParse(text, out var flag) ? flag : throw Malformed($"{name} must be true or false"));

    public static long? Number(
        this XElement parent, string name, long least, long most, string code = "InvalidArgument")
        => parent.Word(name) is not { } text ? null
            : !long.TryParse(text, CultureInfo.InvariantCulture, out var number)
                ? throw Malformed($"{name} must be a whole number")
            : number >= least && number <= most ? number : throw new Refusal(code, $"{name} must be {least} to {most}");

    /// <summary>Serialises the document, giving an id to each of these elements that lacks one.</summary>
    internal static string WithIds(XElement root, string id, params string[] elements)
    {
        var rules = elements.SelectMany(root.All).ToList();
        var taken = rules.Select(one => one.Word(id)).ToHashSet();
        var number = 0;
        foreach (var one in rules.Where(one => one.Word(id) is null or ""))
        {
            while (!taken.Add($"rule-{++number}"))
                continue;
            one.One(id)?.Remove();
            one.AddFirst(new XElement(one.Name.Namespace + id, $"rule-{number}"));
        }
        return root.ToString(SaveOptions.DisableFormatting);
    }

    internal static void RequireIds(IReadOnlyCollection<string> ids)
    {
        if (ids.Any(id => id.Length > 255) || ids.Distinct().Count() < ids.Count)
            throw Invalid("each rule needs a unique id of at most 255 characters");
    }
}
