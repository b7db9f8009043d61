using System.Text.Json.Nodes;

namespace QuilActors.Protocols.Services.Keys;

/// <summary>A kind of key, and the algorithms that it has for each usage.</summary>
/// <param name="Bits">The size of the secret or modulus.</param>
/// <param name="Curve">The curve's OID, for ECDSA keys.</param>
sealed record KeySpec(string Name, int Bits, string? Curve, params (string Usage, string[] Algorithms)[] Usages)
{
    public const string Symmetric = "SYMMETRIC_DEFAULT", Edwards = "ECC_NIST_EDWARDS25519";
    public const string Encrypts = "ENCRYPT_DECRYPT", Signs = "SIGN_VERIFY";
    public const string Macs = "GENERATE_VERIFY_MAC", Agrees = "KEY_AGREEMENT";

    static readonly KeySpec[] All =
    [
        new(Symmetric, 256, null, (Encrypts, [Symmetric])), Hmac(224), Hmac(256), Hmac(384), Hmac(512),
        Rsa(2_048), Rsa(3_072), Rsa(4_096),
        Nist(256, "1.2.840.10045.3.1.7", 256), Nist(384, "1.3.132.0.34", 384), Nist(521, "1.3.132.0.35", 512),
        new("ECC_SECG_P256K1", 256, "1.3.132.0.10", (Signs, ["ECDSA_SHA_256"])),
        new(Edwards, 256, null, (Signs, ["ED25519_SHA_512"])),
    ];

    public bool IsRsa => Name.StartsWith("RSA", StringComparison.Ordinal);

    public bool IsPair => IsRsa || Curve is not null || Name == Edwards;

    public static KeySpec Of(string name)
        => Array.Find(All, spec => spec.Name == (name is "EDDSA_ED25519" or "ECC_ED25519" ? Edwards : name))
            ?? throw new Refusal(name.Split('_')[0] is "SM2" or "ML" or "EDDSA" or "ECC" or "HMAC"
                ? "UnsupportedOperationException" : Refusal.Invalid,
                $"the key spec {name} is not supported; use one of {string.Join(", ", All.Select(spec => spec.Name))}");

    /// <summary>What a request for a new key asks for.</summary>
    public static (KeySpec Spec, string Usage) Asked(Input input)
    {
        var spec = Of(input.Text("KeySpec") ?? input.Text("CustomerMasterKeySpec") ?? Symmetric);
        return (spec, input.OneOf("KeyUsage", [.. spec.Usages.Select(one => one.Usage)])
            ?? (spec.Name == Symmetric ? Encrypts : input.Required("KeyUsage")));
    }

    public string[] AlgorithmsFor(string usage) => Usages.Single(one => one.Usage == usage).Algorithms;

    /// <summary>Adds what every description of a key has.</summary>
    public JsonObject Describe(string usage, JsonObject view)
    {
        (view["KeySpec"], view["CustomerMasterKeySpec"], view["KeyUsage"]) = (Name, Name, usage);
        view[usage switch
        {
            Encrypts => "EncryptionAlgorithms",
            Signs => "SigningAlgorithms",
            Macs => "MacAlgorithms",
            _ => "KeyAgreementAlgorithms",
        }] = AlgorithmsFor(usage).ToJson(name => name);
        return view.Tidy();
    }

    static KeySpec Hmac(int bits) => new($"HMAC_{bits}", bits, null, (Macs, [$"HMAC_SHA_{bits}"]));

    static KeySpec Nist(int bits, string curve, int hashBits)
        => new($"ECC_NIST_P{bits}", bits, curve, (Signs, [$"ECDSA_SHA_{hashBits}"]), (Agrees, ["ECDH"]));

    static KeySpec Rsa(int bits) => new($"RSA_{bits}", bits, null,
        (Encrypts, ["RSAES_OAEP_SHA_1", "RSAES_OAEP_SHA_256"]),
        (Signs, [.. from padding in (string[])["PKCS1_V1_5", "PSS"]
                    from hashBits in (int[])[256, 384, 512]
                    select $"RSASSA_{padding}_SHA_{hashBits}"]));
}
