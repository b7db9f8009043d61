using System.Reflection;
using System.Xml.Linq;

namespace QuilActors.Cli.Tests.Reference;

/// <summary>An assembly's documentation comments as Markdown; empty where a member has none.</summary>
sealed class XmlComments(Assembly assembly)
{
    readonly ILookup<string, XElement> _members = XDocument
        .Load(Path.ChangeExtension(assembly.Location, "xml"), LoadOptions.PreserveWhitespace)
        .Descendants("member").ToLookup(member => member.Attribute("name")!.Value);

    public string Of(Type type) => Summary($"T:{type.FullName}");

    public string Of(PropertyInfo property) => Summary($"P:{property.DeclaringType!.FullName}.{property.Name}");

    string Summary(string id) => string.Join(' ', string
        .Concat(_members[id.Replace('+', '.')].Elements("summary").Nodes().Select(Text))
        .Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries));

    static string Text(XNode node) => node switch
    {
        XText text => text.Value,
        XElement { IsEmpty: true, FirstAttribute: { } target } => $"`{target.Value.Split('(', '`')[0].Split('.')[^1]}`",
        XElement { Name.LocalName: "c" } code => $"`{code.Value}`",
        XElement other => other.Value,
        _ => "",
    };
}
