using System.Text.Json.Nodes;
using QuilActors.Protocols.Services;
using QuilActors.TestKit.Sim.Scenarios;

namespace QuilActors.TestKit.Sim.Durability;

/// <summary>Clients that overwrite and read one record of a service through any node.</summary>
sealed class RecordWorkloads(Cluster cluster)
{
    public const string Survive = "records-survive", RetainedRead = "retained-read", RoleRead = "role-read";

    const string Topic = "sensors/door", Role = "auditor";

    const string Trust = """
        {"Version":"2012-10-17","Statement":[
        {"Effect":"Allow","Principal":{"Service":"lambda.amazonaws.com"},"Action":"sts:AssumeRole"}]}
        """;

    /// <summary>The record is the retained MQTT message of a topic.</summary>
    public void AddRetained(WorkloadSettings settings) => Add(settings, new(Topic, RetainedRead,
        text => Call.Of("ipc", "Publish", new JsonObject { ["Topic"] = Topic, ["Text"] = text, ["Retain"] = true }),
        Call.Of("ipc", "GetRetained", new JsonObject { ["Topic"] = Topic }), message => message["Preview"]));

    /// <summary>The record is the description of an IAM role.</summary>
    public void AddRoles(WorkloadSettings settings)
    {
        cluster.SetUp(Role, async node => (await cluster.CallAsync(node, "iam", "CreateRole",
            new() { ["RoleName"] = Role, ["AssumeRolePolicyDocument"] = Trust })).Code is "" or "EntityAlreadyExists");
        Add(settings, new(Role, RoleRead,
            text => Call.Of("iam", "UpdateRole", new JsonObject { ["RoleName"] = Role, ["Description"] = text }),
            Call.Of("iam", "GetRole", new JsonObject { ["RoleName"] = Role }), found => found["Role"]?["Description"]));
    }

    void Add(WorkloadSettings settings, Subject subject)
    {
        cluster.AddClients(settings, random => random.Chance(0.5)
            ? WriteAsync(cluster.Pick(random), subject) : ReadAsync(cluster.Pick(random), subject));
        cluster.Audits.Add(async () => (await Task.WhenAll(cluster.Nodes.Select(node => ReadAsync(node, subject))))
            .FirstOrDefault(read => !read.IsOk) is { } failed ? $"{subject.Name} is unreadable: {failed}" : null);
    }

    async Task WriteAsync(SimNode node, Subject subject)
    {
        var write = cluster.Begin(subject.Name, OperationKind.Write, node, cluster.NewName("value-"));
        cluster.Finish(write, await cluster.CallAsync(node, subject.Write(write.Value)));
    }

    async Task<Operation> ReadAsync(SimNode node, Subject subject)
    {
        var read = cluster.Begin(subject.Name, OperationKind.Read, node, Operation.Absent);
        var answer = await cluster.CallAsync(node, subject.Read);
        if (cluster.Finish(read, answer) && (string?)subject.ValueOf(answer.Open()) is { Length: > 0 } value)
        {
            read.Value = value;
            cluster.World.Hit(subject.Hit);
        }
        else if (answer.Code is "ResourceNotFoundException" or "NoSuchEntity")
        {
            read.Finish(OperationResult.Ok, cluster.World.Now);
        }
        cluster.Check(Survive, subject.Name, HistoryChecks.Register(cluster.History(subject.Name)));
        return read;
    }

    sealed record Subject(
        string Name, string Hit, Func<string, Call> Write, Call Read, Func<JsonObject, JsonNode?> ValueOf);
}
