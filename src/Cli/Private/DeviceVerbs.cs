using System.Text.Json.Nodes;
using QuilActors.Cli.Accounts;
using QuilActors.Client.Private;
using QuilActors.Protocols.Spaces;

namespace QuilActors.Cli.Private;

/// <summary>The verbs of <c>quil private</c> that set up, add and remove a user's devices.</summary>
sealed class DeviceVerbs(CliContext context, PrivateVerbs verbs)
{
    const int LinkCharsMax = 8_192;

    const string WordsAdvice = "Write these words down and keep them offline. They restore your spaces, and open them "
        + "to anybody else. They are never shown again.";

    readonly Argument<string> _relay = new("url") { Description = "the relay, such as https://s3.example.org/notes" };
    readonly Argument<string?> _link = new("link")
    { Description = "omit it to type it, or to read it from standard input", Arity = ArgumentArity.ZeroOrOne };
    readonly Option<string?> _device = new("--device")
    { Description = "a name for this device (default: the machine's)", HelpName = "name" };
    readonly Option<bool> _lock = new("--lock")
    { Description = "ask for a passphrase that locks the new device's folder" };

    public Command[] Build() =>
    [
        Init(), Join(), Recover(),
        Verb.Group("device", "Your devices and recovery words", Add(), Link(), List(), Remove()),
    ];

    Command Init()
    {
        var move = new Option<bool>("--move") { Description = "only store a new address of this device's relay" };
        return verbs.Create("init", "Set up this device for a new user, and print 24 recovery words", async call =>
        {
            var (relay, exists) = (RelayOf(call), DeviceSetup.IsSetUp(call.Folder));
            if (call.Parsed.GetValue(move))
            {
                await using var moved = await PrivateClient.OpenAsync(
                    call.Folder, exists ? relay : null, call.Options, call.Cancel);
                verbs.Done(call, $"this device uses {moved.Relay}", new() { ["relay"] = moved.Relay.AbsoluteUri });
                return;
            }
            await using var me = await (exists ? call.OpenAsync() : SetUpAsync(call, relay));
            // An earlier run may have ended before it had the words.
            if (me.Relay != RelayAddress.Normalize(relay) || await NewWordsAsync(call, me) is not { } key)
            {
                throw new CliException(ExitCode.Conflict, "Conflict", $"{call.Folder} already uses {me.Relay}",
                    "--home chooses another folder; to replace lost words, run `quil private device rm words`");
            }
            PhraseOutput.Print(context, call.Parsed, key, WordsAdvice);
        }, _relay, _device, _lock, move);
    }

    Command Join()
    {
        var name = new Option<string?>("--name") { Description = "your own name for the space", HelpName = "name" };
        return verbs.Create("join", "Join a space by a link; a new device is set up first", async call =>
        {
            var link = await LinkOfAsync(call);
            var (_, relay) = PrivateClient.InvitationIn(link);
            await using var me = await (DeviceSetup.IsSetUp(call.Folder) ? call.OpenAsync() : SetUpAsync(call, relay));
            var space = await me.JoinAsync(link, call.Parsed.GetValue(name), call.Cancel);
            var kind = SpaceVerbs.KindOf(space.Space);
            context.Say(call.Parsed, Plain.Line($"you have joined the {kind} '{space.Name}'"));
            var key = await NewWordsAsync(call, me);
            if (!call.Print.IsTable)
            {
                var phrase = key is null ? null : string.Join(' ', RecoveryPhrase.Encode(key));
                call.Print.Document(new JsonObject { ["name"] = space.Name, ["kind"] = kind, ["phrase"] = phrase });
            }
            else if (key is not null)
                PhraseOutput.Print(context, call.Parsed, key, WordsAdvice);
        }, _link, name, _device, _lock);
    }

    Command Recover()
    {
        var file = PhraseInput.FileOption();
        var verb = verbs.Create("recover", "Set up this device with your 24 words", async call =>
        {
            PhraseInput.RequireNoArguments(call.Parsed, "give only the relay's URL");
            var relay = RelayAddress.Normalize(RelayOf(call));
            var key = await PhraseInput.ReadKeyAsync(context, call.Parsed.GetValue(file), call.Cancel);
            await using var me = await PrivateClient.RecoverAsync(
                call.Folder, relay, key, NewOptions(call), call.Cancel);
            await ReportSpacesAsync(call, me);
            context.Say(call.Parsed, "remove lost devices with `quil private device rm NAME`");
        }, _relay, file, _device, _lock);
        verb.TreatUnmatchedTokensAsErrors = false;
        return verb;
    }

