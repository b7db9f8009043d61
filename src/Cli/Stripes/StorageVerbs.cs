using QuilActors.Protocols.Stripes;

namespace QuilActors.Cli.Stripes;

/// <summary><c>quil storage</c>: manages an account's holders and stripes, through any member.</summary>
sealed class StorageVerbs(CliContext context)
{
    public Command Build() => Verb.Group("storage", "Store blocks as erasure-coded stripes on holders",
        Status(), Add(), Code(), Drain(), Remove(), Check(), Prune());

    static Argument<string> HolderArgument() => new("holder") { Description = "its name or key" };

    static void Print(Printer print, StorageStatusView status, string text)
        => print.Line(status, StorageJson.Default.StorageStatusView, _ => text);

    static StorageHolderView? Find(StorageStatusView status, string holder) => status.Holders.FirstOrDefault(one
        => ((string[])[one.Name, one.Key.ToString()]).Contains(holder.Trim(), StringComparer.OrdinalIgnoreCase));

    static bool IsVerification(StorageWorkView work) => work.Kind == StorageWorkKind.Verify;

    Command Status()
    {
        var wait = new Option<bool>("--wait") { Description = "first wait until striping and repairs have finished" };
        return Verb.Ask(context, "status", "Show capacity, holders, the weakest stripe and running work",
            async (parsed, admin, print, cancel) =>
            {
                var client = new StorageClient(admin, cancel);
                var status = await client.StatusAsync();
                if (parsed.GetValue(wait) && status.Code is not null)
                {
                    status = await new StorageProgress(context, parsed, client).FollowAsync(
                        status, static _ => true, static now => now is { UnstripedBytes: 0, Work: [] }, cancel);
                }
                StorageReport.Print(context, print, status);
            }, wait);
    }

    Command Add()
    {
        var address = new Argument<string>("address")
        { Description = "the address that the holder prints, or the name of a member or known holder" };
        var name = new Option<string?>("--name") { Description = "default: h1, h2 and so on" };
        var zone = new Option<string?>("--zone") { Description = "a name shared by holders that can fail together" };
        var size = SizeOption.Create("--size", "the most to store there, such as 2TiB; default: what it offers");
        return Verb.Ask(context, "add", "Add a holder, change one, or cancel its drain",
            async (parsed, admin, print, cancel) => StorageReport.Print(context, print,
                await new StorageClient(admin, cancel).AddAsync(new AddHolderRequest(
                    parsed.GetValue(address)!, parsed.GetValue(name), parsed.GetValue(zone), parsed.GetValue(size)))),
            address, name, zone, size);
    }

    Command Code()
    {
        var code = new Argument<string?>("code")
        { Description = "K/N, such as 4/6: any K of N pieces restore the data", Arity = ArgumentArity.ZeroOrOne };
        var wait = new Option<bool>("--yes") { Description = "set a code although the market has too few offers" };
        return Verb.Ask(context, "code", "Show or set the erasure code; existing stripes are rewritten",
            async (parsed, admin, print, cancel) =>
            {
                var client = new StorageClient(admin, cancel);
                var text = parsed.GetValue(code);
                if (ErasureCode.TryParse(text, out var wanted) && !parsed.GetValue(wait))
                    await RequireOffersAsync(admin, await client.StatusAsync(), wanted, cancel);
                var status = await (text is null ? client.StatusAsync() : client.SetCodeAsync(text));
                Print(print, status, StorageReport.Code(status)
                    + (status.Code is null ? ""
                        : status.Market is not null ? "; holders are rented as needed"
                        : $"; room for {Units.Bytes(status.CapacityBytes)}"));
            }, code, wait);
    }

    static async Task RequireOffersAsync(
        AdminClient admin, StorageStatusView status, ErasureCode code, CancellationToken cancel)
    {
        if (status.Market is not { BudgetUnits: var budget } || budget == 0
            || await admin.TryReadMarketAsync(cancel) is not { IsOwn: false } market)
            return;
        var count = market.Offers.Where(static one => one.SizeBytes > 0).Select(static one => one.Holder)
            .Union(status.Holders.Select(static one => one.Key)).Count();
        if (count < code.N)
        {
            throw new CliException(ExitCode.Conflict, "TooFewOffers",
                $"the code {code} needs {code.N} holders, but there are {count}, so nothing would be stored",
                "see `quil market offers`, and choose a narrower code; or add --yes to wait for more offers");
        }
    }

