using System.Security.Cryptography;
using System.Text.Json.Nodes;
using QuilActors.Crypto.Hashing;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Keys;

/// <summary>One version of a key, for one operation.</summary>
sealed record KeyMaterial(string Id, KeySpec Spec, string Usage, long Version, byte[] Material);

/// <summary>Runs a KMS operation on the node that received it. The service table authorises it and supplies the key
/// material. The cryptography runs here, so it does not delay the leader and no plaintext is sent between
/// nodes.</summary>
sealed class KeyWork(Call call, AccessKeyOwner signer, Account account, KeyPairCache shelf, Entropy entropy)
{
    public const int InputBytesMax = 256 << 10;

    internal const int ContextCharsMax = 8_192;

    const int PlainBytesMax = 4_096, CipherBytesMax = 6_144, RandomBytesMax = 1_024;

    /// <summary>Grant tokens and the lockout check need no code: a grant applies at once, and the root key cannot be
    /// locked out.</summary>
    internal const string Parameters = "KeyId Message MessageType SigningAlgorithm Signature Plaintext CiphertextBlob "
        + "EncryptionContext EncryptionAlgorithm KeySpec NumberOfBytes KeyPairSpec Mac MacAlgorithm PublicKey "
        + "KeyAgreementAlgorithm SourceKeyId SourceEncryptionContext SourceEncryptionAlgorithm DestinationKeyId "
        + "DestinationEncryptionContext DestinationEncryptionAlgorithm DryRun Limit Description KeyUsage "
        + "CustomerMasterKeySpec Origin MultiRegion Tags TagKeys AliasName TargetKeyId PendingWindowInDays "
        + "RotationPeriodInDays Policy PolicyName BypassPolicyLockoutSafetyCheck Name GranteePrincipal "
        + "RetiringPrincipal Operations Constraints GrantId GrantToken GrantTokens";

    readonly Input _input = Input.Parse(call.Input);

    /// <summary>Whether the network's level allows ciphertexts with keys of their own.</summary>
    internal bool SaltsKeys { get; init; }

    /// <summary>The calls to make to the service table, and a function that builds the response from their
    /// results.</summary>
    /// <exception cref="Refusal">From either step.</exception>
    public (Call[] Questions, Func<Answer[], Answer> Finish) Plan()
    {
        if (PlanLocalWork() is not { } plan)
            return ([call], static answers => answers[0]);
        _input.Accept(call.Action, Parameters);
        return plan;
    }

    /// <summary>Null for an operation that is left to the service table.</summary>
    (Call[], Func<Answer[], Answer>)? PlanLocalWork() => call.Action switch
    {
        "CreateKey" => ([Create()], static answers => answers[0]),
        "GenerateRandom" => ([], _ => Answer.Of(Random())),
        "Encrypt" => With(key => Encrypt(key, _input.Bytes("Plaintext", PlainBytesMax))),
        "Decrypt" => ([BorrowToOpen(call.Action, "")], answers => Done(Decrypt(answers[0]))),
        "ReEncrypt" => ([BorrowToOpen("ReEncryptFrom", "Source"), Borrow("ReEncryptTo", "Destination")],
            answers => Done(ReEncrypt(answers[0], Lent(answers[1])))),
        "GenerateDataKey" or "GenerateDataKeyWithoutPlaintext" => With(DataKey),
        "GenerateDataKeyPair" or "GenerateDataKeyPairWithoutPlaintext" => With(DataKeyPair),
        "Sign" or "Verify" => With(Signature),
        "GenerateMac" or "VerifyMac" => With(Mac),
        "GetPublicKey" => With(key => key.Spec.IsPair
            ? key.Spec.Describe(key.Usage, new() { ["PublicKey"] = Text(Use(key, pair => pair.Public)) })
            : throw new Refusal("UnsupportedOperationException", "a symmetric key has no public part")),
        "DeriveSharedSecret" => With(key => new()
        {
            ["KeyAgreementAlgorithm"] = Algorithm(key, KeySpec.Agrees, _input.Required("KeyAgreementAlgorithm")),
            ["SharedSecret"] = Text(Use(key, pair => pair.Agree(_input.Bytes("PublicKey", 8_192)))),
            ["KeyOrigin"] = "AWS_KMS",
        }),
        _ => null,
    };

    internal static Refusal NoCiphertext() => new("InvalidCiphertextException",
        "the ciphertext was modified, has a different encryption context, or belongs to an unknown key");

    internal static Refusal DryRun() => new("DryRunOperationException", "the request would have succeeded");

    static string Text(byte[] bytes) => Convert.ToBase64String(bytes);

