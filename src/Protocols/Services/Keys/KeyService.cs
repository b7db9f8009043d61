using System.Text.Json.Nodes;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Services.Keys;

/// <summary>A key without its material. Times are milliseconds since 1970, 0 for never.</summary>
sealed record KeyRow(
    string Id, string Spec, string Usage, string Description, string State, long Created, long Version,
    Dictionary<string, string> Tags, long Deletion = 0, long RotationDays = 0, long Rotation = 0)
{
    public const string Enabled = "Enabled", Disabled = "Disabled", PendingDeletion = "PendingDeletion";

    public static string ArnOf(Account account, string id) => account.Arn("kms", KeyService.Prefix + id);

    /// <summary>The time of its alarm. A key that is not enabled does not rotate.</summary>
    internal long Due => State == Enabled ? Rotation : Deletion;
}

sealed record AliasRow(string Name, string KeyId, long Created, long Changed);

/// <summary>KMS key management: keys, states and aliases. <see cref="KeyWork"/> has the cryptography.</summary>
sealed class KeyService(TableTransaction tx, Input input)
{
    public const string Alarm = "key", Lend = "LendKey", Keep = "KeepKey", Prefix = "key/";

    const string AliasPrefix = "alias/", PolicyName = "default";
    const int KeysMax = 100_000, AliasesEachMax = 50, VersionsOnDemandMax = 1_000, DescriptionCharsMax = 8_192;
    const long DayMs = 86_400_000;

    public static IEnumerable<KeyValuePair<string, string>> TagsIn(Input input) => input.Objects("Tags").Select(tag
        => KeyValuePair.Create(tag.Required("TagKey"), tag.Text("TagValue", Labels.ValueCharsMax) ?? ""));

    public static void OnAlarm(TableTransaction tx, string id)
    {
        var (service, key) = (new KeyService(tx, default), tx.Get<KeyRow>(Prefix + id)!);
        if (key.State == KeyRow.PendingDeletion)
            service.Destroy(key);
        else
            service.Rotate(key with { Rotation = tx.Now + (key.RotationDays * DayMs) });
    }

    public JsonObject Run(string action)
    {
        // An unknown operation is reported before its parameters. A refusal rolls the changes back.
        var output = Dispatch(action, Operations.ActionOf("kms", action));
        input.Accept(action, KeyWork.Parameters);
        return output;
    }

    JsonObject Dispatch(string action, string right) => action switch
    {
        "DescribeKey" => new() { ["KeyMetadata"] = View(Key(action)) },
        "ListKeys" => List(action, "Keys", Prefix,
            (KeyRow key) => new() { ["KeyId"] = key.Id, ["KeyArn"] = ArnOf(key) }),
        "DescribeKeys" => List<KeyRow>(right, "Keys", Prefix, Summary, key => Allows(key, right, [])),
        "EnableKey" => Save(Kept(Key(action)) with { State = KeyRow.Enabled }),
        "DisableKey" => Save(Kept(Key(action)) with { State = KeyRow.Disabled }),
        "UpdateKeyDescription"
            => Save(Kept(Key(action)) with { Description = input.Text("Description", DescriptionCharsMax) ?? "" }),
        "ScheduleKeyDeletion" => ScheduleDeletion(Kept(Key(action)), input.Number("PendingWindowInDays", 7, 30) ?? 30),
        "CancelKeyDeletion" => Key(action) is { State: KeyRow.PendingDeletion } key
            ? Save(key with { State = KeyRow.Disabled, Deletion = 0 })
            : throw new Refusal("KMSInvalidStateException", "the key is not pending deletion"),
        "EnableKeyRotation" => RotateEvery(Rotating(action), input.Number("RotationPeriodInDays", 90, 2_560) ?? 365),
        "DisableKeyRotation" => RotateEvery(Rotating(action), 0),
        "GetKeyRotationStatus" => RotationOf(Key(action)),
        "RotateKeyOnDemand" => Rotating(action) is { Version: < VersionsOnDemandMax } key ? Rotate(key)
            : throw new Refusal(Refusal.OverLimit, $"the key has {VersionsOnDemandMax} versions"),
        "TagResource" when Kept(Key(action)) is var key => Save(key with { Tags = key.Tags.Tagged(TagsIn(input)) }),
        "UntagResource" when Kept(Key(action)) is var key
            => Save(key with { Tags = key.Tags.Without(input.Texts("TagKeys")) }),
        "ListResourceTags" when Key(action).Tags is var tags
            => Page("Tags", tags.Keys, name => new JsonObject { ["TagKey"] = name, ["TagValue"] = tags[name] }),
        "CreateAlias" or "UpdateAlias" or "DeleteAlias" => ChangeAlias(action),
        "ListAliases" when input.Has("KeyId")
            => Page("Aliases", AliasesOf(Key(action)), name => View(tx.Get<AliasRow>(name)!)),
        "ListAliases" => List<AliasRow>(action, "Aliases", AliasPrefix, View),
        "GetKeyPolicy" => new() { ["Policy"] = PolicyOf(Key(action)).Text, ["PolicyName"] = PolicyName },
        "PutKeyPolicy" => PutPolicy(Key(action)),
        "ListKeyPolicies" when Key(action) is var _ => Page("PolicyNames", [PolicyName], name => name),
        "ListGrants" => new Grants(tx, Key(action)).List(input),
        "CreateGrant" => CreateGrant(Find(input.Required("KeyId")), isShare: false),
        // An extension: a grant that needs no list of operations.
        "ShareKey" => CreateGrant(Find(input.Required("KeyId")), isShare: true),
        "RevokeGrant" or "RetireGrant" => EndGrant(action),
        _ => throw Refusal.UnknownAction(action),
    };

