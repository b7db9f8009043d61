using Mono.Cecil;

namespace QuilActors.Architecture.Tests;

/// <summary>Finds the types whose compiled code calls certain methods.</summary>
static class Calls
{
    /// <summary>Fails unless the callers in the product are exactly the allowed ones.</summary>
    public static void RequireOnlyFrom(string[] allowed, Func<MethodReference, bool> matches, string remedy)
    {
        var found = Repository.Projects.SelectMany(project => In(Repository.AssemblyOf(project), matches)).ToList();
        Findings.None(found.Except(allowed).Select(type => $"{type}: {remedy}"));
        Assert.Empty(allowed.Except(found));
    }

    /// <returns>The name of the outermost type around each call.</returns>
    public static List<string> In(string assembly, Func<MethodReference, bool> matches)
    {
        using var module = ModuleDefinition.ReadModule(Path.Combine(AppContext.BaseDirectory, assembly + ".dll"));
        return
        [
            .. from type in module.GetTypes()
               from method in type.Methods
               where method.HasBody
               from call in method.Body.Instructions.Select(one => one.Operand).OfType<MethodReference>()
               where matches(call)
               select type.FullName.Split('/')[0].Split('.')[^1],
        ];
    }
}