    static KeyMaterial Lent(Answer answer)
    {
        var key = answer.Open();
        return new((string)key["Id"]!, KeySpec.Of((string)key["Spec"]!), (string)key["Usage"]!, (long)key["Version"]!,
            Convert.FromBase64String((string)key["Material"]!));
    }

    static string Algorithm(KeyMaterial key, string usage, string name)
        => key.Usage == usage && key.Spec.AlgorithmsFor(usage).Contains(name) ? name
            : throw new Refusal("InvalidKeyUsageException",
                $"the key is for {key.Usage} with {string.Join(", ", key.Spec.AlgorithmsFor(key.Usage))}");

    (Call[], Func<Answer[], Answer>) With(Func<KeyMaterial, JsonObject> work)
        => ([Borrow(call.Action, "")], answers => Done(Lent(answers[0]), work));

    Answer Done(KeyMaterial key, Func<KeyMaterial, JsonObject> work)
    {
        var output = work(key);
        output["KeyId"] = ArnOf(key);
        return Done(output);
    }

    Answer Done(JsonObject output) => _input.Flag("DryRun") ? throw DryRun() : Answer.Of(output);

    string ArnOf(KeyMaterial key) => KeyRow.ArnOf(account, key.Id);

    T Use<T>(KeyMaterial key, Func<KeyPair, T> use) => shelf.Use(key.Spec, key.Material, use);

    Call Inner(string action, JsonObject input)
        => call with { Service = Call.Inner, Action = action, Input = Answer.Utf8(input) };

    /// <param name="side">The prefix of field names: Source, Destination or empty.</param>
    Call Borrow(string action, string side, JsonObject? which = null)
    {
        var wish = which ?? new() { ["KeyId"] = _input.Required(side + "KeyId") };
        wish["For"] = action;
        // Policies and grants may test the context, but only if the ciphertext is bound to it.
        if (Grants.ContextOperations.Contains(action))
            wish["Context"] = JsonNode.Parse(_input.Object(side + "EncryptionContext").ToString());
        return Inner(KeyService.Lend, wish);
    }

    Call BorrowToOpen(string action, string side)
    {
        if (CipherOf(side) != KeySpec.Symmetric)
            return Borrow(action, side);
        var (id, version) = KeyBlob.KeyOf(_input.Bytes("CiphertextBlob", CipherBytesMax));
        return Borrow(action, side, new()
        { ["KeyId"] = id, ["Version"] = version, ["Expected"] = _input.Text(side + "KeyId") });
    }

    void Permit()
    {
        if (signer.Denial("kms:" + call.Action, "*") is { } denial)
            throw new Refusal(Refusal.Denied, denial);
    }

    Call Create()
    {
        // The leader tests the conditions. This only keeps other users from causing an expensive key generation.
        if (!signer.MayEver("kms:CreateKey") || !signer.Requester.HasConditions)
            Permit();
        var (spec, asked) = (KeySpec.Asked(_input).Spec, JsonNode.Parse(_input.ToString())!.AsObject());
        asked["Material"] = Text(spec.IsPair ? KeyPair.Make(spec, entropy) : entropy(spec.Bits / 8));
        return Inner(KeyService.Keep, asked);
    }

    JsonObject Random()
    {
        Permit();
        return new() { ["Plaintext"] = Text(entropy((int)_input.RequiredNumber("NumberOfBytes", 1, RandomBytesMax))) };
    }

    string CipherOf(string side) => _input.Text(side + "EncryptionAlgorithm") ?? KeySpec.Symmetric;

    Dictionary<string, string> ContextOf(KeyMaterial key, string side)
        => _input.Map(side + "EncryptionContext", ContextCharsMax) is var context
            && context.Count > 0 && key.Spec.IsPair
            ? throw Input.Wrong("EncryptionContext", "absent for an asymmetric key") : context;

    string Seal(KeyMaterial key, byte[] plain, string side = "")
    {
        var (algorithm, context) = (Algorithm(key, KeySpec.Encrypts, CipherOf(side)), ContextOf(key, side));
        return Text(key.Spec.IsPair ? Use(key, pair => pair.Encrypt(algorithm, plain))
            : KeyBlob.Seal(key, plain, context, entropy, SaltsKeys));
    }

