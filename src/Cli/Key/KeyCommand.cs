using System.Security.Cryptography;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Comms.Identities;

namespace QuilActors.Cli.Key;

/// <summary><c>quil key</c>: manages a node's identities for private messaging.</summary>
static class KeyCommand
{
    static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    public static Command Build(CliContext context) => Verb.Group("key", "Manage chat identities (experimental)",
        List(context), Show(context), Create(context), Backup(context), Verify(context), Restore(context),
        Rotate(context), Recover(context), Veto(context), Remove(context));

    static Command List(CliContext context) => Ask(context, "ls", "List the node's identities", static async call
        => KeyText.List(call.Print, (await call.Admin.CallAsync(KeyRoutes.List, call.Cancel)).Items));

    static Command Show(CliContext context)
    {
        var whose = AddressArgument();
        return Ask(context, "show", "Show any identity's status and successor", async call
            => KeyText.One(call.Print, await call.ShowAsync(call.Parsed.GetValue(whose))), whose);
    }

    static Command Create(CliContext context)
    {
        var bare = new Option<bool>("--no-recovery")
        { Description = "omit the PCAS-L recovery key, so the identity can never have a successor" };
        return Ask(context, "create", "Switch to a new identity and keep the previous one", async call =>
        {
            var route = KeyRoutes.Create.With(KeyRoutes.Recovery, call.Parsed.GetValue(bare) ? "none" : null);
            KeyText.One(call.Print, await call.PostAsync(route));
            call.Say(KeyText.Changed);
            call.Say(KeyText.BackUp);
        }, bare);
    }

    static Command Backup(CliContext context)
    {
        var (file, whose) = (new BackupFile(context), AddressArgument());
        var only = new Option<bool>("--recovery-only")
        {
            Description = "back up only the recovery key, which can name a successor but cannot decrypt or sign",
        };
        return Ask(context, "backup", "Write an identity to a passphrase-protected file", async call =>
        {
            using var once = AgreementKey.Create(RandomNumberGenerator.GetBytes);
            var answer = await call.Admin.CallAsync(
                KeyRoutes.Export.With(KeyRoutes.Address, Of(call.Parsed.GetValue(whose))),
                new KeyExportRequest(once.Public, call.Parsed.GetValue(only)), call.Cancel);
            var identity = HeldIdentity.Open(once, answer.Box) ?? throw new CliException(ExitCode.Integrity,
                "Integrity", "the node did not return a valid identity", "use the version of quil that the node runs");
            file.Write(call.Parsed, identity);
            KeyText.Backup(call.Print, file.PathOf(call.Parsed), identity);
        }, [.. file.Parameters, whose, only]);
    }

    static Command Verify(CliContext context)
    {
        var file = new BackupFile(context);
        return WithExperimentalNotice(
            context, "verify", "Open a backup and check its keys; needs no node", async (parsed, cancel)
            => KeyText.Backup(context.Printer(parsed), file.PathOf(parsed), await file.OpenAsync(parsed, cancel)),
            file.Parameters);
    }

    static Command Restore(CliContext context)
    {
        var file = new BackupFile(context);
        return Ask(context, "restore", "Switch to the identity in a backup", async call =>
        {
            var (before, restored) = await call.SendAsync(KeyRoutes.Restore, file);
            KeyText.One(call.Print, restored);
            call.Say(restored.Address == before.Address ? "it was in use already"
                : $"{KeyText.Changed}\nno other node may use this identity at the same time");
        }, file.Parameters);
    }

    static Command Rotate(CliContext context) => Ask(
        context, "rotate", "Switch to a new identity and record it on chain as the successor", static async call =>
        {
            var old = await call.FollowAsync(await call.PostAsync(KeyRoutes.Rotate));
            var successor = await call.RequireOwnSuccessorAsync(old);
            KeyText.One(call.Print, successor);
            call.Say($"{old.Address} was {KeyText.Standing(old)}");
            if (successor.Held == KeyHolding.InUse)
                call.Say($"{KeyText.Changed}\n{KeyText.BackUp}");
        });

    static Command Recover(CliContext context)
    {
        var file = new BackupFile(context);
        return Ask(context, "recover", "Make this node's identity the successor of the one in a backup", async call =>
        {
            var old = await call.FollowAsync((await call.SendAsync(KeyRoutes.Recover, file)).Answer);
            await call.RequireOwnSuccessorAsync(old);
            KeyText.One(call.Print, old);
            call.Say("peers of the old identity see a new safety number, and its groups must add this node; they "
                + $"can verify the change with: quil key show {old.Address}");
        }, file.Parameters);
    }

