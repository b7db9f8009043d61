using System.Text.Json.Nodes;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The resource policy of a function, version or alias. Its statements can only allow invocations.</summary>
sealed class FunctionPermissions(TableTransaction tx, AppRow app, FunctionArn function)
{
    public const string UrlAction = "lambda:InvokeFunctionUrl", BucketService = "s3.amazonaws.com";

    const string AuthTypeKey = "lambda:FunctionUrlAuthType", ViaUrlKey = FunctionArn.ViaUrlKey;
    const int CharsMax = 20 << 10;

    string Key => KeyOf(app, function.Qualifier ?? FunctionArn.Latest);

    FunctionPolicyRow Stored => field ??= tx.Get<FunctionPolicyRow>(Key) ?? new([], 0);

    public static string KeyOf(AppRow app, string qualifier)
        => $"{AppRows.DataPrefix(app.Serial)}lambda/policy/{qualifier}";

    /// <summary>Only a private URL asks for an authorization.</summary>
    public static RequestKeys KeysOf(string action) => action == UrlAction
        ? RequestKeys.None.With(AuthTypeKey, "AWS_IAM").With(ViaUrlKey, "true")
        : RequestKeys.None.With(ViaUrlKey, "false");

    public static RequestKeys KeysOfUrl(string? authType) => RequestKeys.None.With(AuthTypeKey, authType);

    /// <summary>The FunctionUrlAuthType with which a statement of an exported policy was added, if any.</summary>
    public static string? AuthTypeOf(JsonObject exported, string id) => exported["Policies"]!.AsArray()
        .Select(stored => Input.Parse(StoredPolicy.Decode((string)stored!).Document).Objects("Statement")[0])
        .Where(statement => statement.Text("Sid") == id)
        .Select(statement => statement.Object("Condition").Object("StringEquals").Text(AuthTypeKey)).FirstOrDefault();

    /// <param name="exported">The result of <see cref="Export"/>.</param>
    public static Decision Decide(JsonObject exported, PolicyRequest request) => exported["Policies"]!.AsArray()
        .Select(stored => PolicyEngine.Decide(request, ResourcePolicy.Load((string)stored!, PolicyScope.Function)))
        .FirstOrDefault(decision => decision.IsAllowed);

    public JsonObject Export() => new() { ["Policies"] = Stored.Permissions.ToJson(one => one.Policy) };

    public JsonObject Add(Input input)
    {
        tx.RequireAdminSpace();
        new FunctionVersions(tx, app).Resolve(function.Qualifier);
        var id = input.Name("StatementId", 100, "-_.");
        // Terraform recognizes a repeated request by the first words.
        if (Stored.Permissions.Any(one => one.Id == id))
            throw new Refusal(FunctionNames.Conflict, $"The statement id ({id}) provided already exists");
        var statement = StatementOf(id, input);
        var added = new FunctionPermission(id, ResourcePolicy.Prepare(tx, Document([statement]), PolicyScope.Function));
        if (Stored.Permissions.Append(added).Sum(one => one.Policy.Length) > CharsMax)
            throw new Refusal(Refusal.OverLimit, $"a function policy may have {CharsMax} characters; remove a part");
        Save(input, [.. Stored.Permissions, added]);
        return new() { ["Statement"] = statement.ToJsonString() };
    }

    public void Remove(Input input)
    {
        var id = input.Required("StatementId");
        if (!Stored.Permissions.Any(one => one.Id == id))
            throw new Refusal(FunctionNames.NotFound, $"the function policy has no statement '{id}'");
        Save(input, [.. Stored.Permissions.Where(one => one.Id != id)]);
    }

    public JsonObject Describe()
    {
        if (Stored.Permissions.Length == 0)
            throw new Refusal(FunctionNames.NotFound, $"{function.In(tx.Account)} has no policy");
        var statements = Stored.Permissions.Select(
            one => JsonNode.Parse(StoredPolicy.Decode(one.Policy).Document)!["Statement"]![0]!);
        return new() { ["Policy"] = Document(statements), ["RevisionId"] = $"{Stored.Revision}" };
    }

    static string Document(IEnumerable<JsonNode> statements) => new JsonObject
    {
        ["Version"] = "2012-10-17",
        ["Id"] = "default",
        ["Statement"] = statements.ToJson(statement => statement.DeepClone()),
    }.ToJsonString();

    static JsonNode PrincipalOf(string principal) => principal switch
    {
        PrincipalSet.Everybody => (JsonNode)principal,
        BucketService => new JsonObject { ["Service"] = principal },
        _ when principal.All(char.IsAsciiDigit) => new JsonObject { ["AWS"] = $"arn:aws:iam::{principal}:root" },
        _ when principal.StartsWith("arn:", StringComparison.Ordinal) => new JsonObject { ["AWS"] = principal },
        _ => throw Input.Wrong($"the principal '{principal}'", $"*, {BucketService}, or the ARN of a user or role"),
    };

    static JsonNode? ConditionOf(Input input)
    {
        var viaUrl = input.OneOf("InvokedViaFunctionUrl", "true", "false");
        return Given(new()
        {
            ["ArnLike"] = Given(new() { ["AWS:SourceArn"] = input.Text("SourceArn") }),
            ["Bool"] = Given(new() { [ViaUrlKey] = viaUrl }),
            ["StringEquals"] = Given(new()
            {
                ["AWS:SourceAccount"] = input.Text("SourceAccount"),
                [AuthTypeKey] = input.OneOf("FunctionUrlAuthType", "NONE", "AWS_IAM"),
            }),
        });

        static JsonNode? Given(JsonObject fields) => fields.Tidy().UnlessEmpty();
    }

    JsonObject StatementOf(string id, Input input) => new JsonObject
    {
        ["Sid"] = id,
        ["Effect"] = "Allow",
        ["Principal"] = PrincipalOf(input.Required("Principal")),
        ["Action"] = input.OneOf("Action", FunctionArn.InvokeAction, UrlAction) ?? input.Required("Action"),
        ["Resource"] = function.ResourceIn(tx.Account),
        ["Condition"] = ConditionOf(input),
    }.Tidy();

    void Save(Input input, FunctionPermission[] permissions)
    {
        FunctionNames.RequireRevision(input, Stored.Revision);
        tx.Put(Key, new FunctionPolicyRow(permissions, tx.NextNumber()));
    }
}
