using QuilActors.Protocols.Ownership;
using QuilActors.Protocols.Wire;
using Fields = QuilActors.Protocols.Wire.Fields;

namespace QuilActors.Cli.Accounts;

/// <summary><c>quil account rotate</c>: makes a key, seals it to the members that the owner confirms, and signs that
/// with the owner's words.</summary>
sealed class RotateVerb(CliContext context)
{
    readonly Option<bool> _compromised = new("--compromised")
    { Description = "after a theft: also replace the root key, the CA, access keys, tokens and KMS key material" };

    readonly Option<string[]> _members = new("--member")
    { Description = "give the key only to these members, and shut out the others", HelpName = "name|key" };

    readonly Option<bool> _yes = new("--yes") { Description = "confirm the listed members without being asked" };

    readonly Option<string> _file = new("--phrase-file")
    { Description = "the owner's words; at first, new ones from `quil account phrase --new`", HelpName = "file" };

    readonly Option<string> _newFile = new("--new-phrase-file")
    { Description = "replace the owner's words by these, from `quil account phrase --new`", HelpName = "file" };

    public Command Build()
    {
        var verb = Verb.Ask(context, "rotate", "Replace the account's key while the network serves", RunAsync,
            _compromised, _members, _yes, _file, _newFile);
        verb.TreatUnmatchedTokensAsErrors = false;
        return verb;
    }

    static CliException Usage(string message, string hint) => new(ExitCode.Usage, "Usage", message, hint);

    static MemberKeyView Find(AccountKeysView keys, string name)
        => keys.Members.Where(one => !one.IsExcluded
            && (one.Name == name || $"{one.Key}".Equals(name, StringComparison.OrdinalIgnoreCase))).ToList()
            is [var member] ? member
            : throw Usage($"'{name}' does not name exactly one member that is not shut out",
                "give a name or a whole key from `quil account keys`");

    async Task RunAsync(ParseResult parsed, AdminClient admin, Printer printer, CancellationToken cancel)
    {
        PhraseInput.RequireNoArguments(parsed, "name members with --member");
        var keys = await admin.CallAsync(AccountRoutes.GetKeys, cancel);
        if (!context.IsRemote(parsed) && StrayKeys.Describe(context.HomeOf(parsed), keys) is { } stray)
            context.Complain($"quil: {stray}\nhint: {StrayKeys.Fix}");
        var members = await ConfirmMembersAsync(parsed, keys, cancel);
        var (owner, owners) = keys.Certificate is { } text
            ? await PresentOwnerAsync(parsed, Fields.Split(Convert.FromBase64String(text), KeyCertificate.Read), cancel)
            : await FirstOwnerAsync(parsed, admin, keys.Account, cancel);
        var order = Rotation.Sign(keys, owner, owners, members, parsed.GetValue(_compromised));
        context.Say(parsed, "Rotating. Keep the words even if this fails; `quil account keys` shows the outcome.");
        var done = await admin.CallAsync(AccountRoutes.Rotate, order, cancel);
        RotationReport.Print(printer, done, parsed.GetValue(_compromised));
        if (owner.PublicKey != keys.Owner)
            context.Say(parsed, "From now on only the new words rotate or restore the account. No member has them.");
        if (done.Problems.Count > 0)
        {
            throw new CliException(ExitCode.Integrity, "Incomplete",
                $"the members use the new key, with {Units.Count(done.Problems.Count, "problem")} left",
                "they keep trying; `quil account status` shows what remains at holders and on the market");
        }
    }

    async Task<List<Bytes32>> ConfirmMembersAsync(ParseResult parsed, AccountKeysView keys, CancellationToken cancel)
    {
        var named = parsed.GetValue(_members) ?? [];
        var members = named.Length > 0 ? [.. named.Select(name => Find(keys, name)).Distinct()]
            : keys.Members.Where(static one => !one.IsExcluded).ToList();
        var list = string.Join('\n', keys.Members.Select(one => $"  {one.Name}  {one.Key}  "
            + (!members.Contains(one) ? "is shut out" : one.KeyEpoch is null ? "gets the key when it returns"
                : "gets the key")));
        if (parsed.GetValue(_yes))
            context.Say(parsed, list);
        else
        {
            context.Complain(list);
            await AskAsync(parsed.GetValue(_compromised), cancel);
        }
        return members.ConvertAll(static one => one.Key);
    }

    async Task AskAsync(bool isCompromised, CancellationToken cancel)
    {
        if (!context.IsInteractive)
            throw Usage("the owner must confirm these members", "run this in a terminal, or add --yes");
        context.Complain("Revoke any that is stolen or unknown first, with `quil shard revoke`.");
        if (isCompromised)
            context.Complain("All access keys, admin tokens and sessions will stop working, including yours.");
        if (!await context.AgreesAsync("Are the members that get the key yours alone?", cancel))
            throw new CliException(ExitCode.Failed, "Declined", "nothing was changed", "choose members with --member");
    }

    async Task<(OwnerKey, IReadOnlyList<Appointment>)> FirstOwnerAsync(
        ParseResult parsed, AdminClient admin, Bytes32 account, CancellationToken cancel)
    {
        var (file, newFile) = (parsed.GetValue(_file), parsed.GetValue(_newFile));
        if (file is not null && newFile is not null)
            throw Usage("the account has no owner's words to replace yet", "give only --phrase-file, with new words");
        var owner = await NewPhrase.ReadAsync(context, file ?? newFile, account, cancel);
        return (owner, await Rotation.AppointAsync(admin, owner, cancel));
    }

    async Task<(OwnerKey, IReadOnlyList<Appointment>)> PresentOwnerAsync(
        ParseResult parsed, KeyCertificate known, CancellationToken cancel)
    {
        var next = parsed.GetValue(_newFile) is { } file
            ? await NewPhrase.ReadAsync(context, file, known.Account, cancel) : null;
        // The repetition of a command that had taken effect. A first rotation needs no --phrase-file.
        var isRepeated = next?.PublicKey == known.Owner;
        var owner = isRepeated && parsed.GetValue(_file) is null ? null
            : new OwnerKey(await PhraseInput.ReadKeyAsync(context, parsed.GetValue(_file), cancel));
        if (owner is null || (isRepeated && owner.PublicKey != known.Owner))
        {
            context.Say(parsed, "The new words are already the owner's. Keep them; they sign this rotation.");
            return (next!, known.Owners);
        }
        if (owner.PublicKey != known.Owner)
        {
            var wasOwner = known.Owners.Any(one => one.Owner == owner.PublicKey);
            throw new CliException(ExitCode.Denied, "WrongPhrase", "these are not the owner's words", wasOwner
                ? "they were, until a rotation replaced them; give the new words of that rotation's --new-phrase-file"
                : "nothing was changed; give the words of the first rotation, or those that replaced them");
        }
        if (next is null)
            return (owner, known.Owners);
        if (known.Owners.Any(one => one.Owner == next.PublicKey))
            throw Usage("the new words have been the owner's before", NewPhrase.Recipe);
        return known.Owners.Count < KeyCertificate.OwnersMax ? (next, known.OwnersWith(owner, next.PublicKey))
            : throw Usage($"an account can have {KeyCertificate.OwnersMax} phrases in all", "keep the present words");
    }
}