    static Command Veto(CliContext context)
    {
        var whose = AddressArgument();
        return Ask(context, "veto", "Refuse a successor that a recovery key has named", async call =>
        {
            var key = await call.FollowAsync(
                await call.PostAsync(KeyRoutes.Veto.With(KeyRoutes.Address, Of(call.Parsed.GetValue(whose)))));
            if (key.Standing != KeyStanding.Vetoed)
                throw Decided(CommsError.PcasExpired, "the veto came too late", key);
            KeyText.One(call.Print, key);
            call.Say("the identity stays valid, but its recovery key is spent: it can no longer have a successor");
        }, whose);
    }

    static Command Remove(CliContext context)
    {
        var whose = new Argument<string>("address") { Description = "identity address from `quil key ls`" };
        return Ask(context, "rm", "Erase the keys of a former identity", async call
            => KeyText.One(call.Print, await call.PostAsync(
                KeyRoutes.Remove.With(KeyRoutes.FormerAddress, Of(call.Parsed.GetValue(whose))))), whose);
    }

    static Argument<string?> AddressArgument() => new("address")
    {
        Description = "identity address; defaults to the identity in use",
        Arity = ArgumentArity.ZeroOrOne,
    };

    static string? Of(string? text) => text is null ? null
        : IdentityAddress.TryParse(text, out var address, out var fault) ? $"{address}"
        : throw new CliException(ExitCode.Usage, "BadAddress", fault, "copy it from `quil key ls`");

    static CliException Decided(CommsError error, string what, KeyView key) => new(
        ExitCode.Conflict, $"{error}", $"{what}: {KeyText.Standing(key)}", $"see `quil key show {key.Address}`");

    static Command Ask(
        CliContext context, string name, string description, Func<Call, Task> run, params Symbol[] parameters)
        => WithExperimentalNotice(context, name, description, async (parsed, cancel) =>
        {
            using var admin = context.Admin(parsed);
            await run(new Call(context, parsed, admin, cancel));
        }, parameters);

    static Command WithExperimentalNotice(
        CliContext context, string name, string description, Func<ParseResult, CancellationToken, Task> run,
        Symbol[] parameters) => Verb.Plain(name, description, async (parsed, cancel) =>
        {
            context.Complain(Experiments.Notice);
            await run(parsed, cancel);
            return ExitCode.Ok;
        }, parameters);

    /// <summary>One run of a verb against a node.</summary>
    sealed record Call(CliContext Context, ParseResult Parsed, AdminClient Admin, CancellationToken Cancel)
    {
        public Printer Print => Context.Printer(Parsed);

        public void Say(string message) => Context.Say(Parsed, message);

        public Task<KeyView> ShowAsync(string? address)
            => Admin.CallAsync(KeyRoutes.Get.With(KeyRoutes.Address, Of(address)), Cancel);

        public Task<KeyView> PostAsync(AdminRoute<KeyView> route) => Admin.CallAsync(route, Cancel);

        /// <summary>Sends the identity in a backup to the node, encrypted to the node's current identity.</summary>
        public async Task<(KeyView InUseBefore, KeyView Answer)> SendAsync(
            AdminRoute<SealedKeyView, KeyView> route, BackupFile file)
        {
            var inUse = await ShowAsync(null);
            var box = (await file.OpenAsync(Parsed, Cancel))
                .SealTo(inUse.AgreementKey.GetValueOrDefault(), RandomNumberGenerator.GetBytes);
            return (inUse, await Admin.CallAsync(route, new SealedKeyView(box), Cancel));
        }

        /// <summary>Reports progress until the outcome is final on the chain.</summary>
        public async Task<KeyView> FollowAsync(KeyView key)
        {
            if (key.Pending is not null)
                Say("this needs final frames; the node continues even after Ctrl-C or a restart");
            for (string? said = null; key.Pending is not null || key.Standing == KeyStanding.Unknown;)
            {
                var step = key.Pending ?? "waiting for the node to catch up with the chain";
                if (step != said)
                    Say($"{step} ...");
                said = step;
                await Task.Delay(PollInterval, Cancel);
                key = await ShowAsync(key.Address);
            }
            return key;
        }

        public async Task<KeyView> RequireOwnSuccessorAsync(KeyView old)
            => old is { Standing: not KeyStanding.Vetoed, Successor: { } address }
                && await ShowAsync(address) is { Held: >= KeyHolding.AllKeys } successor
                ? successor
                : throw Decided(CommsError.PcasSpent, "the chain did not accept this successor", old);
    }
}