    /// <summary>Returns the key material to a node for one operation, if the key is enabled and the caller is
    /// authorised.</summary>
    public JsonObject LendKey()
    {
        var key = Key(input.Required("For"), context: input.Map("Context", KeyWork.ContextCharsMax));
        if (input.Text("Expected") is { } expected && Find(expected).Id != key.Id)
            throw new Refusal("IncorrectKeyException", "the ciphertext was encrypted with another key");
        var version = input.Number("Version", 0, uint.MaxValue) ?? key.Version;
        return new()
        {
            ["Id"] = Usable(key).Id,
            ["Spec"] = key.Spec,
            ["Usage"] = key.Usage,
            ["Version"] = version,
            ["Material"] = tx.Get<string>(MaterialOf(key) + version) ?? throw KeyWork.NoCiphertext(),
        };
    }

    /// <summary>CreateKey, with the material that the caller's node made.</summary>
    public JsonObject KeepKey()
    {
        var (spec, usage) = KeySpec.Asked(input);
        var keys = RequestKeys.None.With("kms:KeySpec", spec.Name).With("kms:KeyUsage", usage);
        tx.Authorize("kms:CreateKey", "*", keys);
        tx.RequireFewer(Prefix, KeysMax, "keys");
        if (input.Text("Origin") is not (null or "AWS_KMS") || input.Flag("MultiRegion"))
            throw new Refusal("UnsupportedOperationException", "external and multi-region keys are not supported");
        var key = new KeyRow(tx.NewId(), spec.Name, usage, input.Text("Description", DescriptionCharsMax) ?? "",
            KeyRow.Enabled, tx.Now, 1, Labels.Tagged([], TagsIn(input)));
        if (key.Tags.Count > 0)
            tx.RequireNotDenied("kms:TagResource", ArnOf(key), keys);
        tx.Put(MaterialOf(key) + key.Version, input.Bytes("Material", int.MaxValue));
        Save(key);
        // An extension: create the key and its alias atomically.
        if (input.Has("AliasName"))
            ChangeAlias("CreateAlias", key.Id);
        if (input.Has("Policy"))
            PutPolicy(key);
        return new() { ["KeyMetadata"] = View(key) };
    }

    /// <summary>Requires that policies allow the caller these actions with any encryption context. Grants do not
    /// count, since they have their own rules for delegation.</summary>
    /// <returns>The key's ARN.</returns>
    public string AuthorizeDelegation(string name, IEnumerable<string> actions)
    {
        var key = Find(name);
        return actions.FirstOrDefault(action => !new KeyPolicy(tx, key).AlwaysAllows(action)) is { } lacking
            ? throw Denied(key, lacking) : ArnOf(key);
    }

    /// <summary>Decides about an operation without carrying it out.</summary>
    public Decision Decide(string name, string action, Dictionary<string, string> context, RequestKeys keys)
        => Decide(Find(name), action, context, keys);

    static string MaterialOf(KeyRow key) => $"key-material/{key.Id}/";

    static string NamesOf(string id) => $"key-alias/{id}/";

    static KeyRow Kept(KeyRow key) => key.State != KeyRow.PendingDeletion ? key
        : throw new Refusal("KMSInvalidStateException", $"the key {key.Id} is pending deletion");

    static KeyRow Usable(KeyRow key) => Kept(key).State == KeyRow.Enabled ? key
        : throw new Refusal("DisabledException", $"the key {key.Id} is disabled");

    string ArnOf(KeyRow key) => KeyRow.ArnOf(tx.Account, key.Id);

    public IEnumerable<string> AliasesOf(KeyRow key)
        => tx.Rows.Under(NamesOf(key.Id)).Select(row => row.Key[NamesOf(key.Id).Length..]);

