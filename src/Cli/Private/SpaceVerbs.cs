using System.Text;
using QuilActors.Client.Private;
using QuilActors.Protocols.Spaces;

namespace QuilActors.Cli.Private;

/// <summary>The verbs of <c>quil private</c> that chats and graphs share.</summary>
sealed class SpaceVerbs(CliContext context, PrivateVerbs verbs)
{
    public static string? KindOf(Space space) => space.Settings?.Use.ToString().ToLowerInvariant();

    public static string StandingOf(PrivateMember member) => member.Standing.ToString().ToLowerInvariant();

    public Command[] Build() => [List(), Create(), Invite(), Who(), Remove(), Heal(), Export(), Leave(), Delete()];

    Command List() => verbs.OnDevice("ls", "Synchronize and list your spaces", async (call, me) =>
    {
        var rows = new List<SpaceRow>();
        var (spaces, outage) = await me.SpacesOrOutageAsync(call.Cancel);
        foreach (var space in spaces)
            rows.Add(await RowOfAsync(me, space, outage is not null, call.Cancel));
        call.Print.List(rows, PrivateJson.Default.SpaceRow,
            new("NAME", row => SpaceNames.Show(row.Name)),
            new("KIND", row => (row.IsForgetful ? "forgetful " : "") + row.Kind),
            new("KEEP", row => row.KeepSeconds is { } keep ? DurationOption.Spell(TimeSpan.FromSeconds(keep)) : ""),
            new("MEMBERS", row => $"{row.Members}", Right: true),
            new("ON RELAY", row => Size(row.Bytes), Right: true),
            new("LIMIT", row => Size(row.BytesMax), Right: true),
            new("ON DEVICE", row => Size(row.LocalBytes), Right: true),
            new("ID", row => row.Id, WideOnly: true),
            new("PROBLEM", row => row.Problem ?? ""));
        if (outage is not null)
            throw outage;

        static string Size(long? bytes) => bytes is { } known ? Units.Bytes(known) : "";
    });

    static async Task<SpaceRow> RowOfAsync(PrivateClient me, Space space, bool isOffline, CancellationToken cancel)
    {
        var (info, failure) = (default(SpaceInfo), default(PrivateException));
        try
        {
            if (isOffline)
            {
                failure = new(PrivateError.Unavailable, "not synchronized");
                if (space.Folder.Exists)
                    await space.LoadAsync(cancel);
            }
            else
                info = await (await me.OpenAsync(space, cancel)).WhoAsync(cancel);
        }
        catch (PrivateException e)
        {
            failure = e;
        }
        return new(space.Label, space.Id.ToString(), KindOf(space), space.Settings?.IsForgetful ?? false,
            space.Settings is { Keep.Ticks: > 0 } settings ? (long)settings.Keep.TotalSeconds : null,
            info?.Members.Count, info?.Bytes, info?.BytesMax, info?.LocalBytes, failure?.Error.ToString(),
            failure?.Message);
    }

    Command Create()
    {
        var name = new Argument<string>("name") { Description = "the new space" };
        var chat = new Option<bool>("--chat") { Description = "it holds messages" };
        var graph = new Option<bool>("--graph") { Description = "it holds a graph" };
        var from = new Option<string?>("--from")
        { Description = "copy the settings and contents of another space, such as a forked one", HelpName = "name" };
        var keep = DurationOption.Create(
            "--keep", "delete a chat's messages at this age", DurationOption.Second, SpaceLimits.KeepMax);
        var forgetful = new Option<bool>("--forgetful")
        { Description = "a chat with forward secrecy, which newcomers, other devices and the words cannot read back" };
        var member = new Option<string?>("--as")
        { Description = "your name among the members (default: your login name)", HelpName = "name" };
        return verbs.Create("create", "Create a chat or a graph", async call =>
        {
            var (parsed, source) = (call.Parsed, call.Parsed.GetValue(from));
            var options = new ChatOptions { Keep = parsed.GetValue(keep), IsForgetful = parsed.GetValue(forgetful) };
            if (((bool[])[parsed.GetValue(chat), parsed.GetValue(graph), source is not null]).Count(one => one) != 1)
                throw new CliException(ExitCode.Usage, "Usage", "give exactly one of --chat, --graph and --from");
            if (!parsed.GetValue(chat) && options != new ChatOptions())
                throw new CliException(ExitCode.Usage, "Usage", "--keep and --forgetful need --chat");
            var user = call.Options with { UserName = parsed.GetValue(member) ?? Environment.UserName };
            await using var me = await (call with { Options = user }).OpenAsync();
            var space = source is not null ? await CopyAsync(me, source, parsed.GetValue(name)!, call.Cancel)
                : await me.CreateAsync(parsed.GetValue(name)!, parsed.GetValue(chat) ? SpaceUse.Chat : SpaceUse.Graph,
                    options, call.Cancel);
            verbs.Done(call, $"created the {KindOf(space.Space)} '{space.Name}', in which you are "
                + user.UserName.Trim(),
                new() { ["name"] = space.Name, ["kind"] = KindOf(space.Space) });
        }, name, chat, graph, from, keep, forgetful, member);
    }

