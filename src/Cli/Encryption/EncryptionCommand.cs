using System.Text.Json.Serialization;
using QuilActors.Host.Encryption;
using QuilActors.Host.Setup;

namespace QuilActors.Cli.Encryption;

/// <summary><c>quil encryption</c>: converts the data of stopped nodes, and locks their key files.</summary>
static class EncryptionCommand
{
    const int ReportedRows = 50_000;

    public static Command Build(CliContext context)
    {
        var next = new PassphraseOptions("new passphrase");
        return Verb.Group("encryption", "Encrypt a home's data at rest, and lock its key files",
            Status(context),
            Convert(context, "enable", "Encrypt the data of stopped nodes; resumes if interrupted", isOn: true),
            Convert(context, "disable", "Decrypt the journals and indexes of stopped nodes", isOn: false),
            Relock(context, "lock", "Lock the keys of stopped nodes, wallets and the device with a passphrase",
                parsed => KeyLock.Current = context.Options.Passphrase.LockOf(context, parsed, isNew: true)),
            Relock(context, "unlock", "Remove the passphrase from the key files", static _ => null),
            Relock(context, "change-passphrase", "Lock the key files with another passphrase",
                parsed => next.LockOf(context, parsed, isNew: true), next.All));
    }

    static Command Status(CliContext context)
    {
        var nodes = new LocalNodes(context);
        return Verb.Plain("status", "Show whose data is encrypted, and whose keys are locked",
            (parsed, _) =>
            {
                var user = nodes.UserKeysOf(parsed);
                return PrintAsync(context, parsed, nodes.Find(parsed, mayBeEmpty: !user.IsEmpty), user);
            }, nodes.Options);
    }

    static Command Convert(CliContext context, string name, string description, bool isOn)
    {
        var nodes = new LocalNodes(context);
        return Verb.Plain(name, description, async (parsed, cancel) =>
        {
            var stopped = await nodes.FindStoppedAsync(
                parsed, "stop it first; with --node, one node is converted while the others serve", cancel);
            foreach (var node in stopped.Where(static node => node.Settings.IsMember))
            {
                context.Say(parsed, $"converting {node.Name} ...");
                var reported = 0L;
                await NodeConversion.RunAsync(node.Settings, isOn, rows =>
                {
                    if (rows >= reported + ReportedRows)
                        context.Say(parsed, $"{node.Name}: {reported = rows} rows so far");
                }, cancel);
            }
            return await PrintAsync(context, parsed, stopped, UserKeys.None);
        }, nodes.Options);
    }

    static Command Relock(
        CliContext context, string name, string description, Func<ParseResult, KeyLock?> next, params Option[] options)
    {
        var nodes = new LocalNodes(context);
        var only = new Option<string?>("--only")
        { Description = "one of the user's keys, such as wallets/main or private; nodes may run", HelpName = "name" };
        return Verb.Plain(name, description, async (parsed, cancel) =>
        {
            if (parsed.GetValue(context.Options.Node) is not null)
                throw new CliException(ExitCode.Usage, "Usage", "the nodes of a home share keys", "leave --node out");
            var (user, chosen) = (nodes.UserKeysOf(parsed), parsed.GetValue(only));
            user = chosen is null ? user : user.Only(chosen);
            var stopped = chosen is not null ? [] : await nodes.FindStoppedAsync(
                parsed, "stop the nodes of this home first", cancel, mayBeEmpty: !user.IsEmpty);
            var keyLock = next(parsed);
            var count = user.Relock(stopped.SelectMany(static node => HomeLock.FilesOf(node.Settings)), keyLock);
            var names = stopped.Select(static node => node.Name).Concat(user.Locks.Select(static one => one.Name));
            var files = $"{Units.Count(count, "key file")} of {string.Join(", ", names)}";
            context.Say(parsed, keyLock is null ? $"unlocked {files}"
                : $"locked {files}; they now need the passphrase, and nobody can reset it");
            return ExitCode.Ok;
        }, [.. nodes.Options, only, .. options]);
    }

    static async Task<int> PrintAsync(CliContext context, ParseResult parsed, List<LocalNode> nodes, UserKeys user)
    {
        var views = new List<EncryptionView>();
        foreach (var node in nodes)
            views.Add(await EncryptionView.OfAsync(node));
        foreach (var (name, isLocked) in user.Locks)
            views.Add(new(name, "-", isLocked ? "locked" : "unlocked"));
        context.Printer(parsed).List(views, EncryptionJson.Default.EncryptionView,
            new("NODE", static one => one.Node), new("DATA", static one => one.Data),
            new("KEYS", static one => one.Keys));
        return ExitCode.Ok;
    }
}

/// <summary>A row of <c>quil encryption status</c>.</summary>
sealed record EncryptionView(string Node, string Data, string Keys)
{
    public static async Task<EncryptionView> OfAsync(LocalNode node)
    {
        var locked = HomeLock.FilesOf(node.Settings).ConvertAll(KeyLock.IsLocked);
        return new(node.Name, await NodeConversion.DescribeAsync(node.Settings),
            !locked.Contains(true) ? "unlocked" : locked.Contains(false) ? "partly locked" : "locked");
    }
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(EncryptionView))]
sealed partial class EncryptionJson : JsonSerializerContext;
