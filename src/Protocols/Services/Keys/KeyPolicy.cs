using System.Globalization;
using QuilActors.Protocols.Os.Access;
using QuilActors.Protocols.Os.Services;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Services.Keys;

/// <summary>Authorises operations on one KMS key. A Deny in the key policy or a user policy wins. Otherwise the user
/// needs an Allow in the key policy, a grant, or an Allow in a user policy if the key policy allows the account. The
/// root key may do everything, so no key can be locked permanently.</summary>
sealed class KeyPolicy(TableTransaction tx, KeyRow key)
{
    const int CharsMax = 32 << 10;
    const string ContextKey = "kms:encryptioncontext:";

    static readonly string[] Keys =
    [
        "aws:username", "aws:principalarn", "aws:principalaccount", "kms:calleraccount", "aws:currenttime",
        "aws:epochtime", ContextKey,
    ];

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
        var text = input.Required("Policy", CharsMax);
        try
        {
            var rules = Read(text);
            if (!rules.IsOf(tx.Account.Number))
                throw Input.Wrong("a principal", $"in this network's account, {tx.Account.Number}");
            var named = rules.All.SelectMany(rule => rule.NamedUsers);
            if (named.FirstOrDefault(name => Users.Find(tx, name) is null) is { } unknown)
                throw new Refusal(Refusal.Invalid, $"there is no user {unknown}; create it or remove the principal");
            DenyCheck.Require(rules.Statements, tx.Account.Number, Refusal.Invalid);
        }
        catch (Refusal wrong)
        {
            throw new Refusal("MalformedPolicyDocumentException", wrong.Message);
        }
        tx.RequireSpace();
        tx.Put(Row, new StoredPolicy(text, Users.Version(tx)).Encode());
    }

    public void Remove() => tx.Remove(Row);

    /// <param name="action">Without the name of the service.</param>
    /// <param name="context">The encryption context; may be empty.</param>
    /// <param name="isGranted">Checks grants; called only if no policy decides.</param>
    public bool Allows(string action, IReadOnlyDictionary<string, string> context, Func<bool> isGranted)
    {
        if (tx.User == Call.Root)
            return true;
        var own = Policy.Judge(Users.PoliciesOf(tx, tx.User), "kms:" + action, Arn);
        // Most keys have no policy of their own, and nothing needs to be read for them.
        var ruling = Stored is not { } stored ? own : Judge(Read(stored.Document).All, stored.Version, own,
            new AccessRequest(tx.User, "kms:" + action, Arn, name => ValueOf(name, context))
            {
                PredecessorDeleted = Users.Find(tx, tx.User)?.PredecessorDeleted ?? long.MaxValue,
            });
        return ruling == Ruling.Allow || (ruling == Ruling.Silent && isGranted());
    }

    /// <summary>Whether the action is allowed, and no Deny could apply to the user under any condition.</summary>
    public bool AlwaysAllows(string action) => tx.User == Call.Root
        || (Allows(action, new Dictionary<string, string>(), static () => false)
            && !Read(Text).All.Exists(rule => !rule.Statement.Allows && rule.IsAbout(tx.User, isNamesake: false)
                && rule.Statement.Covers("kms:" + action, Arn, tx.User)));

    static Ruling Judge(List<PolicyRules.Rule> rules, long version, Ruling own, AccessRequest access)
    {
        if (own == Ruling.Allow
            && !rules.Exists(rule => rule.Statement.Allows && rule.Applies(access with { User = Call.Root }, version)))
            own = Ruling.Silent;
        return rules.Where(rule => rule.Applies(access, version))
            .Select(rule => rule.Statement.Ruling).Append(own).Max();
    }

    PolicyRules Read(string text) => new(
        text, new PolicyScope("kms", "Decrypt", Keys, resource => Statement.Matches(resource, Arn), "*, the key"));

    string? ValueOf(string name, IReadOnlyDictionary<string, string> context) => name switch
    {
        "aws:username" => tx.User,
        "aws:principalarn" => tx.Account.Arn("iam", "user/" + tx.User),
        "aws:principalaccount" or "kms:calleraccount" => tx.Account.Number,
        "aws:currenttime" => Labels.Time(tx.Now),
        "aws:epochtime" => (tx.Now / 1000).ToString(CultureInfo.InvariantCulture),
        _ => context.GetValueOrDefault(name[ContextKey.Length..]),
    };
}
