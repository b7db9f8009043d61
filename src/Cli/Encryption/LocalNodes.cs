using QuilActors.Cli.Node;
using QuilActors.Cli.Up;
using QuilActors.Host.Settings;

namespace QuilActors.Cli.Encryption;

/// <param name="Name">Its folder in the home, such as <c>n2</c> or <c>n1/m1</c>.</param>
sealed record LocalNode(string Name, NodeSettings Settings);

/// <summary>Finds the members, machines and holders whose files a command line names.</summary>
sealed class LocalNodes(CliContext context)
{
    static readonly EnumerationOptions TwoLevels = new() { RecurseSubdirectories = true, MaxRecursionDepth = 2 };

    readonly ConfigOptions _config = new();

    public Symbol[] Options => _config.All;

    /// <summary>The user's own keys, unless the command line names a node.</summary>
    public UserKeys UserKeysOf(ParseResult parsed)
        => _config.HasFiles(parsed) || parsed.GetValue(context.Options.Node) is not null ? UserKeys.None
            : UserKeys.In(context.ContextsHomeOf(parsed));

    public List<LocalNode> Find(ParseResult parsed, bool mayBeEmpty = false)
    {
        if (_config.HasFiles(parsed) && SettingsLoader.Read(_config.LoadTree(context, parsed)) is var settings)
            return [new(settings.Node.Name, settings)];
        var (home, chosen) = (context.HomeOf(parsed), parsed.GetValue(context.Options.Node));
        List<LocalNode> found =
        [
            .. from file in Directory.Exists(home) ? Directory.GetFiles(home, "node.conf", TwoLevels) : []
               let name = Path.GetRelativePath(home, Path.GetDirectoryName(file)!).Replace('\\', '/')
               // A name such as n2.old is that of a folder that was moved away.
               where name == "." || !name.Contains('.', StringComparison.Ordinal)
               where chosen is null || chosen == name || chosen == name.Split('/')[0]
               orderby name
               select new LocalNode(name,
                   SettingsLoader.Read(SettingsLoader.LoadTree([file], _config.Sets(parsed), context.Environment))),
        ];
        return found.Count > 0 || mayBeEmpty ? found : throw new CliException(ExitCode.NotFound, "NoNetwork",
            $"{home} has no settings for {chosen ?? "any node"}", "name the home with --home, or a node with --config");
    }

    public async Task<List<LocalNode>> FindStoppedAsync(
        ParseResult parsed, string remedy, CancellationToken cancel, bool mayBeEmpty = false)
    {
        var nodes = Find(parsed, mayBeEmpty);
        foreach (var node in nodes.Where(static node => File.Exists(node.Settings.Admin.Socket)))
        {
            using var admin = new ControlClient(node.Settings.Admin.Socket);
            if (await admin.IsServedAsync(cancel))
                throw new CliException(ExitCode.Conflict, "Running", $"{node.Name} is running", remedy);
        }
        return nodes;
    }
}
