namespace QuilActors.Cli.Log;

/// <summary><c>quil audit</c>: searches and verifies the audit logs of all members.</summary>
static class AuditCommand
{
    const string Missing = "whose records are missing, except for the changes that other members have copied";

    static readonly Column<AuditRecord>[] Columns =
    [
        new("TIME", record => record.Time),
        new("NODE", record => record.Node),
        new("KIND", record => record.Kind),
        new("PRINCIPAL", record => record.Principal),
        new("SOURCE", record => OrDash(record.Source)),
        new("ACTION", record => record.Action),
        new("RESULT", record => record.Count == 1 ? record.Result : $"{record.Result} x{record.Count}"),
        new("NUMBER", record => $"{record.Number}", Right: true, WideOnly: true),
        new("KEY", record => OrDash(record.AccessKeyId), WideOnly: true),
        new("REQUEST", record => OrDash(record.RequestId), WideOnly: true),
        new("RESOURCE", record => OrDash(record.Resource)),
    ];

    public static Command Build(CliContext context)
    {
        (RouteParameter Parameter, Option<string> Option)[] filters =
        [
            (AuditRoutes.Kind, new Option<string>("--kind") { Description = "only this log" }
                .AcceptOnlyFromAmong(AuditRoutes.Kind.Values)),
            (AuditRoutes.Principal, Text("--principal", "a part of the caller's name or access key id")),
            (AuditRoutes.Action, Text("--action", "a part of the action, such as iam: or DeleteBucket")),
            (AuditRoutes.Resource, Text("--resource", "a part of the resource")),
            (AuditRoutes.Source, Text("--source", "a part of the client's address")),
            (AuditRoutes.Since, TimeOption.Create("--since", "the earliest time")),
            (AuditRoutes.Until, TimeOption.Create("--until", "the latest time")),
        ];
        var limit = NumberOption.Of("--limit", "how many of the newest records",
            1, AuditRoutes.Limit.Max, AuditRoutes.Limit.Default ?? 1, "-n");
        const string what = "Search the audit logs of all members: changes, key use and denied requests";
        var command = Verb.Ask(context, "audit", what, async (parsed, admin, print, cancel) =>
        {
            var route = filters.Aggregate(AuditRoutes.Search.With(AuditRoutes.Limit, parsed.GetValue(limit)),
                (search, filter) => search.With(filter.Parameter, parsed.GetValue(filter.Option)));
            var page = await admin.CallAsync(route, cancel);
            if (print.Format is OutputFormat.Json or OutputFormat.Yaml) print.One(page, AuditRoutes.Search.Response);
            else print.List(page.Items, AuditJson.Default.AuditRecord, Columns);
            if (page.IsTruncated)
                context.Say(parsed, "older records match too; use --limit or --until");
            if (page.Unanswered.Count > 0)
                context.Complain($"no answer from {string.Join(", ", page.Unanswered)}, {Missing}");
            if (page.FormerMembers is [_, ..] former)
                context.Complain($"no longer members: {string.Join(", ", former)}, {Missing}");
        }, [.. filters.Select(static filter => filter.Option), limit]);
        command.Add(Verify(context));
        return command;
    }

    static Command Verify(CliContext context)
    {
        var since = TimeOption.Create("--since", "ignore findings before this time");
        const string what = "Detect edited or removed records by the hashes that are committed to the chain";
        return Verb.Ask(context, "verify", what, async (parsed, admin, print, cancel) =>
        {
            var route = AuditRoutes.Verify.With(AuditRoutes.Since, parsed.GetValue(since));
            var logs = (await admin.CallAsync(route, cancel)).Items;
            print.List(logs, AuditJson.Default.AuditCheckView,
                new("NODE", log => log.Node),
                new("KIND", log => log.Kind),
                new("STATE", log => log.State),
                new("RECORDS", log => $"{log.Records}", Right: true),
                new("EXPIRED", log => $"{log.Expired}", Right: true),
                new("FRAME", log => log is { Hash: not null, Frame: null } ? "pending" : OrDash($"{log.Frame}")),
                new("HASH", log => OrDash($"{log.Hash}"), WideOnly: true));
            foreach (var log in print.IsTable ? logs : [])
            {
                foreach (var finding in log.Findings)
                    context.Print($"{log.Node} {log.Kind}: {finding.Message} ({print.Time(finding.Time)})");
            }
            RequireVerified(logs);
            if (await admin.CallAsync(AuditRoutes.Search.With(AuditRoutes.Limit, 1), cancel)
                is { FormerMembers: [_, ..] former })
                context.Complain($"no longer members: {string.Join(", ", former)}, whose logs cannot be verified");
        }, since);
    }

    static void RequireVerified(IReadOnlyList<AuditCheckView> logs)
    {
        if (NodesIn(AuditCheckView.Tampered) is { Length: > 0 } altered)
            throw new CliException(ExitCode.Integrity, "Tampered", $"the audit log of {altered} was altered",
                "find out who could write to that journal; a backup may have the original records");
        if (NodesIn(AuditCheckView.Unverified) is { Length: > 0 } absent)
            throw new CliException(ExitCode.Unavailable, "Unverified", $"the audit log of {absent} was not verified",
                "that node and a majority must be running and accept writes; see `quil status`");

        string NodesIn(string state)
            => string.Join(", ", logs.Where(log => log.State == state).Select(static log => log.Node).Distinct());
    }

    static string OrDash(string text) => text.Length > 0 ? text : "-";

    static Option<string> Text(string name, string description)
        => new(name) { Description = description, HelpName = "text" };
}
