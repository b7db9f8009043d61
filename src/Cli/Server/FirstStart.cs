using System.Text;
using QuilActors.Cli.Accounts;
using QuilActors.Protocols.Ownership;
using QuilActors.Protocols.Services.AdminTokens;

namespace QuilActors.Cli.Server;

/// <summary>The steps of <c>quil server init</c> that need the running node. Each is skipped once it is done.</summary>
sealed class FirstStart(CliContext context, ParseResult parsed, AdminClient admin)
{
    public const int TokenDays = 90;

    const string TokenName = "owner";

    /// <summary>For so many polls the node may be away, as when it restarts for the network's settings.</summary>
    const int AbsencesMax = 120;

    static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(500), WaitMax = TimeSpan.FromMinutes(10);

    public Task AwaitReadyAsync(CancellationToken cancel) => WaitAsync("the node", async () =>
    {
        var health = (await admin.CallAsync(NodeRoutes.GetStatus, cancel)).Health;
        return health is null ? "it is starting" : health.Issues.FirstOrDefault(static one => one.IsFault)?.Message;
    }, cancel);

    /// <summary>New words are shown before they take effect, so that an interruption cannot lose them.</summary>
    /// <param name="given">The words of <c>--phrase-file</c>.</param>
    /// <param name="asks">Whether the user must type new words again.</param>
    public async Task NameOwnerAsync(byte[]? given, bool asks, CancellationToken cancel)
    {
        var keys = await admin.CallAsync(AccountRoutes.GetKeys, cancel);
        if (keys.Owner is { } known)
        {
            if (given is not null && new OwnerKey(given).PublicKey != known)
            {
                throw new CliException(ExitCode.Denied, "WrongPhrase", "the account has an owner with other words",
                    "leave out --phrase-file; `quil account rotate --new-phrase-file` replaces the words");
            }
            context.Say(parsed, "the account has its owner, whose words stay valid; `quil backup verify` tests them");
            return;
        }
        if (keys.Members is not [var member])
        {
            context.Complain("quil: the account has no owner; confirm its members with `quil account rotate`");
            return;
        }
        if (given is null)
            context.Complain("The account has no owner yet, so words from an earlier attempt are not valid.");
        var phrase = given ?? (asks ? await NewPhrase.CreateConfirmedAsync(context, cancel) : ShowNewPhrase());
        var owner = NewPhrase.OwnerOf(phrase, keys.Account);
        var order = Rotation.Sign(keys, owner, await Rotation.AppointAsync(admin, owner, cancel), [member.Key]);
        foreach (var problem in (await admin.CallAsync(AccountRoutes.Rotate, order, cancel)).Problems)
            context.Complain($"quil: {problem}");
    }

    /// <summary>An order that failed before this run is repeated at once.</summary>
    public async Task AwaitCertificateAsync(string domain, CancellationToken cancel)
    {
        var isFirstLook = true;
        await WaitAsync($"the certificate of {domain}", async () =>
        {
            var view = (await admin.CallAsync(CertificateRoutes.List, cancel)).Items
                .FirstOrDefault(one => one.Host == domain);
            if (isFirstLook && HasFailed(view))
                view = await admin.CallAsync(CertificateRoutes.Renew.With(CertificateRoutes.Host, domain), cancel);
            isFirstLook = false;
            if (HasFailed(view))
            {
                throw new CliException(ExitCode.Failed, "OrderFailed", $"{domain} got no certificate: {view!.Error}",
                    "the CA must reach port 80 through every firewall; keep the 24 words, and repeat this command");
            }
            // The list lacks a name that the operator's own certificate covers.
            return view is null or { State: "valid" } ? null : view.Error ?? "it is ordered";
        }, cancel);

        static bool HasFailed(CertificateView? view)
            => view is { State: not "valid", Error: not null, NextOrder: not null };
    }

    /// <returns>Null if the network has a valid token with all rights.</returns>
    public async Task<string?> CreateTokenAsync(CancellationToken cancel)
    {
        var tokens = (await admin.CallAsync(AdminTokenRoutes.List, cancel)).Items;
        if (tokens.Any(static one => !one.Expired && (one.Scope == AdminToken.All || one.Name == TokenName)))
            return null;
        var request = new CreateAdminTokenRequest(TokenName, AdminToken.All, TokenDays * TimeSpan.SecondsPerDay);
        return (await admin.CallAsync(AdminTokenRoutes.Create, request, cancel)).Token;
    }

    /// <summary>The console would hide that the reader has gone, as after a broken SSH connection.</summary>
    static byte[] ShowNewPhrase()
    {
        var phrase = NewPhrase.Create();
        try
        {
            using var output = StandardOutput.Open();
            output.Write(Encoding.UTF8.GetBytes($"{NewPhrase.Describe(phrase)}\n\n"));
            return phrase;
        }
        catch (IOException e)
        {
            throw new CliException(ExitCode.Failed, "Broken",
                $"cannot show the words, so no owner was named: {e.Message}", "repeat this command");
        }
    }

    /// <param name="pending">Says why the wait goes on; null ends it.</param>
    async Task WaitAsync(string subject, Func<Task<string?>> pending, CancellationToken cancel)
    {
        var line = new ProgressLine(context, parsed);
        var absences = 0;
        try
        {
            for (var waited = TimeSpan.Zero; await ReasonAsync() is { } reason; waited += Poll)
            {
                if (waited >= WaitMax)
                {
                    throw new CliException(ExitCode.Timeout, "Timeout", $"{subject} is not ready: {reason}",
                        "the node keeps running; see `quil doctor`, and repeat this command");
                }
                line.Show(() => $"waiting for {subject}: {reason}");
                await Task.Delay(Poll, cancel);
            }
        }
        finally
        {
            line.Clear();
        }

        async Task<string?> ReasonAsync()
        {
            try
            {
                return await pending();
            }
            catch (CliException e) when (e.Code is AdminErrors.Unavailable or AdminErrors.Timeout
                || (e.ExitCode == ExitCode.Unavailable && ++absences < AbsencesMax))
            {
                return e.Message;
            }
        }
    }
}
