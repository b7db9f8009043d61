using System.Text.Json.Nodes;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Cli.Os;

/// <summary><c>quil access</c>.</summary>
sealed class AccessCommand(CliContext context) : ServiceCommand(context, "iam")
{
    const string PolicyName = "quil";

    readonly Argument<string> _user = Word("user", "user name");
    readonly Option<string> _policy = Text("--policy", "file with an IAM policy");
    readonly Option<string[]> _allow = new("--allow")
    { Description = "actions to allow instead of --policy, e.g. s3:GetObject,sqs:*" };
    readonly Option<string[]> _on = new("--on") { Description = "resource ARN for --allow; defaults to all resources" };

    public Command Build()
    {
        var key = Word("key", "the id of an access key");
        return Verb.Group("access", "Manage users, access keys and policies (IAM)",
            Of("create", "Create an access key, and its user if needed; the secret is shown once", CreateAsync,
                _user, _policy, _allow, _on),
            Of("allow", "Replace the user's policy set by `quil access`", async run => await run.DoAsync(
                "PutUserPolicy", await PolicyAsync(run) ?? throw WrongRights(), "in force within 3 s"),
                _user, _policy, _allow, _on),
            Of("ls", "List users with their keys and policies", run => run.ListAsync("DescribeUsers", "Users",
                Column("USER", "UserName"), new("KEYS", user => string.Join(", ",
                    ServiceRun.Items(user["Keys"]).Select(one => $"{one["AccessKeyId"]} {one["Status"]}"))),
                Column("POLICIES", "Policies"), Column("ATTACHED", "AttachedPolicies"), Column("GROUPS", "Groups"))),
            Explain(),
            Of("revoke", "Delete an access key", run => run.DoAsync(
                "DeleteAccessKey", new() { ["AccessKeyId"] = run.Get(key) }, "it fails everywhere within 3 s"), key),
            Of("rm", "Delete a user with all its keys and policies", RemoveAsync, _user));
    }

    static CliException WrongRights() => new(ExitCode.Usage, "Usage", "give exactly one of --policy and --allow",
        "--policy FILE, or --allow ACTIONS with or without --on ARN");

    Command Explain()
    {
        var principal = Word("principal", "user name, role/NAME, root, anonymous, or a service principal");
        var action = Word("action", "action, e.g. s3:GetObject");
        var resource = Word("resource", "ARN or its last field, e.g. BUCKET/KEY, QUEUE, alias/NAME or topic/NAME");
        var values = new Option<string[]>("--context")
        { Description = "condition key of the request, e.g. aws:SourceIp=192.0.2.1; may be repeated" };
        return Of("explain", "Show whether a request would be allowed, and which statement decides", async run
            => run.Show(await run.CallAsync(AccessQuestion.Operation, new()
            {
                ["Principal"] = run.Get(principal),
                ["Action"] = run.Get(action),
                ["Resource"] = run.Get(resource),
                ["Context"] = (run.Get(values) ?? []).ToJson(pair => pair),
            })), principal, action, resource, values);
    }

    JsonObject In(ServiceRun run, JsonObject input)
    {
        input["UserName"] = run.Get(_user);
        return input;
    }

    /// <summary>Builds the PutUserPolicy request; null if no policy option was given.</summary>
    async Task<JsonObject?> PolicyAsync(ServiceRun run)
    {
        var text = (run.Get(_policy), run.Get(_allow) ?? [], run.Get(_on) ?? []) switch
        {
            (null, [], []) => null,
            ({ } file, [], []) => await run.ReadTextAsync(file),
            (null, [_, ..] actions, var resources) => new JsonObject
            {
                ["Version"] = "2012-10-17",
                ["Statement"] = new JsonObject
                {
                    ["Effect"] = "Allow",
                    ["Action"] = actions.SelectMany(one => one.Split(',')).ToJson(one => one.Trim()),
                    ["Resource"] = resources.DefaultIfEmpty("*").ToJson(one => one),
                },
            }.ToJsonString(),
            _ => throw WrongRights(),
        };
        if (text is null)
            return null;
        try
        {
            // Validate now, so that no user is created for an invalid policy.
            Policy.Parse(text);
            return In(run, new() { ["PolicyName"] = PolicyName, ["PolicyDocument"] = text });
        }
        catch (Refusal wrong)
        {
            throw new CliException(ExitCode.Usage, wrong.Code, wrong.Message, "see docs/guides/access/policies.md");
        }
    }

    async Task CreateAsync(ServiceRun run)
    {
        var policy = await PolicyAsync(run);
        try
        {
            await run.CallAsync("GetUser", In(run, []));
        }
        catch (CliException unknown) when (unknown.ExitCode == ExitCode.NotFound)
        {
            await run.CallAsync("CreateUser", In(run, []));
            if (policy is null)
                run.Say("the user has no permissions yet; see `quil access allow --help`");
        }
        run.Show((await run.CallAsync("CreateAccessKey", In(run, [])))["AccessKey"]!);
        if (policy is not null)
            await run.CallAsync("PutUserPolicy", policy);
    }

    async Task RemoveAsync(ServiceRun run)
    {
        foreach (var key in ServiceRun.Items((await run.CallAsync("ListAccessKeys", In(run, [])))["AccessKeyMetadata"]))
            await run.CallAsync("DeleteAccessKey", key.AsObject());
        foreach (var name in ServiceRun.Items((await run.CallAsync("ListUserPolicies", In(run, [])))["PolicyNames"]))
            await run.CallAsync("DeleteUserPolicy", In(run, new() { ["PolicyName"] = $"{name}" }));
        foreach (var group in await run.AllAsync("ListGroupsForUser", "Groups", In(run, [])))
            await run.CallAsync("RemoveUserFromGroup", In(run, new() { ["GroupName"] = $"{group["GroupName"]}" }));
        foreach (var policy in await run.AllAsync("ListAttachedUserPolicies", "AttachedPolicies", In(run, [])))
            await run.CallAsync("DetachUserPolicy", In(run, new() { ["PolicyArn"] = $"{policy["PolicyArn"]}" }));
        await run.DoAsync("DeleteUser", In(run, []), "deleted");
    }
}
