using System.Text.RegularExpressions;
using Mono.Cecil;

namespace QuilActors.Architecture.Tests;

/// <summary>One folder of a project uses another, with a pair of types as an example.</summary>
sealed record FolderUse(string From, string To, string Example)
{
    public override string ToString() => $"{From} uses {To} ({Example})";
}

/// <summary>Reads the dependencies between a project's folders from its compiled code. Using directives cannot tell
/// them, because folders can share a namespace. Constants are inlined by the compiler and so are not seen.</summary>
static partial class FolderGraph
{
    /// <summary>Dependencies between sibling folders, at every depth. A folder includes its subfolders, and the files
    /// beside the folders count as one more sibling, named ".".</summary>
    public static List<FolderUse> Of(string project)
    {
        var folders = (
            from file in Repository.CSharp
            where file.Path.StartsWith($"src/{project}/", StringComparison.Ordinal)
            from type in TypesIn(file)
            select (Type: type, Folder: file.Path.Split('/')[2..^1].Append(".").ToArray()))
            .ToLookup(one => one.Type, one => one.Folder);
        using var module = ModuleDefinition.ReadModule(
            Path.Combine(AppContext.BaseDirectory, Repository.AssemblyOf(project) + ".dll"));
        var uses =
            from type in module.GetTypes()
            let user = OutermostName(type)
            from used in References(type).SelectMany(Parts).Select(OutermostName).Distinct()
            from source in folders[user]
            from target in folders[used]
            where !source.SequenceEqual(target)
            let depth = source.Zip(target).TakeWhile(pair => pair.First == pair.Second).Count() + 1
            select new FolderUse(
                string.Join('/', source[..depth]), string.Join('/', target[..depth]), $"{user} -> {used}");
        return [.. uses.DistinctBy(use => (use.From, use.To))];
    }

    /// <summary>The dependencies that lie on a cycle.</summary>
    public static IEnumerable<FolderUse> OnCycles(List<FolderUse> uses)
    {
        var next = uses.ToLookup(use => use.From, use => use.To);
        return uses.Where(use => Reaches(use.To, use.From, []));

        bool Reaches(string start, string goal, HashSet<string> visited)
            => start == goal || (visited.Add(start) && next[start].Any(step => Reaches(step, goal, visited)));
    }

    /// <summary>The full names of a file's top-level types, without type parameters.</summary>
    static IEnumerable<string> TypesIn(SourceFile file)
    {
        var space = Repository.NamespaceLine.Match(file.Text).Groups[1].Value;
        return Declaration.Matches(file.Text).Select(match => $"{space}.{match.Groups["name"].Value}");
    }

    static IEnumerable<object?> References(TypeDefinition type) =>
    [
        type.BaseType,
        .. type.Interfaces.Select(one => one.InterfaceType),
        .. type.CustomAttributes.Select(one => one.AttributeType),
        .. type.Fields,
        .. type.Methods,
        .. type.Methods.Where(one => one.HasBody).SelectMany(one => one.Body.Instructions).Select(one => one.Operand),
    ];

    static IEnumerable<TypeReference> Parts(object? reference) => reference switch
    {
        GenericParameter or FunctionPointerType => [],
        GenericInstanceType type => type.GenericArguments.Append(type.ElementType).SelectMany(Parts),
        TypeSpecification type => Parts(type.ElementType),
        TypeReference type => [type],
        FieldReference field => Parts(field.DeclaringType).Concat(Parts(field.FieldType)),
        GenericInstanceMethod method => method.GenericArguments.SelectMany(Parts).Concat(Parts(method.ElementMethod)),
        MethodReference method => method.Parameters.Select(one => one.ParameterType)
            .Concat([method.DeclaringType, method.ReturnType]).SelectMany(Parts),
        _ => [],
    };

    static string OutermostName(TypeReference type) => type.FullName.Split('/', '`')[0];

    [GeneratedRegex(
        @"^(?:[a-z]+ )*(?:class|record|struct|interface|enum|delegate \S+) (?<name>[A-Z]\w*)", RegexOptions.Multiline)]
    static partial Regex Declaration { get; }
}
