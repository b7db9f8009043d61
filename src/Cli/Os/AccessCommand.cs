using System.Text.Json.Nodes;
using QuilActors.Protocols.Os.Access;
using QuilActors.Protocols.Os.Services;

namespace QuilActors.Cli.Os;

/// <summary><c>quil access</c>.</summary>
sealed class AccessCommand(CliContext context) : ServiceCommand(context, "iam")
{
    const string PolicyName = "quil";

    readonly Argument<string> _user = Word("user", "a name");
    readonly Option<string> _policy = Text("--policy", "the file of an IAM policy");
    readonly Option<string[]> _allow = new("--allow") { Description = "or actions, as s3:GetObject,sqs:*" };
    readonly Option<string[]> _on = new("--on") { Description = "an ARN that they are allowed on; else all" };

    public Command Build()
    {
        var key = Word("key", "the id of an access key");
        return Verb.Group("access", "Access keys with policies, also for IAM clients",
            Of("create", "Makes a key, and its user if need be; the secret is shown once", CreateAsync,
                _user, _policy, _allow, _on),
            Of("allow", "Replaces the policy that this command gave a user", async run => await run.DoAsync(
                "PutUserPolicy", await PolicyAsync(run) ?? throw WrongRights(), "in force within 3 s"),
                _user, _policy, _allow, _on),
            Of("ls", "Users, their keys and policies", run => run.ListAsync("DescribeUsers", "Users",
                Column("USER", "UserName"), new("KEYS", user => string.Join(", ",
                    ServiceRun.Items(user["Keys"]).Select(one => $"{one["AccessKeyId"]} {one["Status"]}"))),
                Column("POLICIES", "Policies"))),
            Of("revoke", "Deletes a key", run => run.DoAsync(
                "DeleteAccessKey", new() { ["AccessKeyId"] = run.Get(key) }, "it fails everywhere within 3 s"), key),
            Of("rm", "Deletes a user with keys and policies", RemoveAsync, _user));
    }

    static CliException WrongRights() => new(ExitCode.Usage, "Usage", "say what is allowed in one way",
        "--policy FILE, or --allow ACTIONS with or without --on ARN");

    JsonObject In(ServiceRun run, JsonObject input)
    {
        input["UserName"] = run.Get(_user);
        return input;
    }

    /// <summary>Null when none is given.</summary>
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
            // Before a user is made for it.
            Policy.Parse(text);
            return In(run, new() { ["PolicyName"] = PolicyName, ["PolicyDocument"] = text });
        }
        catch (Refusal wrong)
        {
            throw new CliException(ExitCode.Usage, wrong.Code, wrong.Message, "see docs/SERVICES.md");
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
                run.Say("the user has no right yet; see `quil access allow --help`");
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
        await run.DoAsync("DeleteUser", In(run, []), "deleted");
    }
}
