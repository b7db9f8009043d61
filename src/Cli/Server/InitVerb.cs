using System.Text.Json.Nodes;
using QuilActors.Cli.Accounts;
using QuilActors.Cli.Doctor;
using QuilActors.Host.Setup;

namespace QuilActors.Cli.Server;

/// <summary><c>quil server init</c>: sets up the first server, with a new network or with the one in its home. Each
/// step looks at what exists, so the command can be repeated.</summary>
sealed class InitVerb(CliContext context)
{
    const string Home = ServerHome.Folder;

    /// <summary>Exists until the first token is printed. A later run must not replace one that was revoked.</summary>
    const string LoginPendingFile = $"{Home}/login.pending";

    readonly ServerSetup _setup = new(context);
    readonly SettingsOptions _settings = new();
    readonly GenesisOptions _genesis = new();

    readonly Option<string> _phrase = new("--phrase-file")
    { Description = "the owner's words, from `quil account phrase --new` (default: new ones)", HelpName = "file" };

    readonly Option<bool> _skipsDns = new("--skip-dns-check")
    { Description = "accept that the domain leads elsewhere, such as to a load balancer" };

    static string GenesisFile => HomeKeys.Widest(Home).GenesisFile;

    public Command Build() => Verb.Plain("init", "Make this machine the first server, with HTTPS and an owner",
        RunAsync, [.. _settings.All, .. _genesis.All, _phrase, _skipsDns, .. _setup.Options]);

    static NodeLayout FindNode(bool isServer) => ServerHome.NodesIn(Home) switch
    {
        [] when !isServer => ServerHome.First,
        [var node] when isServer || node == ServerHome.First || ServerHome.IncludeIn(node.Folder) != "" => node,
        [] => throw new CliException(ExitCode.Conflict, "NoKey", $"{Home} has lost its node's key",
            "move its contents away, and then join this server again or restore a backup"),
        var nodes => throw new CliException(ExitCode.Conflict, "HomeInUse",
            $"{Home} has {string.Join(", ", nodes.Select(static one => one.Name))}, but a first server has only n1",
            "repeat an interrupted `quil server join`; for a new network, move the folder's contents away"),
    };

    async Task<int> RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        _setup.RequireMachine(parsed);
        var stored = ServerSettings.Read(Home);
        var existing = File.Exists(GenesisFile) ? GenesisSetup.Read(GenesisFile) : null;
        var settings = await _settings.ReadAsync(
            parsed, stored ?? ServerSettings.Read(Home, ServerSettings.RestoredName),
            isNewNetwork: existing is null, cancel);
        var phrase = await ReadPhraseAsync(parsed, cancel);
        var node = FindNode(isServer: stored is not null);
        var plan = _genesis.Read(parsed, existing?.Profile, DelaySpeed.MeasureCarefully);
        await PrepareAsync(parsed, node, plan, settings, stored, cancel);
        if (!File.Exists(node.ConfigFile))
            DevnetSetup.Prepare(ServerHome.LayoutOf(Home, node.Name), profile: plan.Profile);
        if (stored is null)
            SettingsFile.Write(LoginPendingFile, []);