    (KeyMaterial Key, byte[] Plain) Open(Answer lent, string side)
    {
        var key = lent.Code == "NotFoundException" && !_input.Has(side + "KeyId") ? throw NoCiphertext() : Lent(lent);
        var (algorithm, context) = (Algorithm(key, KeySpec.Encrypts, CipherOf(side)), ContextOf(key, side));
        var blob = _input.Bytes("CiphertextBlob", CipherBytesMax);
        return (key,
            key.Spec.IsPair ? Use(key, pair => pair.Decrypt(algorithm, blob)) : KeyBlob.Open(key, blob, context));
    }

    JsonObject Encrypt(KeyMaterial key, byte[] plain, string side = "")
        => new() { ["CiphertextBlob"] = Seal(key, plain, side), [side + "EncryptionAlgorithm"] = CipherOf(side) };

    JsonObject Decrypt(Answer lent)
    {
        var (key, plain) = Open(lent, "");
        return new() { ["KeyId"] = ArnOf(key), ["Plaintext"] = Text(plain), ["EncryptionAlgorithm"] = CipherOf("") };
    }

    JsonObject ReEncrypt(Answer lent, KeyMaterial destination)
    {
        var (source, plain) = Open(lent, "Source");
        var output = Encrypt(destination, plain, "Destination");
        (output["KeyId"], output["SourceKeyId"]) = (ArnOf(destination), ArnOf(source));
        output["SourceEncryptionAlgorithm"] = CipherOf("Source");
        return output;
    }

    string? Shown(byte[] secret)
        => call.Action.EndsWith("WithoutPlaintext", StringComparison.Ordinal) ? null : Text(secret);

    JsonObject DataKey(KeyMaterial key)
    {
        var length = _input.Number("NumberOfBytes", 1, RandomBytesMax);
        var spec = _input.OneOf("KeySpec", "AES_256", "AES_128");
        if (length is null == spec is null)
            throw Input.Wrong("one of KeySpec and NumberOfBytes", "given");
        var secret = entropy((int)(length ?? (spec == "AES_256" ? 32 : 16)));
        return new() { ["CiphertextBlob"] = Seal(key, secret), ["Plaintext"] = Shown(secret) };
    }

    JsonObject DataKeyPair(KeyMaterial key)
    {
        var spec = KeySpec.Of(_input.Required("KeyPairSpec"));
        var secret = spec.IsPair ? KeyPair.Make(spec, entropy) : throw Input.Wrong("KeyPairSpec", "asymmetric");
        using var pair = new KeyPair(spec, secret);
        return new()
        {
            ["PrivateKeyCiphertextBlob"] = Seal(key, secret),
            ["PrivateKeyPlaintext"] = Shown(secret),
            ["PublicKey"] = Text(pair.Public),
            ["KeyPairSpec"] = spec.Name,
        };
    }

    JsonObject Signature(KeyMaterial key)
    {
        var algorithm = Algorithm(key, KeySpec.Signs, _input.Required("SigningAlgorithm"));
        var message = _input.Bytes("Message", PlainBytesMax);
        var isWhole = key.Spec.Name == KeySpec.Edwards;
        var signed = isWhole ? message : CryptographicOperations.HashData(KeyPair.HashOf(algorithm), message);
        if (_input.OneOf("MessageType", isWhole ? ["RAW"] : ["RAW", "DIGEST"]) == "DIGEST")
            signed = message.Length == signed.Length ? message
                : throw Input.Wrong("a digest", $"{signed.Length} bytes");
        var output = new JsonObject { ["SigningAlgorithm"] = algorithm };
        if (call.Action == "Sign")
            output["Signature"] = Text(Use(key, pair => pair.Sign(algorithm, signed)));
        else if (Use(key, pair => pair.Verify(algorithm, signed, _input.Bytes("Signature", CipherBytesMax))))
            output["SignatureValid"] = true;
        else
            throw new Refusal("KMSInvalidSignatureException", "the signature is not valid for this key and message");
        return output;
    }

    JsonObject Mac(KeyMaterial key)
    {
        var algorithm = Algorithm(key, KeySpec.Macs, _input.Required("MacAlgorithm"));
        var message = _input.Bytes("Message", PlainBytesMax);
        var mac = algorithm == "HMAC_SHA_224"
            ? HmacSha224.Of(key.Material, message)
            : CryptographicOperations.HmacData(KeyPair.HashOf(algorithm), key.Material, message);
        return call.Action == "GenerateMac" ? new() { ["MacAlgorithm"] = algorithm, ["Mac"] = Text(mac) }
            : CryptographicOperations.FixedTimeEquals(mac, _input.Bytes("Mac", CipherBytesMax))
                ? new() { ["MacAlgorithm"] = algorithm, ["MacValid"] = true }
                : throw new Refusal("KMSInvalidMacException", "the MAC is not valid for this key and message");
    }
}
