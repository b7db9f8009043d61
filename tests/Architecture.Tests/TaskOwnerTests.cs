using Mono.Cecil;
using Mono.Cecil.Cil;

namespace QuilActors.Architecture.Tests;

/// <summary>Every task is awaited or has an owner; see "Add a worker" in CONTRIBUTING.md.</summary>
public sealed class TaskOwnerTests
{
    static readonly string[] MayDiscard =
    [
        // The owner itself.
        "BackgroundWork",
        // Its pipe completes each flush synchronously.
        "RelayStream",
        // It reads the standard input, which cannot be cancelled, until the process ends.
        "RunCommand",
        // The plugins of in-memory and simulated stores, which own their operations.
        "PortJournal", "PortSnapshots",
    ];

    [Fact]
    public void No_task_is_discarded()
    {
        var found = Repository.Projects.Except(["TestKit"])
            .SelectMany(project => Discards(Repository.AssemblyOf(project))).ToList();
        var text = string.Join('\n', found.Where(one => !MayDiscard.Contains(one.Type)));
        Assert.True(text.Length == 0, $"start these with Background in an actor, otherwise BackgroundWork:\n{text}");
        Assert.Empty(MayDiscard.Except(found.Select(one => one.Type)));
    }

    [Fact]
    public void Each_form_of_discarding_is_found() => Assert.Equal(
        4, Discards("QuilActors.Architecture.Tests").Count(one => one.Type == nameof(TaskOwnerTests)));

    [Fact]
    public void Actors_use_no_unowned_continuation_of_Akka()
        => Assert.Empty(
            from file in Repository.CSharp
            where file.Path.StartsWith("src/Actors/", StringComparison.Ordinal)
            from line in file.Lines
            from form in (string[])[".PipeTo(", " ReceiveAsync<", " CommandAsync<", "AnyAsync(", " RunTask("]
            where line.Line.Contains(form, StringComparison.Ordinal)
            select $"{file.Path}:{line.Number} must use Background.Pipe or Background.Handler");

    internal static Action<object> Samples(Func<Task<int>> start, Stream? stream)
    {
        _ = start();
        _ = stream?.FlushAsync();
        _ = Task.Run(start);
        return _ => _ = start();
    }

    static List<(string Type, string Method)> Discards(string assembly)
    {
        using var module = ModuleDefinition.ReadModule(Path.Combine(AppContext.BaseDirectory, assembly + ".dll"));
        return
        [
            .. from type in module.GetTypes()
               from method in type.Methods
               where method.HasBody
               from call in method.Body.Instructions
               where call is { Operand: MethodReference called, Next.OpCode.Code: Code.Pop or Code.Starg_S }
                   && ReturnsTask(called)
               select (type.FullName.Split('/')[0].Split('.')[^1], $"{type.Name}.{method.Name}"),
        ];
    }

    static bool ReturnsTask(MethodReference method)
    {
        // Other generic methods, such as those of collections and awaiters, start nothing.
        var result = method is { Name: "Invoke", DeclaringType: GenericInstanceType function }
            && method.ReturnType is GenericParameter { Type: GenericParameterType.Type } parameter
            ? function.GenericArguments[parameter.Position] : method.ReturnType;
        return result.Name.Split('`')[0] is nameof(Task) or nameof(ValueTask) or "ConfiguredTaskAwaitable";
    }
}
