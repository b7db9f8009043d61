using QuilActors.Cli.Stripes;
using QuilActors.Protocols.Stripes;

namespace QuilActors.Cli.Accounts;

/// <summary><c>quil account leave</c>: ends the account's deals on its market. It can be repeated.</summary>
static class LeaveVerb
{
    public const string Outlook = "Rent is paid until the deals have ended, which `quil account status` shows. Then "
        + "`quil token transfer --market ADDRESS --all` sends the money on.\nWithout holders on other machines, the "
        + "account's words restore only its money.";

    const int CopiesMax = 3;

    public static Command Build(CliContext context)
    {
        var takeBack = new Option<bool>("--take-back")
        { Description = "make the members holders, and move the pieces of the rented holders to them" };
        return Verb.Ask(context, "leave", "End all deals on the market, which frees the account's money",
            async (parsed, admin, printer, cancel) =>
        {
            if (parsed.GetValue(takeBack))
                context.Say(parsed, $"the code is now {StorageReport.Code(await TakeBackAsync(admin, cancel))}");
            var view = await admin.CallAsync(AccountRoutes.JoinMarket, new JoinMarketRequest(null, 0), cancel);
            printer.One(view, PurchaseJson.Default.PurchaseView, [.. JoinVerb.Describe(printer, view)]);
            context.Say(parsed, Outlook);
        }, takeBack);
    }

    static async Task<StorageStatusView> TakeBackAsync(AdminClient admin, CancellationToken cancel)
    {
        var storage = new StorageClient(admin, cancel);
        var status = await storage.StatusAsync();
        if (status.Market is null)
        {
            throw new CliException(
                ExitCode.NotFound, "NotFound", "the account has not joined a market", "see `quil storage status`");
        }
        var members = (await admin.CallAsync(MemberRoutes.List, cancel)).Items
            .Where(static one => one.State == "Active").ToList();
        foreach (var member in members.Where(member => status.Holders.All(one => one.Key != member.PublicKey)))
            await storage.AddAsync(new AddHolderRequest($"{member.PublicKey}"));
        return await storage.SetCodeAsync($"{new ErasureCode(1, Math.Min(members.Count, CopiesMax))}");
    }
}
