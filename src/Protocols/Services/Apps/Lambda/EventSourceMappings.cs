using System.Text.Json.Nodes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Lambda's event source mappings, which are queue triggers with an id. The id ends in the app's serial, so
/// finding a mapping needs no index.</summary>
static class EventSourceMappings
{
    public const string ArnKind = "event-source-mapping";

    const int SerialDigits = 12, BatchSizeMax = 10;
    const string ResponseTypes = "FunctionResponseTypes";
    const string ItemFailures = "ReportBatchItemFailures";

    /// <summary>The mapping that a tagging operation names by its ARN; null if it names a function.</summary>
    public static string? TaggedIn(Input input, Account account)
        => input.Text("FunctionName")?.Split(':') is ["arn", _, "lambda", _, var owner, ArnKind, var id]
            && owner == account.Number ? id : null;

    public static string ArnOf(Account account, string id) => account.Arn("lambda", $"{ArnKind}:{id}");

    public static string TagsKey(long serial, string id) => $"{AppRows.DataPrefix(serial)}lambda/mapping-tags/{id}";

    /// <summary>Removes the tags of the mappings that a new live version lacks.</summary>
    public static void OnSwitch(TableTransaction tx, long serial, AppManifest manifest)
    {
        var kept = manifest.Triggers.Select(trigger => TagsKey(serial, trigger.Id ?? ""));
        foreach (var key in tx.Rows.Under(TagsKey(serial, "")).Select(row => row.Key).Except(kept))
            tx.Remove(key);
    }

    public static string NewId(long serial, Entropy entropy)
        => TableTransaction.NewId(entropy)[..^SerialDigits] + TableTransaction.Sorted(serial);

    public static AppManifest Create(AppManifest manifest, string id, Input input, Account account)
    {
        FunctionManifests.SettingsOf(manifest);
        var queue = QueueOf(input, account);
        if (manifest.Triggers.Any(one => one.Kind == TriggerKind.Queue && one.Source == queue))
            throw new Refusal(FunctionNames.Conflict, $"the function already receives from the queue '{queue}'");
        var trigger = new AppTrigger(TriggerKind.Queue, queue) { Id = id, ReportsItemFailures = false };
        return Update(manifest with { Triggers = [.. manifest.Triggers, trigger] }, id, input, account);
    }

    public static AppManifest Update(AppManifest manifest, string id, Input input, Account account)
    {
        var function = input.Has("FunctionName") ? FunctionNames.Read(input, account) : null;
        if (function is not null && !manifest.IsFunction(function))
            throw new Refusal(Refusal.Invalid, "a mapping cannot move to another function; create a new one");
        var (before, types) = (Require(manifest, id), input.Texts(ResponseTypes));
        if (types is not ([] or [ItemFailures]))
            throw Input.Wrong(ResponseTypes, $"empty or {ItemFailures}");
        var after = before with
        {
            BatchSize = (int?)input.Number("BatchSize", 1, BatchSizeMax) ?? before.BatchSize,
            IsDisabled = input.Has("Enabled") ? !input.Flag("Enabled") : before.IsDisabled,
            Qualifier = function is null ? before.Qualifier : function.Qualifier,
            ReportsItemFailures = !input.Has(ResponseTypes) ? before.ReportsItemFailures : types.Count > 0,
        };
        return manifest with { Triggers = [.. manifest.Triggers.Select(one => one.Id == id ? after : one)] };
    }

    public static AppManifest Delete(AppManifest manifest, string id)
        => manifest with { Triggers = [.. manifest.Triggers.Except([Require(manifest, id)])] };

    public static JsonObject Get(TableTransaction tx, string id)
        => id.Length == 36 && id[^SerialDigits..].All(char.IsAsciiHexDigit)
            && AppRows.Find(tx, TableTransaction.NumberAt(id, ^SerialDigits)) is { } app
            ? Describe(tx.Account, AppRows.Manifest(tx, app), id) : throw Missing(id);

    /// <summary>A page covers a number of functions, so that no call reads every manifest.</summary>
    public static JsonObject List(TableTransaction tx, Input input)
    {
        var function = input.Has("FunctionName") ? FunctionNames.Read(input, tx.Account) : null;
        var queue = input.Has("EventSourceArn") ? QueueOf(input, tx.Account) : null;
        var (apps, next) = tx.Page<AppRow>(AppRows.Prefix + function?.App, input.Text("Marker"), input.PageSize(),
            app => function is null || app.Name == function.App);
        var mappings =
            from app in apps
            let manifest = AppRows.Manifest(tx, app)
            from trigger in manifest.Triggers
            where trigger.Id is not null && (queue is null || trigger.Source == queue)
                && (function?.Qualifier is null || trigger.Qualifier == function.Qualifier)
            select Describe(tx.Account, manifest, trigger.Id!);
        return new() { ["EventSourceMappings"] = mappings.ToJson(mapping => mapping), ["NextMarker"] = next };
    }

    public static JsonObject Describe(Account account, AppManifest manifest, string id)
    {
        var trigger = Require(manifest, id);
        return new()
        {
            ["UUID"] = id,
            ["EventSourceMappingArn"] = ArnOf(account, id),
            ["EventSourceArn"] = account.Arn("sqs", trigger.Source),
            ["FunctionArn"] = new FunctionArn(manifest.FunctionName, trigger.Qualifier).In(account),
            ["BatchSize"] = trigger.BatchSize,
            ["MaximumBatchingWindowInSeconds"] = 0,
            [ResponseTypes] = trigger.ReportsItemFailures == false ? new JsonArray() : new JsonArray(ItemFailures),
            ["State"] = trigger.IsDisabled ? "Disabled" : "Enabled",
            ["LastModified"] = manifest.CreatedAt / 1_000.0,
        };
    }

    public static string QueueOf(Input input, Account account)
        => input.Required("EventSourceArn").Split(':') is ["arn", _, "sqs", _, var owner, var queue]
            && owner == account.Number
            ? queue : throw Input.Wrong("EventSourceArn", $"a queue such as {account.Arn("sqs", "orders")}");

    static AppTrigger Require(AppManifest manifest, string id)
        => manifest.Triggers.FirstOrDefault(trigger => trigger.Id == id) ?? throw Missing(id);

    static Refusal Missing(string id) => new(FunctionNames.NotFound, $"there is no event source mapping '{id}'");
}
