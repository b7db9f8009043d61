using System.Text.Json;
using QuilActors.Protocols.Services;

namespace QuilActors.Protocols.Tests.Services;

/// <summary>Ann's own policy allows all with all keys; Bob and Cy have none.</summary>
public sealed class KeyAccessTests
{
    const string KeyId = "alias/k", Plaintext = "c2VjcmV0";

    static readonly object Ours = new { app = "ours" }, Theirs = new { app = "theirs" };

    readonly Caller _root = new(new TableWorld(1), "kms");
    readonly Caller _iam, _ann, _bob, _cy;

    public KeyAccessTests()
    {
        _iam = _root with { Service = "iam" };
        (_ann, _bob, _cy) = (_root with { User = "ann" }, _root with { User = "bob" }, _root with { User = "cy" });
        foreach (var name in (string[])["ann", "bob", "cy"])
            _iam.Do("CreateUser", new { UserName = name });
        GiveOwn("ann", "Allow", "kms:*");
        _root.Do("CreateKey", new { AliasName = KeyId });
    }

    [Fact]
    public void The_policy_of_a_key_says_whether_those_of_users_count_and_never_locks_the_root_key_out()
    {
        Assert.Equal((true, false), (Encrypts(_ann), Encrypts(_bob)));
        Put(Say("Allow", "user/bob", "kms:Encrypt"));
        Assert.Equal((true, false, true), (Encrypts(_root), Encrypts(_ann), Encrypts(_bob)));
        Assert.Empty(_ann.Do("DescribeKeys")["Keys"]!.AsArray());
        _ann.Refuses(Refusal.Denied, "PutKeyPolicy", new { KeyId, Policy = Document(Say("Allow", "root", "*")) });
        _bob.Refuses(Refusal.Denied, "DisableKey", new { KeyId });
        Put(Say("Allow", "root", "kms:*"), Say("Deny", "user/ann", "kms:Enc*"));
        Assert.Equal((false, false), (Encrypts(_ann), Encrypts(_bob)));
        Assert.Contains("Deny", $"{_ann.Do("GetKeyPolicy", new { KeyId })["Policy"]}", StringComparison.Ordinal);
        Put(Say("Deny", "root", "*"));
        Assert.True(Encrypts(_root));
    }

    [Fact]
    public void A_condition_on_the_context_is_met_only_by_what_the_ciphertext_is_bound_to()
    {
        var onOurs = new { StringEquals = new Dictionary<string, string> { ["kms:EncryptionContext:app"] = "ours" } };
        var policy = Document(Say("Allow", "user/bob", "kms:*", onOurs));
        _root.Do("PutKeyPolicy", new { KeyId, Policy = policy });
        Assert.Equal((true, false, false), (Encrypts(_bob, Ours), Encrypts(_bob, Theirs), Encrypts(_bob)));
        var blob = $"{_root.Do("Encrypt", new { KeyId, Plaintext, EncryptionContext = Theirs })["CiphertextBlob"]}";
        _bob.Refuses(Refusal.Denied, "Decrypt", new { CiphertextBlob = blob, EncryptionContext = Theirs });
        _bob.Refuses("InvalidCiphertextException", "Decrypt", new { CiphertextBlob = blob, EncryptionContext = Ours });

        _root.Do("CreateKey",
            new { AliasName = "alias/mac", KeySpec = "HMAC_256", KeyUsage = "GENERATE_VERIFY_MAC", Policy = policy });
        _bob.Refuses(Refusal.Denied, "GenerateMac",
            new { KeyId = "alias/mac", Message = Plaintext, MacAlgorithm = "HMAC_SHA_256", EncryptionContext = Ours });
    }

    [Theory]
    [InlineData("""{"Effect":"Allow","Action":"kms:*","Resource":"*"}""")]
    [InlineData("""{"Effect":"Allow","Principal":"*","Action":"s3:*","Resource":"*"}""")]
    [InlineData("""{"Effect":"Allow","Principal":"*","Action":"*","Resource":"arn:aws:s3:::b"}""")]
    [InlineData("""{"Effect":"Allow","Principal":{"AWS":"000000000001"},"Action":"*","Resource":"*"}""")]
    [InlineData("""
        {"Effect":"Deny","Principal":"*","Action":"*","Resource":"*","Condition":{"StringLike":{"s3:prefix":"a"}}}
        """)]
    public void A_policy_that_cannot_be_kept_is_refused(string statement)
    {
        var input = new { KeyId, Policy = $$"""{"Statement":{{statement}}}""" };
        _root.Refuses("MalformedPolicyDocumentException", "PutKeyPolicy", input);
        _root.Refuses("MalformedPolicyDocumentException", "CreateKey", input);
    }