    /// <summary>By id, alias, or the ARN of either.</summary>
    KeyRow Find(string name)
    {
        var id = Behind(tx.Account.Arn("kms", ""), name);
        id = id.StartsWith(AliasPrefix, StringComparison.Ordinal) ? tx.Get<AliasRow>(id)?.KeyId : Behind(Prefix, id);
        return tx.Get<KeyRow>(Prefix + id) ?? throw new Refusal("NotFoundException", $"there is no key {name}");

        static string Behind(string front, string text)
            => text.StartsWith(front, StringComparison.Ordinal) ? text[front.Length..] : text;
    }

    KeyRow Key(string action, string? name = null, Dictionary<string, string>? context = null)
    {
        var key = Find(name ?? input.Required("KeyId"));
        return Allows(key, action, context ?? []) ? key : throw Denied(key, action);
    }

    bool Allows(KeyRow key, string action, Dictionary<string, string> context)
        => Decide(key, action, context, null).IsAllowed;

    Decision Decide(KeyRow key, string action, Dictionary<string, string> context, RequestKeys? keys)
        => new KeyPolicy(tx, key).Decide(action, context, () => new Grants(tx, key).Allow(action, context), keys);

    Refusal Denied(KeyRow key, string action) => new(Refusal.Denied,
        Policy.Denial(tx.User, "kms:" + action, ArnOf(key)) + ", given the key's policy and grants");

    KeyPolicy PolicyOf(KeyRow key) => input.Text("PolicyName") is null or PolicyName ? new KeyPolicy(tx, key)
        : throw new Refusal("NotFoundException", $"a key has one policy, named {PolicyName}");

    JsonObject PutPolicy(KeyRow key)
    {
        PolicyOf(key).Put(input);
        return [];
    }

    JsonObject CreateGrant(KeyRow key, bool isShare)
    {
        var grants = new Grants(tx, key);
        var wanted = grants.Read(input, isShare);
        if (!new KeyPolicy(tx, key)
            .Decide("CreateGrant", wanted.Context, () => grants.MayDelegate(wanted), grants.KeysOf(wanted)).IsAllowed)
            throw Denied(key, "CreateGrant");
        Usable(key);
        return NotDry(grants.Create(wanted));
    }

    JsonObject EndGrant(string action)
    {
        var (name, id) = action == "RetireGrant" && input.Text("GrantToken") is { } token
            ? Grants.Named(token) : (input.Required("KeyId"), input.Required("GrantId"));
        var key = action == "RevokeGrant" ? Key(action, name) : Find(name);
        var grants = new Grants(tx, key);
        var grant = grants.Find(id);
        if (action == "RetireGrant"
            && !new KeyPolicy(tx, key).Decide(action, grant.Context, () => grants.MayRetire(grant)).IsAllowed)
            throw Denied(key, action);
        grants.Remove(grant);
        return NotDry([]);
    }

    JsonObject NotDry(JsonObject output) => input.Flag("DryRun") ? throw KeyWork.DryRun() : output;

    KeyRow Rotating(string action) => Usable(Key(action)) is { Spec: KeySpec.Symmetric } key ? key
        : throw new Refusal("UnsupportedOperationException", "only symmetric encryption keys can be rotated");

    JsonObject RotateEvery(KeyRow key, long days) => Save(days == key.RotationDays ? key
        : key with { RotationDays = days, Rotation = days == 0 ? 0 : tx.Now + (days * DayMs) });

    public JsonObject Rotate(KeyRow key)
    {
        tx.Put(MaterialOf(key) + (key.Version + 1), tx.RandomBytes(KeySpec.Of(key.Spec).Bits / 8));
        return Save(key with { Version = key.Version + 1 });
    }

    JsonObject RotationOf(KeyRow key) => new()
    {
        ["KeyId"] = ArnOf(key),
        ["KeyRotationEnabled"] = key.Rotation > 0 && key.Deletion == 0,
        ["RotationPeriodInDays"] = key.Rotation > 0 ? key.RotationDays : null,
        ["NextRotationDate"] = key.Rotation > 0 ? key.Rotation / 1e3 : null,
    };

    JsonObject ScheduleDeletion(KeyRow key, long days)
    {
        key = key with { State = KeyRow.PendingDeletion, Deletion = tx.Now + (days * DayMs) };
        var view = Save(key);
        (view["KeyState"], view["DeletionDate"], view["PendingWindowInDays"]) = (key.State, key.Deletion / 1e3, days);
        return view;
    }

