using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Files.Buckets;
using QuilActors.Protocols.Files.Intents;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Files;

/// <summary>Ops that make, remove and set up buckets.</summary>
static class BucketOps
{
    /// <summary>Creates the bucket, or deletes it if the creation time is null. Both clear its earlier
    /// settings, except for the triggers of apps, which refer to the name.</summary>
    public static IEnumerable<OpBody> Exists(
        ObjectCatalog catalog, string bucket, long? createdMs, params IReadOnlyList<SetValue> settings)
    {
        var content = Content(bucket);
        // The vertex of a deleted bucket is eventually dropped, so add it again.
        if (createdMs is not null)
            yield return new AddAtom(content);
        yield return new SetValue(content.Key, 0, Vocabulary.Created,
            createdMs is { } at ? Value.OfI64(at) : null);
        foreach (var property in catalog.SettingsOf(bucket).Keys.Order())
        {
            if (property == Vocabulary.AppTriggers)
                yield return SetTriggers(bucket, catalog.RulesOf(bucket).Triggers);
            else if (!settings.Any(one => one.PropertyId == property))
                yield return new SetValue(content.Key, 0, property, null);
        }
        foreach (var setting in settings)
            yield return setting;
    }

    public static FilesResult<OpBody[]> Create(ObjectCatalog catalog, CreateBucket create, long nowMs)
    {
        var ops = create.Settings.Select(setting => Set(setting, BucketRules.None)).ToList();
        if (create.HasLock)
            ops.Add(new SetValue(Content(create.Bucket).Key, 0, Vocabulary.Lock, Value.OfText(ObjectLock.Enabled)));
        return ops.Select(static op => op.Failure).OfType<FilesFailed>().FirstOrDefault() is { } refusal ? refusal
            : Exists(catalog, create.Bucket, nowMs, [.. ops.Select(static op => op.Value!)]).ToArray();
    }

    public static FilesResult<SetValue> Set(SetBucket change, BucketRules rules)
    {
        try
        {
            var property = change.Setting.Property();
            var text = change.TagChange is { } tags ? tags.ApplyTo(rules.TextOf(property))
                : IsSmall(change.Text) ? rules.Checked(change.Bucket, property, change.Text) : change.Text;
            return IsSmall(text)
                ? new SetValue(Content(change.Bucket).Key, 0, property, text is null ? null : Value.OfText(text))
                : new FilesFailed(
                    FilesError.TooLarge, $"a bucket setting must have at most {FilesLimits.SettingBytesMax} bytes");
        }
        catch (Refusal refusal)
        {
            return new FilesFailed(FilesError.InvalidSetting, refusal.Message) { Code = refusal.Code };
        }
    }

    public static OpBody SetTriggers(string bucket, TriggerPrefixes triggers)
        => new SetValue(Content(bucket).Key, 0, Vocabulary.AppTriggers, Value.OfText(triggers.ToText()));

    public static OpBody SetLease(string bucket, TimeSpan lease)
        => new SetValue(Content(bucket).Key, 0, Vocabulary.WriteLease, Value.OfText(WriteLease.TextOf(lease)));

    public static OpBody SetRelay(string bucket, SpaceRelaySettings? relay)
        => new SetValue(Content(bucket).Key, 0, Vocabulary.Relay, relay is null ? null : Value.OfText(relay.ToText()));

    public static BucketInfo InfoOf(ObjectCatalog catalog, string bucket)
    {
        catalog.TryGetBucket(bucket, out var created);
        return InfoOf(bucket, Instant.FromUnixMilliseconds(created), catalog.RulesOf(bucket));
    }

    public static BucketInfo InfoOf(string bucket, Instant created, BucketRules rules) => new(bucket, created)
    {
        Tags = rules.TextOf(Vocabulary.Tags),
        Cors = rules.TextOf(Vocabulary.Cors),
        Rules = rules,
    };

    static bool IsSmall(string? text) => text is null || Vocabulary.ByteCount(text) <= FilesLimits.SettingBytesMax;

    static AtomContent Content(string bucket) => AtomContent.ChosenVertex(Vocabulary.App,
        Vocabulary.BucketAddress(bucket), 0, Vocabulary.Bucket, new BucketBody(bucket).ToArray());
}