    [Fact]
    public void A_grant_allows_its_operations_to_its_user_until_it_is_revoked_or_denied()
    {
        var wish = new { KeyId, Name = "n", GranteePrincipal = Arn("user/bob"), Operations = "Encrypt" };
        var id = $"{_ann.Do("CreateGrant", wish)["GrantId"]}";
        Assert.Equal(id, $"{_ann.Do("CreateGrant", wish)["GrantId"]}");
        Assert.Equal((true, false), (Encrypts(_bob), Encrypts(_cy)));
        _bob.Refuses(Refusal.Denied, "GenerateDataKey", new { KeyId, NumberOfBytes = 8 });
        _bob.Refuses(Refusal.Denied, "CreateGrant", wish);
        _bob.Refuses(Refusal.Denied, "RetireGrant", new { KeyId, GrantId = id });
        GiveOwn("bob", "Deny", "kms:Encrypt");
        Assert.False(Encrypts(_bob));
        _iam.Do("DeleteUserPolicy", new { UserName = "bob", PolicyName = "p" });
        Assert.True(Encrypts(_bob));
        _ann.Do("RevokeGrant", new { KeyId, GrantId = id });
        Assert.False(Encrypts(_bob));
        _ann.Refuses("NotFoundException", "RevokeGrant", new { KeyId, GrantId = id });
        _ann.Refuses("InvalidArnException", "CreateGrant", wish with { GranteePrincipal = Arn("user/nobody") });
        _ann.Refuses("InvalidGrantTokenException", "RetireGrant", new { GrantToken = "x" });
    }

    [Fact]
    public void A_share_without_operations_has_those_that_compute_and_needs_the_right_to_make_grants()
    {
        var wish = new { KeyId, GranteePrincipal = "bob" };
        _cy.Refuses(Refusal.Denied, "ShareKey", wish);
        _ann.Do("ShareKey", wish);
        Assert.Equal((true, false), (Encrypts(_bob), Encrypts(_cy)));
        _bob.Do("DescribeKey", new { KeyId });
        _bob.Refuses(Refusal.Denied, "ShareKey", wish with { GranteePrincipal = "cy" });
    }

    [Fact]
    public void Who_passes_a_grant_on_gives_no_more_than_it_has()
    {
        _root.Do("CreateGrant", Grant("bob", new { EncryptionContextSubset = Ours }, "Encrypt", "CreateGrant"));
        Assert.Equal((true, false), (Encrypts(_bob, new { app = "ours", more = "x" }), Encrypts(_bob, Theirs)));
        _bob.Refuses(Refusal.Denied, "CreateGrant", Grant("cy", null, "Encrypt"));
        _bob.Refuses(Refusal.Denied, "CreateGrant", Grant("cy", new { EncryptionContextSubset = Ours }, "Decrypt"));
        var token = _bob.Do("CreateGrant", Grant("cy", new { EncryptionContextEquals = Ours }, "Encrypt"));
        Assert.Equal((true, false), (Encrypts(_cy, Ours), Encrypts(_cy, new { app = "ours", more = "x" })));
        _bob.Do("RetireGrant", token);
        Assert.False(Encrypts(_cy, Ours));
    }

    [Fact]
    public void Grants_outlive_neither_their_user_nor_their_key()
    {
        _root.Do("CreateGrant", Grant("cy", null, "Encrypt"));
        Put(Say("Allow", "root", "*"));
        _iam.Do("DeleteUser", new { UserName = "cy" });
        _iam.Do("CreateUser", new { UserName = "cy" });
        Assert.False(Encrypts(_cy));
        _root.Do("ScheduleKeyDeletion", new { KeyId, PendingWindowInDays = 7 });
        _root.Skip(8 * 86_400);
        Assert.Equal(0, _root.Node.Log.Rows.CountUnder("key"));
    }

    [Fact]
    public void A_key_policy_names_existing_users_in_any_case_and_allows_no_namesake()
    {
        object[] statements = [Say("Allow", "root", "*"), Say("Allow", "user/cy", "*"), Say("Deny", "user/ANN", "*")];
        Put(statements);
        Assert.Equal((true, false), (Encrypts(_cy), Encrypts(_ann)));
        Assert.Equal(Document(statements), $"{_root.Do("GetKeyPolicy", new { KeyId })["Policy"]}");
        _iam.Do("DeleteUser", new { UserName = "cy" });
        _root.Refuses("MalformedPolicyDocumentException", "PutKeyPolicy", new { KeyId, Policy = Document(statements) });
        _iam.Do("CreateUser", new { UserName = "cy" });
        Assert.False(Encrypts(_cy));
        Put(statements);
        Assert.True(Encrypts(_cy));
    }

    static string Document(params object[] statements) => JsonSerializer.Serialize(new { Statement = statements });

    static object Grant(string user, object? constraints, params string[] operations) => new
    {
        KeyId,
        GranteePrincipal = user,
        RetiringPrincipal = "bob",
        Operations = operations,
        Constraints = constraints,
    };

    static bool Encrypts(Caller caller, object? context = null)
    {
        var answer = caller.Ask("Encrypt", new { KeyId, Plaintext, EncryptionContext = context });
        Assert.True(!answer.IsRefusal || answer.Code == Refusal.Denied, answer.Code);
        return !answer.IsRefusal;
    }

    string Arn(string principal) => _root.World.Account.Arn("iam", principal);

    object Say(string effect, string principal, string action, object? condition = null) => new
    {
        Effect = effect,
        Principal = new { AWS = Arn(principal) },
        Action = action,
        Resource = "*",
        Condition = condition,
    };

    void Put(params object[] statements) => _root.Do("PutKeyPolicy", new { KeyId, Policy = Document(statements) });

    void GiveOwn(string user, string effect, string action) => _iam.Do("PutUserPolicy", new
    {
        UserName = user,
        PolicyName = "p",
        PolicyDocument = Document(new { Effect = effect, Action = action, Resource = "*" }),
    });
}