    async Task<PrivateSpace> CopyAsync(PrivateClient me, string from, string name, CancellationToken cancel)
    {
        var source = await me.GetAsync(from, cancel);
        try
        {
            await source.Space.SyncAsync(cancel);
        }
        catch (PrivateException e) when (e.Error is not (PrivateError.Unavailable or PrivateError.Limited))
        {
            context.Complain($"quil: {Plain.Line(e.Message)}; copying what this device has read");
        }
        return await me.CopyAsync(source, name, cancel);
    }

    Command Invite()
    {
        var guest = new Argument<string>("guest") { Description = "the guest's name among the members" };
        var admin = new Option<bool>("--admin") { Description = "let the guest invite and remove members" };
        var page = PrivateVerbs.PageOption();
        return verbs.OnSpace<PrivateSpace>("invite", "Print a link for one guest", async (call, space) =>
        {
            var link = await space.InviteAsync(call.Parsed.GetValue(guest)!, call.Parsed.GetValue(admin),
                PrivateVerbs.UrlOf(call.Parsed.GetValue(page)), call.Cancel);
            verbs.PrintLink(call, link, "whoever first gives this link to `quil private join` within seven days joins");
        }, guest, admin, page);
    }

    Command Who() => verbs.OnSpace<PrivateSpace>(
        "who", "Show the members, and the end of the log", async (call, space) =>
        {
            var info = await space.WhoAsync(call.Cancel);
            if (!call.Print.IsTable)
            {
                call.Print.One(info, PrivateJson.Default.SpaceInfo);
                return;
            }
            call.Print.Table(info.Members, new("NAME", member => SpaceNames.Show(member.Name)),
                new("STATE", member => member.IsSelf ? "you" : StandingOf(member)),
                new("ROLE", member => member.IsAdmin ? "admin" : "member"),
                new("FINGERPRINT", member => member.Fingerprint));
            context.Print($"\nposition {info.Position}, hash {info.Hash}");
        });

    Command Remove()
    {
        var member = new Argument<string>("member") { Description = "the name or fingerprint of a member or guest" };
        return verbs.OnSpace<PrivateSpace>("remove", "Remove a member, who reads nothing later", async (call, space) =>
        {
            var name = call.Parsed.GetValue(member)!;
            await space.RemoveAsync(name, call.Cancel);
            verbs.Done(
                call, $"removed {name} from '{space.Name}'", new() { ["name"] = space.Name, ["removed"] = name });
        }, member);
    }

    Command Heal() => verbs.OnSpace<PrivateSpace>("heal", "Replace your keys in a space", async (call, space) =>
    {
        await space.HealAsync(call.Cancel);
        verbs.Done(call, $"you have new keys in '{space.Name}'", new() { ["name"] = space.Name });
    });

    Command Export() => verbs.OnCopy<PrivateSpace>(
        "export", "Print a chat as lines of JSON, or a graph as N-Quads", async (call, space) =>
        {
            if (call.Print.Format is OutputFormat.Json or OutputFormat.Yaml
                || (call.Print.Format == OutputFormat.Jsonl && space is not PrivateChat))
            {
                throw new CliException(ExitCode.Usage, "Usage", "an export has a fixed format", "leave out --output");
            }
            await using var output = new PlainWriter(context.Output);
            await PrivateVerbs.AfterSyncAsync(space, () => space.ExportAsync(output, call.Cancel), call.Cancel);
        });

    Command Leave()
    {
        var force = new Option<bool>("--force")
        { Description = "erase a space that has forked or stopped, although its members cannot be told" };
        return verbs.OnName("leave", "Leave a space, and erase it from your devices", async (call, me, name) =>
        {
            await me.LeaveAsync(await me.FindAsync(name, call.Cancel), call.Parsed.GetValue(force), call.Cancel);
            verbs.Done(call, $"you no longer have '{name}'", new() { ["name"] = name });
        }, force);
    }

    Command Delete()
    {
        var yes = new Option<bool>("--yes", "-y") { Description = "do not ask" };
        return verbs.OnName("rm", "Delete a space for all its members", async (call, me, name) =>
        {
            var space = await me.FindAsync(name, call.Cancel);
            if (!call.Parsed.GetValue(yes) && !context.IsInteractive)
            {
                throw new CliException(ExitCode.Usage, "Usage",
                    "this deletes the space for all members, so it needs your agreement", "add --yes");
            }
            if (!call.Parsed.GetValue(yes) && !await context.AgreesAsync("Delete it for all members?", call.Cancel))
                throw new CliException(ExitCode.Failed, "Declined", "nothing was changed");
            await me.DeleteAsync(space, call.Cancel);
            verbs.Done(call, $"deleted '{name}'", new() { ["name"] = name });
        }, yes);
    }

    /// <summary>Escapes control characters in a way that keeps the meaning of both JSON and N-Quads.</summary>
    sealed class PlainWriter(TextWriter output) : TextWriter(CultureInfo.InvariantCulture)
    {
        public override Encoding Encoding => output.Encoding;

        public override void Write(char value) => Write(value.ToString());

        public override void Write(char[] buffer, int index, int count) => Write(new string(buffer, index, count));

        public override void Write(string? value) => output.Write(Plain.Lines(value ?? ""));

        public override Task WriteAsync(ReadOnlyMemory<char> buffer, CancellationToken cancellationToken = default)
            => output.WriteAsync(Plain.Lines(buffer.ToString()), cancellationToken);
    }
}