    Command Drain()
    {
        var holder = HolderArgument();
        var noWait = new Option<bool>("--no-wait") { Description = "return at once; the drain continues" };
        return Verb.Ask(context, "drain", "Move all pieces off a holder", async (parsed, admin, print, cancel) =>
        {
            var (client, name) = (new StorageClient(admin, cancel), parsed.GetValue(holder)!);
            var status = await client.DrainAsync(name);
            name = Find(status, name)?.Name ?? name;
            var isRented = status.Market?.Deals.Any(deal => deal.Name == name) == true;
            if (parsed.GetValue(noWait))
            {
                Print(print, status, $"draining {name}; `quil storage status` shows the progress");
                return;
            }
            status = await new StorageProgress(context, parsed, client).FollowAsync(status,
                work => work.Kind == StorageWorkKind.Drain && work.Holder == name,
                now => Find(now, name)?.State is null or HolderCondition.Drained or HolderCondition.Healthy, cancel);
            if (isRented && Find(status, name)?.State is null or HolderCondition.Drained)
            {
                Print(print, status, $"{name} is drained; its deal ends automatically");
                return;
            }
            if (Find(status, name)?.State != HolderCondition.Drained)
            {
                throw new CliException(ExitCode.Conflict, "DrainCancelled",
                    $"{name} was removed or added again before it was drained", "see: quil storage status");
            }
            Print(print, status, $"{name} is drained; run `quil storage rm {name}`, then stop it");
        }, holder, noWait);
    }

    Command Remove()
    {
        var holder = HolderArgument();
        var force = new Option<bool>("--force") { Description = "give up its pieces, which are rebuilt elsewhere" };
        return Verb.Ask(context, "rm", "Remove a drained or lost holder", async (parsed, admin, print, cancel) =>
        {
            var name = parsed.GetValue(holder)!;
            var status = await new StorageClient(admin, cancel).RemoveAsync(name, parsed.GetValue(force));
            Print(print, status, $"removed {name}");
        }, holder, force);
    }

    Command Check()
    {
        var readAll = new Option<bool>("--read-all") { Description = "read every piece instead of a sample" };
        return Verb.Ask(context, "check", "Audit all holders and list unreadable objects (exit code 8)",
            async (parsed, admin, print, cancel) =>
            {
                var client = new StorageClient(admin, cancel);
                var check = await client.CheckAsync(parsed.GetValue(readAll));
                if (check.Status.Work.Any(IsVerification))
                {
                    await new StorageProgress(context, parsed, client).FollowAsync(check.Status, IsVerification,
                        static now => !now.Work.Any(work => IsVerification(work) && work.WaitsFor is null), cancel);
                    check = await client.CheckAsync(readAll: false);
                }
                PrintCheck(print, check);
            }, readAll);
    }

    void PrintCheck(Printer print, StorageCheckView check)
    {
        if (print.IsTable) StorageReport.Print(context, print, check.Status);
        else print.One(check, StorageJson.Default.StorageCheckView);
        if (check is { Unreadable: [], Status.UnreadableStripes: 0 })
            return;
        if (print.IsTable && check.Unreadable.Count > 0)
        {
            context.Print("");
            print.Table(check.Unreadable,
                new Column<UnreadableObjectView>("UNREADABLE", static one => $"{one.Bucket}/{one.Key}"),
                new("VERSION", static one => one.Version ?? "-"));
        }
        throw new CliException(ExitCode.Integrity, "Unreadable",
            $"{Units.Count(check.Status.UnreadableStripes, "stripe")} with {(check.IsTruncated ? "more than " : "")}"
            + $"{Units.Count(check.Unreadable.Count, "object")} cannot be read",
            "bring the missing holders back; nothing is deleted meanwhile");
    }

    Command Prune()
    {
        var yes = new Option<bool>("--yes") { Description = "confirm that the members' data is current" };
        return Verb.Ask(context, "prune", "Delete pieces that no known stripe lists",
            async (parsed, admin, print, cancel) =>
            {
                var client = new StorageClient(admin, cancel);
                var status = await client.StatusAsync();
                var pieces = Units.Count(status.UnknownPieces, "unknown piece");
                if (status is { UnknownPieces: 0, Steward: not null })
                {
                    Print(print, status, "there are no unknown pieces");
                    return;
                }
                if (!parsed.GetValue(yes))
                {
                    throw new CliException(ExitCode.Conflict, "NotConfirmed",
                        $"if the members were restored from an old copy, the {pieces} may hold newer objects",
                        "`quil account restore` recovers such objects; to delete them for good, add --yes");
                }
                Print(print, await client.PruneAsync(), $"{pieces} will be deleted");
            }, yes);
    }
}
