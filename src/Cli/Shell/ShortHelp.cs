using System.CommandLine.Help;
using System.CommandLine.Invocation;

namespace QuilActors.Cli.Shell;

/// <summary>Root help that fits on one screen: advanced commands are listed by name only.</summary>
sealed class ShortHelp(params (string Purpose, Command[] Verbs)[] rows) : SynchronousCommandLineAction
{
    public override bool ClearsParseErrors => true;

    /// <summary>Installs this help action and adds its commands to the root.</summary>
    public void AddTo(RootCommand root)
    {
        root.Options.OfType<HelpOption>().Single().Action = this;
        foreach (var verb in rows.SelectMany(static row => row.Verbs))
            root.Add(verb);
    }

    public override int Invoke(ParseResult parseResult)
    {
        if (parseResult.CommandResult.Command is not RootCommand)
            return new HelpAction().Invoke(parseResult);
        // Hide them only while printing help, because hidden commands are neither completed nor suggested.
        foreach (var verb in rows.SelectMany(static row => row.Verbs))
            verb.Hidden = true;
        new HelpAction().Invoke(parseResult);
        var output = parseResult.InvocationConfiguration.Output;
        output.WriteLine("More commands, each with a --help of its own:");
        foreach (var (purpose, verbs) in rows)
            output.WriteLine($"  {purpose,-13}{string.Join(' ', verbs.Select(static verb => verb.Name))}");
        return ExitCode.Ok;
    }
}
