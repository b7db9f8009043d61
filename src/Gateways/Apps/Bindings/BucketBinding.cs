using System.Buffers.Text;
using System.Text;
using System.Text.Json.Nodes;
using QuilActors.Actors.Files;
using QuilActors.Protocols.Files.Buckets;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Apps;

/// <summary>One host call to a bucket. Keys and cursors are relative to the binding's prefix, so a guest cannot name an
/// object outside it.</summary>
sealed class BucketBinding(ObjectAccess objects, HostCall call, CancellationToken cancel)
{
    const int DeletesMax = 1_000, DeletesAtOnce = 16;

    readonly AppBinding _binding = call.Op is "bucket.put" or "bucket.delete"
        ? call.WritableBinding(BindingKind.Bucket) : call.Binding(BindingKind.Bucket);

    string Key => _binding.Prefix + call.Head.Required("key");

    Cause Cause => ObjectAccess.CauseOf(call.App.User) with { RequestId = call.CallId, Hops = call.Hops + 1 };

    public Task<GuestMessage> RunAsync() => ObjectAccess.RefusingAsync(() => call.Op switch
    {
        "bucket.head" => GetAsync(withContent: false),
        "bucket.get" => GetAsync(withContent: true),
        "bucket.put" => PutAsync(),
        "bucket.delete" => DeleteAsync(),
        "bucket.list" => ListAsync(),
        _ => throw Refusal.UnknownAction(call.Op),
    });

    static bool Holds(ObjectCondition condition, string etag)
    {
        return (condition.Match.Count == 0 || condition.Match.Any(Names)) && !condition.NoneMatch.Any(Names);

        bool Names(string tag) => tag == etag || tag == ObjectCondition.Any;
    }

    async Task<GuestMessage> GetAsync(bool withContent)
    {
        if (await objects.FindAsync(call.App.User, _binding.Target, Key, cancel) is not { } info)
            return GuestMessage.Of([]);
        var fails = !Holds(ObjectJson.ConditionOf(call.Head), info.ETag);
        var head = new JsonObject { ["object"] = ObjectJson.Of(info, _binding), ["conditionFailed"] = fails };
        if (fails || !withContent)
            return GuestMessage.Of(head);
        var range = ObjectJson.RangeOf(call.Head.Object("range"), info.Size);
        if (range.Length > AppLimits.MessageBytesMax)
        {
            throw new Refusal(IAppObjects.TooLarge, $"one read may return {AppLimits.MessageBytesMax} bytes, not "
                + $"{range.Length}; read the object in ranges, or serve it with site.bucket");
        }
        if (call.Head.Has("range"))
            head["range"] = new JsonObject { ["offset"] = range.Start, ["length"] = range.Length };
        return GuestMessage.Of(head, await objects.ReadAsync(call.App.User, info, range, cancel));
    }

    async Task<GuestMessage> PutAsync()
    {
        var begin = ObjectJson.UploadOf(_binding.Target, Key, call.Head) with { Cause = Cause };
        return GuestMessage.Of(await objects.PutAsync(call.App.User, begin, call.Body, cancel) is { } stored
            ? new() { ["object"] = ObjectJson.Of(stored, _binding) }
            : new() { ["conditionFailed"] = true });
    }

    async Task<GuestMessage> DeleteAsync()
    {
        var keys = call.Head.Texts("keys");
        if (keys.Count > DeletesMax)
            throw Input.Wrong($"a list of {keys.Count} keys", $"deleted in parts of at most {DeletesMax}");
        foreach (var part in keys.Distinct().Chunk(DeletesAtOnce))
        {
            await Task.WhenAll(part.Select(key => objects.DeleteAsync(
                call.App.User, new DeleteObject(_binding.Target, _binding.Prefix + key) { Cause = Cause }, cancel)));
        }
        return GuestMessage.Of([]);
    }

    async Task<GuestMessage> ListAsync()
    {
        var (head, prefix) = (call.Head, _binding.Prefix);
        var after = head.Text("cursor") is not { Length: > 0 } cursor ? head.Text("startAfter")
            : Base64Url.IsValid(cursor) ? Encoding.UTF8.GetString(Base64Url.DecodeFromChars(cursor))
            : throw Input.Wrong("cursor", "the value from the previous page");
        // Starting after the prefix also skips an object named exactly like it, whose relative key would be empty.
        var page = await objects.ListAsync(call.App.User, new ListObjects(
            _binding.Target, prefix + head.Text("prefix"), head.Text("delimiter") ?? "", prefix + after,
            (int)(head.Number("limit", 1, FilesLimits.ListItemsMax) ?? FilesLimits.ListItemsMax)), cancel);
        return GuestMessage.Of(new()
        {
            ["objects"] = page.Items.ToJson(info => ObjectJson.Of(info, _binding)),
            ["delimitedPrefixes"] = page.CommonPrefixes.ToJson(common => common[prefix.Length..]),
            ["truncated"] = page.IsTruncated,
            ["cursor"] = page.IsTruncated
                ? Base64Url.EncodeToString(Encoding.UTF8.GetBytes(page.NextStartAfter[prefix.Length..])) : null,
        });
    }
}
