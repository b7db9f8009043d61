using QuilActors.Protocols.Services.Access;

namespace QuilActors.Cli.Tests.Reference;

/// <summary>Generates docs/reference/actions.md from the <see cref="OperationTable"/>. denies.py reads the page.
/// </summary>
static class ActionsPage
{
    public const string Path = "docs/reference/actions.md";

    static readonly Dictionary<string, string> Titles = new()
    {
        ["s3"] = "Objects and buckets",
        ["sqs"] = "Queues",
        ["kms"] = "Keys",
        ["iam"] = "Users, groups and roles",
        ["sts"] = "Temporary credentials",
        ["lambda"] = "Functions and apps",
        ["scheduler"] = "Schedules",
        ["iot"] = "MQTT",
        ["graph"] = "Graphs",
    };

    public static string Generate()
    {
        var page = new MarkdownPage("Actions, resources and condition keys", "OperationTable.cs");
        page.Add($"""
            Each row names an action that [policies](../guides/access/policies.md) are asked about for an operation.
            Presigned links and the bindings of apps use the rows of the operations that they perform.

            - An action marked "Deny only" needs no Allow, but a Deny of it refuses the request.
            - A resource `SERVICE:REST` is the ARN `arn:aws:SERVICE:REGION:ACCOUNT:REST`. Leave out the region for
              `iam`, and also the account for `s3` and `graph`. Built-in policies have the account `aws`.
            - Words in capitals stand for names; `PATH` is a name with its optional path. A star stands for itself.

            Every operation also has the general condition keys, where they apply to its caller:
            {Keys(ConditionKeys.General)}.

            These are always absent: {Keys(ConditionKeys.AlwaysAbsent)}. A policy with any other key is refused.
            """);
        foreach (var service in Operations.Rows.GroupBy(row => row.Operation.Split(':')[0]))
        {
            page.Add($"## {Titles[service.Key]} (`{service.Key}`)");
            page.Table(["Operations", "Action", "Resources", "Condition keys"], service
                .GroupBy(row => (Action: ActionOf(row), Forms: Forms(row), Keys: Keys(row.Keys)))
                .Select(rows => new[]
                {
                    string.Join(", ", rows.Select(row => row.Operation.Split(':')[1])),
                    rows.Key.Action, rows.Key.Forms, rows.Key.Keys,
                }));
        }
        page.Add("## Operations without a policy");
        page.Table(["Operations", "Reason"],
            OperationTable.Ungoverned.Select(one => new[] { $"`{one.Pattern}`", one.Reason }));
        return page.ToString();
    }

    static string ActionOf(OperationRow row)
        => (row is { When: null } && row.Action == row.Operation ? "same name" : $"`{row.Action}`")
            + (row.When is null or "always" ? "" : " " + row.When) + (row.IsDenyOnly ? " (Deny only)" : "");

    static string Forms(OperationRow row) => string.Join(", ", row.Resources.Select(form
        => $"`{$"{form.Service}:{form.Path}".TrimStart(':')}`{(form.Owner is null ? "" : " (built in)")}"));

    static string Keys(string[] keys)
        => string.Join(", ", keys.Select(key => $"`{key}{(key[^1] is '/' or ':' ? "KEY" : "")}`"));
}