        using var admin = await _setup.StartAsync(parsed, node.Name, settings, cancel);
        var start = new FirstStart(context, parsed, admin);
        await start.AwaitReadyAsync(cancel);
        await SettingsVerbs.ShareAsync(context, parsed, admin, settings.Unsent is not null, cancel);
        settings = ServerSettings.Read(Home)!;
        await start.NameOwnerAsync(phrase, asks: !parsed.GetValue(_setup.Yes), cancel);
        await start.AwaitCertificateAsync(settings.Domain, cancel);
        Print(parsed, node, settings, File.Exists(LoginPendingFile) ? await start.CreateTokenAsync(cancel) : null);
        if (plan.Profile is { Secure: true })
            context.Say(parsed, "Add all other servers with `quil server invite` before you run `quil market open`.");
        File.Delete(LoginPendingFile);
        return ExitCode.Ok;
    }

    /// <summary>A document is printed only at the end, so a failure would lose new words.</summary>
    async Task<byte[]?> ReadPhraseAsync(ParseResult parsed, CancellationToken cancel)
    {
        if (parsed.GetValue(_phrase) is { } file)
            return await PhraseInput.ReadKeyAsync(context, file, cancel);
        var hasOwner = File.Exists(Path.Combine(HomeKeys.Widest(Home).KeysFolder, NodeCredentials.EpochFile));
        return hasOwner || context.Printer(parsed).IsTable ? null : throw new CliException(ExitCode.Usage, "Usage",
            "with this output format, the owner's words must come from --phrase-file", NewPhrase.Recipe);
    }

    /// <summary>A check that has passed before only warns, so that it cannot keep a server from starting.</summary>
    async Task PrepareAsync(
        ParseResult parsed, NodeLayout node, GenesisPlan plan, ServerSettings settings, ServerSettings? stored,
        CancellationToken cancel)
    {
        var (findings, addresses) = (new List<Finding>(plan.Findings), _setup.AddressesOf(parsed));
        List<string> steps =
        [
            !File.Exists(GenesisFile) ? $"create a network with its keys and data in {Home}"
            : ServerHome.IsConfigured(Home, node.Name, settings, addresses) ? $"keep the network in {Home}"
            : $"keep the network in {Home}, and restart {node.Name} with the new settings",
            .. plan.Steps,
        ];
        steps.AddRange(StepsFor(settings, stored));
        findings.AddRange(Preflight.Overrides(settings, ServerSetup.Load(settings)));
        if (stored is null && settings.Revision == ServerSettings.New && File.Exists(GenesisFile))
        {
            findings.Add(Finding.Warning("settings", "this home has none, as after a restore that lacked them",
                "check `quil server settings` afterwards, and repeat missing ones such as quil.apps.outbound"));
        }
        var isKnownDomain = settings.Domain == stored?.Domain;
        var dns = parsed.GetValue(_skipsDns) ? []
            : await MachineProbe.DnsAsync(settings.Domain, addresses, isShared: isKnownDomain, cancel);
        findings.AddRange(isKnownDomain ? dns.Select(Preflight.AtMostWarning) : dns);
        var isKnownCa = (settings.AcmeDirectory, settings.AcmeRoots) == (stored?.AcmeDirectory, stored?.AcmeRoots);
        var ca = await CaProbe.RunAsync(settings, context.TimeoutOf(parsed), cancel);
        findings.AddRange(isKnownCa ? ca.Findings.Select(Preflight.AtMostWarning) : ca.Findings);
        if (!isKnownCa)
        {
            steps.Add($"accept the terms of {settings.AcmeDirectory.Host} for {settings.Email}: "
                + (ca.Terms ?? "it publishes none"));
        }
        steps.Add($"order certificates for {settings.Domain} and for each app; a public CA publishes those names");
        await _setup.PrepareAsync(parsed, settings, [.. findings], [.. steps], cancel);
    }

    static IEnumerable<string> StepsFor(ServerSettings settings, ServerSettings? stored)
    {
        var added = ServerHome.ValuesOf(settings).Except(stored is null ? [] : ServerHome.ValuesOf(stored));
        foreach (var (path, text) in added)
            yield return $"set {path}={text}{(SharedPaths.Settable.Contains(path) ? "" : " on this server only")}";
        if (stored is not null && settings.Unsent is { } paths)
            yield return $"share {string.Join(", ", paths)}; servers with other values restart one at a time";
    }

    void Print(ParseResult parsed, NodeLayout node, ServerSettings settings, string? token)
    {
        var port = ServerSetup.Load(settings).Admin.TlsListen?.Port;
        var login = port is null ? null : $"quil login https://{settings.Domain}:{port}";
        if (context.Printer(parsed) is { IsTable: false } printer)
        {
            printer.Document(new JsonObject
            {
                ["server"] = node.Name,
                ["domain"] = settings.Domain,
                ["login"] = login,
                ["token"] = token,
            });
            return;
        }
        context.Print($"{node.Name} is ready, and serves each app at https://NAME.{settings.Domain}");
        if (login is null)
            return;
        context.Print($"To deploy from your own computer, run there:\n\n    {login}\n");
        context.Print(token is null ? "For another token, run here: quil admin-token create NAME --scope all"
            : $"It asks for this token, which is valid for {FirstStart.TokenDays} days:\n\n    {token}\n");
    }
}
