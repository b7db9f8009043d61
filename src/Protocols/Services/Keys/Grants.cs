using System.Text.Json.Nodes;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Services.Keys;

/// <summary>A KMS grant of some operations on a key to one user or role. It does not pass to a later one of the same
/// name.</summary>
/// <param name="Context">Pairs that an encryption context must have.</param>
/// <param name="IsExact">The context must have no other pairs.</param>
sealed record GrantRow(
    string Id, string Name, string User, string UserId, string[] Operations, Dictionary<string, string> Context,
    bool IsExact, string? Retirer, string? RetirerId, long Created)
{
    public bool Fits(IReadOnlyDictionary<string, string> context) => (!IsExact || context.Count == Context.Count)
        && Context.All(pair => context.GetValueOrDefault(pair.Key) == pair.Value);

    /// <summary>Whether the other one allows nothing that this one does not.</summary>
    public bool Covers(GrantRow other)
        => other.Operations.All(Operations.Contains) && Fits(other.Context) && (other.IsExact || !IsExact);
}

/// <summary>The grants of one key. They take effect on all nodes immediately, so grant tokens are only
/// identifiers.</summary>
sealed class Grants(TableTransaction tx, KeyRow key)
{
    const int EachMax = 1_000, PairsMax = 8, PairCharsMax = 384;
    const string Exact = "EncryptionContextEquals", Subset = "EncryptionContextSubset";

    /// <summary>The operations that take an encryption context.</summary>
    public static readonly string[] ContextOperations =
    [
        "Encrypt", "Decrypt", "ReEncryptFrom", "ReEncryptTo", "GenerateDataKey", "GenerateDataKeyWithoutPlaintext",
        "GenerateDataKeyPair", "GenerateDataKeyPairWithoutPlaintext",
    ];

    static readonly string[] Operations =
    [
        .. ContextOperations, "Sign", "Verify", "GetPublicKey", "GenerateMac", "VerifyMac", "DeriveSharedSecret",
        "DescribeKey",
        "CreateGrant", "RetireGrant",
    ];

    string Prefix => $"key-grant/{key.Id}/";

    string[] Usual => key.Usage switch
    {
        "SIGN_VERIFY" => ["DescribeKey", "Sign", "Verify", "GetPublicKey"],
        "GENERATE_VERIFY_MAC" => ["DescribeKey", "GenerateMac", "VerifyMac"],
        "KEY_AGREEMENT" => ["DescribeKey", "DeriveSharedSecret", "GetPublicKey"],
        _ => ["DescribeKey", .. ContextOperations, "GetPublicKey"],
    };

    /// <summary>All sessions of a role share its grants.</summary>
    string? CallerId => Principal.RoleOf(tx.User) is { } role
        ? Roles.Table.Find(tx, role)?.Id : Users.Find(tx, tx.User)?.Id;

    IEnumerable<GrantRow> Own => CallerId is { } id ? tx.All<GrantRow>($"{Prefix}{id}/") : [];

    /// <summary>The ids of the key and of the grant that a token names.</summary>
    public static (string Key, string Grant) Named(string token) => token.Split('_') is [var id, var grant]
        ? (id, grant) : throw new Refusal("InvalidGrantTokenException", "the grant token is invalid");

    /// <summary>Never allows CreateGrant, which <see cref="MayDelegate"/> checks.</summary>
    public bool Allow(string action, IReadOnlyDictionary<string, string> context) => action != "CreateGrant"
        && Own.Any(grant
            => grant.Operations.Contains(action) && (!ContextOperations.Contains(action) || grant.Fits(context)));

    public bool MayDelegate(GrantRow wanted)
        => Own.Any(grant => grant.Operations.Contains("CreateGrant") && grant.Covers(wanted));

    /// <summary>The condition keys of CreateGrant.</summary>
    public RequestKeys KeysOf(GrantRow wanted) => new(name => name switch
    {
        "kms:grantoperations" => wanted.Operations,
        "kms:granteeprincipal" => [ArnOf(wanted.User)],
        _ => null,
    });

