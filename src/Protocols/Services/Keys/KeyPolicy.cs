using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Services.Keys;

/// <summary>Authorises operations on one KMS key. A Deny in the key policy or a user policy wins. Otherwise the user
/// needs an Allow in the key policy, a grant, or an Allow in a user policy if the key policy allows the account. The
/// root key may do everything, so no key can be locked permanently.</summary>
sealed class KeyPolicy(TableTransaction tx, KeyRow key)
{
    const int CharsMax = 32 << 10;

    /// <summary>The policy document. The default one defers to user policies.</summary>
    public string Text => Stored?.Document ?? $$"""
        {"Version":"2012-10-17","Statement":[{"Effect":"Allow",
        "Principal":{"AWS":"{{tx.Account.Arn("iam", "root")}}"},"Action":"kms:*","Resource":"*"}]}
        """;

    string Row => "key-policy/" + key.Id;

    StoredPolicy? Stored => tx.Get<string>(Row) is { } text ? StoredPolicy.Decode(text) : null;

    string Arn => KeyRow.ArnOf(tx.Account, key.Id);

    public void Put(Input input)
    {
        var stored = ResourcePolicy.Prepare(tx, input.Required("Policy", CharsMax), PolicyScope.Key(Arn));
        tx.RequireAdminSpace();
        tx.Put(Row, stored);
    }

    public void Remove() => tx.Remove(Row);

    /// <param name="action">Without the name of the service.</param>
    /// <param name="context">The encryption context; may be empty.</param>
    /// <param name="isGranted">Checks grants; called only if no policy decides.</param>
    /// <param name="keys">Further condition keys, which take precedence.</param>
    public Decision Decide(
        string action, IReadOnlyDictionary<string, string> context, Func<bool> isGranted, RequestKeys? keys = null)
    {
        if (tx.User == Call.Root)
            return PolicyEngine.ForRoot;
        var policy = ResourcePolicy.InRow(tx, Row, () => PolicyScope.Key(Arn));
        var own = new RequestKeys(name => ValuesOf(name, action, context));
        var decision = tx.Decide(tx.User, "kms:" + action, Arn, keys?.Or(own) ?? own, policy);
        return decision.Result == PolicyDecision.Silent && isGranted() ? new(PolicyDecision.Allow, "a grant allows it")
            : decision;
    }

    /// <summary>Whether policies allow the action in every request of the user.</summary>
    public bool AlwaysAllows(string action)
        => Decide(action, new Dictionary<string, string>(), static () => false, Delegation.Keys).IsAllowed;

    string[]? ValuesOf(string name, string action, IReadOnlyDictionary<string, string> context)
        => ConditionKeys.StemOf(name) switch
        {
            ConditionKeys.EncryptionContext => RequestKeys.OfTag(context, name),
            "kms:encryptioncontextkeys" => [.. context.Keys],
            "kms:keyspec" => [key.Spec],
            "kms:keyusage" => [key.Usage],
            "kms:resourcealiases" => [.. new KeyService(tx, default).AliasesOf(key)],
            // No service creates grants on behalf of a user.
            "kms:grantisforawsresource" when action is "CreateGrant" or "ListGrants" or "RevokeGrant"
                => RequestKeys.One(false),
            _ => null,
        };
}
