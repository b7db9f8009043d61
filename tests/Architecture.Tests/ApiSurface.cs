using System.Reflection;
using System.Runtime.CompilerServices;

namespace QuilActors.Architecture.Tests;

/// <summary>One fact about a public type that other programs can depend on.</summary>
readonly record struct ApiEntry(string Type, string Member)
{
    public override string ToString() => $"{Type}: {Member}";
}

/// <summary>Describes the public API of an assembly. The released snapshots use this notation, so it must not change.
/// </summary>
static class ApiSurface
{
    const BindingFlags Declared = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance
        | BindingFlags.Static | BindingFlags.DeclaredOnly;

    public static HashSet<ApiEntry> Of(Assembly assembly) =>
    [
        .. from type in assembly.GetExportedTypes().Concat(assembly.GetForwardedTypes())
           from member in Traits(type).Concat(type.GetMembers(Declared).SelectMany(Describe))
           select new ApiEntry(type.FullName!, member),
    ];

    public static string Format(IEnumerable<ApiEntry> entries) => string.Concat(
        entries.GroupBy(entry => entry.Type, entry => $"  {entry.Member}\n")
            .OrderBy(type => type.Key, StringComparer.Ordinal)
            .Select(type => $"{type.Key}\n{string.Concat(type.Order(StringComparer.Ordinal))}"));

    public static IEnumerable<ApiEntry> Parse(IEnumerable<string> lines)
    {
        var type = "";
        foreach (var line in lines)
        {
            if (line.StartsWith(' '))
                yield return new ApiEntry(type, line.Trim());
            else
                type = line;
        }
    }

    static IEnumerable<string> Traits(Type type)
    {
        var isRecord = type.GetMethod("PrintMembers", Declared) is not null;
        yield return "(" + (isRecord ? "record " : "") + (type.IsEnum ? "enum" : type.IsInterface ? "interface"
            : type.IsByRefLike ? "ref struct" : type.IsValueType ? "struct"
            : type.IsAbstract && !type.IsSealed ? "abstract class" : "class") + ")";
        if (type is { IsClass: true, IsSealed: false })
            yield return "(inheritable)";
        for (var parent = type.BaseType; type.IsClass && parent != typeof(object); parent = parent!.BaseType)
            yield return ": " + Name(parent!);
        foreach (var contract in type.GetInterfaces().Except(type.BaseType?.GetInterfaces() ?? []))
        {
            if (contract.IsVisible && !(isRecord && contract.Name == typeof(IEquatable<>).Name))
                yield return ": " + Name(contract);
        }
    }

    static IEnumerable<string> Describe(MemberInfo member) => member switch
    {
        PropertyInfo property => property.GetAccessors(nonPublic: true).Where(IsVisible)
            .Where(_ => property.Name != "EqualityContract").Select(accessor => Describe(property, accessor)),
        EventInfo { AddMethod: { } add } item when IsVisible(add)
            => [$"{Modifiers(add)}event {Name(item.EventHandlerType!)} {item.Name}"],
        // The members that the compiler generates for a record follow from its kind and its constructor.
        _ when member.IsDefined(typeof(CompilerGeneratedAttribute)) && member.Name != "Deconstruct" => [],
        ConstructorInfo constructor when IsVisible(constructor)
            => [$"{Modifiers(constructor)}new({Parameters(constructor.GetParameters())})"],
        MethodInfo method when IsVisible(method)
            && (!method.IsSpecialName || method.Name.StartsWith("op_", StringComparison.Ordinal)) =>
        [
            $"{Modifiers(method)}{Name(method.ReturnType)} {method.Name}{Arguments(method.GetGenericArguments())}("
                + (method.IsDefined(typeof(ExtensionAttribute)) ? "this " : "")
                + $"{Parameters(method.GetParameters())})",
        ],
        FieldInfo { IsLiteral: true, DeclaringType.IsEnum: true } item
            => [$"{item.Name} = {item.GetRawConstantValue()}"],
        FieldInfo item when item.IsPublic || item.IsFamily || item.IsFamilyOrAssembly =>
        [
            (item.IsLiteral ? "const " : item.IsStatic ? "static " : "") + (item.IsInitOnly ? "readonly " : "")
                + $"{Name(item.FieldType)} {item.Name}",
        ],
        _ => [],
    };

    static string Describe(PropertyInfo property, MethodInfo accessor)
    {
        var kind = accessor == property.GetMethod ? "get"
            : accessor.ReturnParameter.GetRequiredCustomModifiers().Contains(typeof(IsExternalInit)) ? "init" : "set";
        var index = property.GetIndexParameters() is { Length: > 0 } all ? $"[{Parameters(all)}]" : "";
        return (property.IsDefined(typeof(RequiredMemberAttribute)) ? "required " : "")
            + $"{Modifiers(accessor)}{Name(property.PropertyType)} {property.Name}{index}.{kind}";
    }

    static bool IsVisible(MethodBase method)
        => method.IsPublic || ((method.IsFamily || method.IsFamilyOrAssembly) && !method.DeclaringType!.IsSealed);

    static string Modifiers(MethodBase method) => (method.IsAbstract ? "abstract "
            : method is { IsVirtual: true, IsFinal: false, DeclaringType.IsSealed: false } ? "virtual " : "")
        + (method.IsPublic ? "" : "protected ") + (method.IsStatic ? "static " : "");

    static string Parameters(ParameterInfo[] parameters) => string.Join(", ", parameters.Select(one
        => (one.IsOut ? "out " : one.IsIn ? "in " : "")
            + (one.IsDefined(typeof(ParamArrayAttribute)) || one.IsDefined(typeof(ParamCollectionAttribute))
                ? "params " : "")
            + $"{Name(one.ParameterType)} {one.Name}{(one.IsOptional ? "?" : "")}"));

    static string Arguments(Type[] types) => types.Length == 0 ? "" : $"<{string.Join(", ", types.Select(Name))}>";

    static string Name(Type type) => type.GetElementType() is { } element
        ? Name(element) + type.Name[element.Name.Length..]
        : type.Name.Split('`')[0] + Arguments(type.GetGenericArguments());
}