    Command Add()
    {
        var (name, page) = (new Argument<string>("name") { Description = "the new device" }, PrivateVerbs.PageOption());
        return verbs.OnDevice("add", "Print a link that gives another device all your spaces", async (call, me) =>
        {
            var url = PrivateVerbs.UrlOf(call.Parsed.GetValue(page));
            verbs.PrintLink(call, await me.AddDeviceAsync(call.Parsed.GetValue(name)!, url, call.Cancel),
                "within seven days, give it to `quil private device join` on that device, and to nobody else");
        }, name, page);
    }

    Command Link() => verbs.Create("join", "Set up this device with a link that you have made yourself", async call =>
    {
        var link = await LinkOfAsync(call);
        await using var me = await PrivateClient.LinkAsync(call.Folder, link, NewOptions(call), call.Cancel);
        await ReportSpacesAsync(call, me);
    }, _link, _lock);

    Command List() => verbs.OnDevice("ls", "List your devices", async (call, me) =>
    {
        var devices = await me.ListDevicesAsync(call.Cancel);
        call.Print.List(devices, PrivateJson.Default.PrivateMember,
            new("NAME", device => SpaceNames.Show(device.Name)),
            new("STATE", device => device.IsSelf ? "this device" : SpaceVerbs.StandingOf(device)),
            new("FINGERPRINT", device => device.Fingerprint));
        if (!HasWords(devices))
            context.Complain("warning: you have no recovery words; `quil private device rm words` prints new ones");
    });

    Command Remove()
    {
        var name = new Argument<string>("name") { Description = "a device, or 'words' to replace the recovery words" };
        return verbs.OnDevice("rm", "Remove a device, and replace your keys in all spaces", async (call, me) =>
        {
            var device = call.Parsed.GetValue(name)!;
            if (device == PersonalSpace.Words)
            {
                PhraseOutput.Print(context, call.Parsed, await me.ReplaceRecoveryKeyAsync(call.Cancel), WordsAdvice);
                return;
            }
            await me.RemoveDeviceAsync(device, call.Cancel);
            verbs.Done(call, $"removed {device}; if it was in a forgetful chat, an admin must also remove it there",
                new() { ["removed"] = device });
        }, name);
    }

    static bool HasWords(IReadOnlyList<PrivateMember> devices)
        => devices.Any(static one => one.Standing == MemberStanding.Recovery);

    /// <summary>Null if the user already has words.</summary>
    static async Task<byte[]?> NewWordsAsync(PrivateCall call, PrivateClient me)
        => HasWords(await me.ListDevicesAsync(call.Cancel)) ? null : await me.ReplaceRecoveryKeyAsync(call.Cancel);

    Uri RelayOf(PrivateCall call) => PrivateVerbs.UrlOf(call.Parsed.GetValue(_relay))!;

    async Task<string> LinkOfAsync(PrivateCall call) => call.Parsed.GetValue(_link) is { } link and not "-" ? link
        : await HiddenInput.ReadSecretAsync(context, "link", LinkCharsMax, call.Cancel) is [_, ..] read ? read
        : throw new PrivateException(
            PrivateError.BadInput, "no link was given", "paste the link, or pipe it to this command");

    Task<PrivateClient> SetUpAsync(PrivateCall call, Uri relay)
        => PrivateClient.OpenAsync(call.Folder, relay, NewOptions(call), call.Cancel);

    PrivateOptions NewOptions(PrivateCall call)
    {
        var source = context.Options.Passphrase;
        var isLocked = call.Parsed.GetValue(_lock) || source.IsGiven(context, call.Parsed);
        return call.Options with
        {
            DeviceName = call.Parsed.GetValue(_device) ?? call.Options.DeviceName,
            Passphrase = call.Options.Passphrase
                ?? (isLocked ? source.Ask(context, call.Parsed, isNew: true)?.Preferred : null),
        };
    }

    async Task ReportSpacesAsync(PrivateCall call, PrivateClient me)
    {
        var names = await me.ListAsync(call.Cancel);
        verbs.Done(call, $"this device has {Units.Count(names.Count, "space")}; `quil private ls` downloads them",
            new() { ["spaces"] = new JsonArray([.. names.Select(static one => JsonValue.Create(one))]) });
    }
}