    void Destroy(KeyRow key)
    {
        foreach (var row in AliasesOf(key).Append(Prefix + key.Id))
            tx.Remove(row);
        tx.Discard(NamesOf(key.Id));
        tx.Discard(MaterialOf(key));
        new KeyPolicy(tx, key).Remove();
        new Grants(tx, key).RemoveAll();
        tx.Mirror(Resources.Key, key.Id, null);
    }

    JsonObject Save(KeyRow key)
    {
        tx.ClearAlarm(tx.Get<KeyRow>(Prefix + key.Id)?.Due ?? 0, Alarm, key.Id);
        if (key.Due > 0)
            tx.SetAlarm(key.Due, Alarm, key.Id);
        tx.Put(Prefix + key.Id, key);
        tx.Mirror(Resources.Key, key.Id, new()
        {
            ["osx:keyId"] = key.Id,
            ["os:Format"] = key.Spec,
            ["osx:keyState"] = key.State,
            ["osx:version"] = key.Version,
        });
        return new() { ["KeyId"] = ArnOf(key) };
    }

    JsonObject ChangeAlias(string action, string? target = null)
    {
        var name = input.Required("AliasName");
        if (!Input.IsName(name, 256, ":/_-") || name.Split('/') is not ["alias", not ("" or "aws"), ..])
            throw new Refusal("InvalidAliasNameException",
                "an alias must be alias/ followed by letters, digits, ':', '/', '_' or '-'; alias/aws is reserved");
        tx.Authorize("kms:" + action, tx.Account.Arn("kms", name));
        var old = tx.Get<AliasRow>(name);
        if (old is null != (action == "CreateAlias"))
            throw old is null ? new Refusal("NotFoundException", $"there is no {name}")
                : new Refusal("AlreadyExistsException", $"{name} exists");
        var former = old is null ? null : Key(action, old.KeyId);
        tx.Remove(NamesOf(old?.KeyId ?? "") + name);
        tx.Remove(name);
        if (action == "DeleteAlias")
            return [];
        var key = Kept(Key(action, target ?? input.Required("TargetKeyId")));
        if (former is not null
            && (former.Usage, KeySpec.Of(former.Spec).IsPair) != (key.Usage, KeySpec.Of(key.Spec).IsPair))
            throw Input.Wrong("TargetKeyId", "a key of the same kind and usage as the current target");
        tx.RequireFewer(NamesOf(key.Id), AliasesEachMax, "aliases per key");
        tx.PutIndex(NamesOf(key.Id) + name);
        tx.Put(name, new AliasRow(name, key.Id, old?.Created ?? tx.Now, tx.Now));
        return [];
    }

    JsonObject List<T>(string right, string field, string prefix, Func<T, JsonObject> view, Func<T, bool>? shown = null)
    {
        tx.Authorize("kms:" + right, "*");
        var (items, next) = tx.Page(prefix, input.Text("Marker"), input.Number("Limit", 1, 1_000) ?? 100, shown);
        return new() { [field] = items.ToJson(view), ["NextMarker"] = next, ["Truncated"] = next is not null };
    }

    JsonObject Page(string field, IEnumerable<string> names, Func<string, JsonNode?> view)
    {
        var (marker, size) = (input.Text("Marker"), (int)(input.Number("Limit", 1, 1_000) ?? 100));
        var rest = names.Where(name => string.CompareOrdinal(name, marker) >= 0).Order(StringComparer.Ordinal).ToList();
        var next = rest.ElementAtOrDefault(size);
        return new() { [field] = rest.Take(size).ToJson(view), ["NextMarker"] = next, ["Truncated"] = next != null };
    }

    JsonObject Summary(KeyRow key)
    {
        var view = View(key);
        (view["Aliases"], view["Version"]) = (AliasesOf(key).ToJson(name => name), key.Version);
        return view;
    }

    JsonObject View(KeyRow key) => KeySpec.Of(key.Spec).Describe(key.Usage, new()
    {
        ["AWSAccountId"] = tx.Account.Number,
        ["KeyId"] = key.Id,
        ["Arn"] = ArnOf(key),
        ["CreationDate"] = key.Created / 1e3,
        ["Enabled"] = key.State == KeyRow.Enabled,
        ["Description"] = key.Description,
        ["KeyState"] = key.State,
        ["DeletionDate"] = key.Deletion > 0 ? key.Deletion / 1e3 : null,
        ["Origin"] = "AWS_KMS",
        ["KeyManager"] = "CUSTOMER",
        ["MultiRegion"] = false,
    });

    JsonObject View(AliasRow alias) => new()
    {
        ["AliasName"] = alias.Name,
        ["AliasArn"] = tx.Account.Arn("kms", alias.Name),
        ["TargetKeyId"] = alias.KeyId,
        ["CreationDate"] = alias.Created / 1e3,
        ["LastUpdatedDate"] = alias.Changed / 1e3,
    };
}
