using System.Text.Json;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>Keeps a deploy from a computer from emptying the references of a stack that have a value now.</summary>
/// <param name="load">Reads the project again, with one more variable in the shell.</param>
sealed class LostValues(DeployPlan plan, Func<string, string, DeployPlan?> load)
{
    /// <summary>Valid as a port, a size and a name.</summary>
    const string Probe = "7351";

    /// <summary>The references without a value on this computer, if the live version has them too.</summary>
    public static List<string> Candidates(DeployPlan plan, ComposeChoices live) =>
    [
        .. plan.Compose!.Unset.Intersect(live.ShellVariables.Concat(live.Referenced ?? []))
            .Except([GeneratedVariables.Commit, GeneratedVariables.Branch]),
    ];

    /// <exception cref="CliException">The live version may have taken one of them from the list, a shell or a file.
    /// </exception>
    public void RequireNone(ComposeChoices live, IReadOnlyList<VariableView> stored)
    {
        var lost = Candidates(plan, live).FindAll(name => stored.FirstOrDefault(one => one.Name == name) is { } one
            ? Matters(name, isOverridden: one is { ForApp: true, Kind: not VariableSurvey.Generated })
            : live.ShellVariables.Concat(live.Valued ?? []).Contains(name) && Matters(name, isOverridden: false));
        if (lost is [])
            return;
        var remote = lost.Exists(name => stored.Any(one => one.Name == name))
            ? "deploy with --remote to use the stored values, " : "";
        throw new CliException(ExitCode.Usage, "Settings",
            $"{plan.Project.Draft.Name} would lose its values of {string.Join(", ", lost)}, which are set neither in "
                + ".env nor in your shell",
            $"{remote}set them here, or add {BuildFlags.Force} to do without them");
    }

    /// <param name="isOverridden">Whether the node gives it to the services that have a variable of that name.</param>
    bool Matters(string name, bool isOverridden)
    {
        return load(name, Probe) is not { } other || Describe(other) != Describe(plan);

        string Describe(DeployPlan one)
        {
            var (draft, stack) = (one.Project.Draft, one.Project.Draft.Process.Stack!);
            stack = stack with { Choices = null, References = null, Services = [.. stack.Services.Select(Delivered)] };
            var arguments = one.Compose!.Services.Select(static service => service.Image).OfType<ImageSource.Build>()
                .SelectMany(static build => build.Args);
            return string.Concat(arguments) + JsonSerializer.Serialize(
                draft with { Process = draft.Process with { Stack = stack } }, AppProcessRoutes.Check.Request);
        }

        StackService Delivered(StackService service)
        {
            var variables = new SortedDictionary<string, string>(
                service.Environment.ToDictionary(), StringComparer.Ordinal);
            if (isOverridden && (variables.ContainsKey(name) || service.Name == plan.Compose!.Web?.Service))
                variables[name] = Probe;
            return service with { Environment = variables };
        }
    }
}
