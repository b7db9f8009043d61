using QuilActors.Host;
using QuilActors.Host.Settings;

namespace QuilActors.Cli.Journal;

/// <summary>Finds the journal for a command: the file given by <c>--file</c>, otherwise the running node's, otherwise
/// the one in the node's settings.</summary>
/// <param name="context">The command's context.</param>
/// <param name="allowWrite">Permits a verb to change the journal of a stopped node, and to make one that is missing;
/// null for a verb that only reads.</param>
sealed class JournalSource(CliContext context, Option<bool>? allowWrite = null)
{
    public Option<string?> File { get; } = new("--file")
    { Description = "use this journal.db of a stopped node", HelpName = "path" };

    /// <exception cref="CliException">No node answers, and its journal is not there.</exception>
    public async Task<IJournalAccess> OpenAsync(ParseResult parsed, CancellationToken cancel)
    {
        if (parsed.GetValue(File) is { } file)
        {
            const string Hint = $"name the {Host.Node.JournalFile} in the data folder of a node, or leave --file out";
            file = allowWrite is null ? NamedFile.Require(file, Hint) : NamedFile.RequireFolder(file, Hint);
            RequireWrite(parsed);
            return await StoppedJournal.OpenFileAsync(file);
        }
        var admin = context.Admin(parsed);
        try
        {
            await admin.CallAsync(SessionRoutes.Get, cancel);
            return new RemoteJournal(admin);
        }
        catch (CliException e) when (e.ExitCode == ExitCode.Unavailable && StoppedNode(parsed) is { } settings)
        {
            admin.Dispose();
            RequireWrite(parsed);
            var place = StoppedJournal.FileOf(settings) ?? $"its database on {settings.Journal.Postgres.Host}";
            context.Say(parsed, $"the node is not running: {(allowWrite is null ? "reading" : "writing")} {place}");
            return await StoppedJournal.OpenAsync(settings, toWrite: allowWrite is not null);
        }
        catch
        {
            admin.Dispose();
            throw;
        }
    }

    void RequireWrite(ParseResult parsed)
    {
        if (allowWrite is not null && !parsed.GetValue(allowWrite))
            throw new CliException(ExitCode.Denied, "Denied", "import changes the journal of this node",
                "add --allow-write");
    }

    /// <summary>The settings of the chosen node; null where it has none, or no journal that could be read.</summary>
    NodeSettings? StoppedNode(ParseResult parsed)
    {
        if (context.IsRemote(parsed) || context.SettingsFile(parsed) is not { } file)
            return null;
        var settings = SettingsLoader.Read(SettingsLoader.LoadTree([file], [], context.Environment));
        return allowWrite is not null || StoppedJournal.FileOf(settings) is not { } journal
            || System.IO.File.Exists(journal) ? settings : null;
    }
}