    /// <summary>The grant that is asked for; its users are looked up only by <see cref="Create"/>.</summary>
    /// <param name="isShare">If no operations are listed, grant all cryptographic operations of the key.</param>
    public GrantRow Read(Input input, bool isShare)
    {
        var named = input.Texts("Operations");
        var operations = (isShare && named.Count == 0 ? Usual.AsEnumerable() : named).Select(name => Array.Find(
            Operations, known => known.Equals(name, StringComparison.OrdinalIgnoreCase))).Distinct().ToArray();
        if (operations.Length == 0 || operations.Contains(null))
            throw Input.Wrong("Operations", $"one or more of {string.Join(", ", Operations)}");
        var limits = Policy.Only(input.Object("Constraints"), Exact, Subset);
        var context = limits.Map(limits.Has(Exact) ? Exact : Subset, PairCharsMax);
        if ((limits.Has(Exact) && limits.Has(Subset)) || context.Count > PairsMax
            || context.Keys.Any(name => name.Length > PairCharsMax))
            throw Input.Wrong("Constraints", $"one of {Exact} and {Subset}, with at most {PairsMax} pairs");
        if (context.Count > 0 && key.Spec != KeySpec.Symmetric)
            throw Input.Wrong("Constraints", "absent: only a symmetric key for encryption has contexts");
        return new GrantRow("", input.Has("Name") ? input.Name("Name", 256, ":/_-") : "",
            input.Required("GranteePrincipal"), "", operations!, context, limits.Has(Exact),
            input.Text("RetiringPrincipal"), null, tx.Now);
    }

    /// <summary>Idempotent for a named grant with the same parameters.</summary>
    public JsonObject Create(GrantRow wanted)
    {
        var (user, retirer) = (User(wanted.User), wanted.Retirer is null ? null : User(wanted.Retirer));
        var grant = tx.All<GrantRow>($"{Prefix}{user.Id}/").FirstOrDefault(known => known.Name.Length > 0
            && (known.Name, known.RetirerId) == (wanted.Name, retirer?.Id)
            && known.Covers(wanted) && wanted.Covers(known));
        if (grant is null)
        {
            tx.RequireFewer(Prefix, EachMax, "grants per key");
            tx.RequireAdminSpace();
            grant = wanted with
            {
                Id = Convert.ToHexStringLower(tx.RandomBytes(32)),
                User = user.Name,
                UserId = user.Id,
                Retirer = retirer?.Name,
                RetirerId = retirer?.Id,
            };
            tx.Put(RowOf(grant), grant);
        }
        return new() { ["GrantId"] = grant.Id, ["GrantToken"] = $"{key.Id}_{grant.Id}" };
    }

    public JsonObject List(Input input)
    {
        var (id, grantee) = (input.Text("GrantId"), input.Text("GranteePrincipal"));
        grantee = grantee is null ? null : Principals.Find(tx, grantee)?.Name ?? grantee.Split('/')[^1];
        var (grants, next) = tx.Page<GrantRow>(Prefix, input.Text("Marker"), input.Number("Limit", 1, EachMax) ?? 50,
            grant => (id ?? grant.Id) == grant.Id
                && grant.User.Equals(grantee ?? grant.User, StringComparison.OrdinalIgnoreCase));
        return new() { ["Grants"] = grants.ToJson(View), ["NextMarker"] = next, ["Truncated"] = next is not null };
    }

    public GrantRow Find(string id) => tx.Rows.Under(Prefix)
        .FirstOrDefault(row => row.Key.EndsWith("/" + id, StringComparison.Ordinal)) is { } found
        ? tx.Read<GrantRow>(found) : throw new Refusal("NotFoundException", $"the key has no grant {id}");

    /// <summary>Whether the grant itself lets the caller end it.</summary>
    public bool MayRetire(GrantRow grant) => CallerId is { } id
        && (grant.RetirerId == id || (grant.UserId == id && grant.Operations.Contains("RetireGrant")));

    public void Remove(GrantRow grant) => tx.Remove(RowOf(grant));

    public void RemoveAll() => tx.Discard(Prefix);

    string RowOf(GrantRow grant) => $"{Prefix}{grant.UserId}/{grant.Id}";

    Principal User(string principal) => Principals.Find(tx, principal) is { IsRoot: false } found
        && !found.Name.Contains('/', StringComparison.Ordinal) ? found : throw new Refusal(
            "InvalidArnException", $"there is no user or role {principal}; `quil access ls` shows all users");

    string ArnOf(string name) => (Principals.Find(tx, name) ?? new Principal(name, "", 0)).Arn(tx.Account.Number);

    JsonObject View(GrantRow grant) => new()
    {
        ["KeyId"] = KeyRow.ArnOf(tx.Account, key.Id),
        ["GrantId"] = grant.Id,
        ["Name"] = grant.Name,
        ["CreationDate"] = grant.Created / 1e3,
        ["GranteePrincipal"] = ArnOf(grant.User),
        ["RetiringPrincipal"] = grant.Retirer is null ? null : ArnOf(grant.Retirer),
        ["IssuingAccount"] = tx.Account.Arn("iam", "root"),
        ["Operations"] = grant.Operations.ToJson(name => name),
        ["Constraints"] = grant.Context.Count == 0 && !grant.IsExact ? null : new JsonObject
        {
            [grant.IsExact ? Exact : Subset] = new JsonObject(
                grant.Context.Select(pair => KeyValuePair.Create(pair.Key, (JsonNode?)pair.Value))),
        },
    };
}
