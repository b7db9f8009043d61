using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Keys;

namespace QuilActors.Protocols.Tests.Services;

public sealed class KeyTests
{
    const string KeyId = "alias/k", Plaintext = "c2VjcmV0", Message = Plaintext;
    const int Day = 86_400;

    readonly Caller _kms = new(new TableWorld(1), "kms");

    [Fact]
    public void An_rsa_signature_without_its_leading_zero_is_invalid()
    {
        const string Algorithm = "RSASSA_PSS_SHA_256";
        var (spec, digest) = (KeySpec.Of("RSA_2048"), new byte[32]);
        using var key = new KeyPair(spec, KeyPair.Make(spec, count => new byte[count]));
        // The salt is random, so at least one signature in 256 begins with zero.
        var signature = Enumerable.Range(0, 100_000).Select(_ => key.Sign(Algorithm, digest)).First(one => one[0] == 0);
        Assert.True(key.Verify(Algorithm, digest, signature));
        Assert.False(key.Verify(Algorithm, digest, signature[1..]));
    }

    [Fact]
    public void Every_version_decrypts_and_no_changed_bit_or_context_does()
    {
        _kms.Do("CreateKey", new { AliasName = KeyId });
        _kms.Do("EnableKeyRotation", new { KeyId, RotationPeriodInDays = 90 });
        List<byte[]> blobs = [Encrypt()];
        _kms.Do("RotateKeyOnDemand", new { KeyId });
        blobs.Add(Encrypt());
        _kms.Skip(90 * Day);
        blobs.Add(Encrypt());
        Assert.Equal([1, 2, 3], blobs.Select(blob => (int)blob[20]));
        Assert.All(blobs, blob => Assert.Equal(Plaintext, $"{_kms.Do("Decrypt", Of(blob))["Plaintext"]}"));
        _kms.Refuses("InvalidCiphertextException", "Decrypt", new { CiphertextBlob = blobs[0] });
        for (var bit = 0; bit < blobs[0].Length * 8; bit++)
        {
            byte[] changed = [.. blobs[0]];
            changed[bit / 8] ^= (byte)(1 << (bit % 8));
            _kms.Refuses("InvalidCiphertextException", "Decrypt", Of(changed));
        }
    }

    [Fact]
    public void A_ciphertext_without_a_key_of_its_own_still_decrypts()
    {
        _kms.Do("CreateKey", new { AliasName = KeyId });
        var made = (_kms with { SaltsKeys = false }).Do("Encrypt", new { KeyId, Plaintext });
        var blob = Convert.FromBase64String($"{made["CiphertextBlob"]}");

        Assert.Equal((1, 2), (blob[0], Encrypt()[0]));
        Assert.Equal(Plaintext, $"{_kms.Do("Decrypt", new { CiphertextBlob = blob })["Plaintext"]}");
    }

    [Fact]
    public void A_key_is_destroyed_when_its_window_is_over_and_not_when_that_was_cancelled()
    {
        _kms.Do("CreateKey", new { AliasName = KeyId });
        var blob = Encrypt();
        _kms.Do("ScheduleKeyDeletion", new { KeyId, PendingWindowInDays = 7 });
        _kms.Refuses("KMSInvalidStateException", "Decrypt", Of(blob));
        _kms.Do("CancelKeyDeletion", new { KeyId });
        _kms.Skip(8 * Day);
        _kms.Refuses("DisabledException", "Decrypt", Of(blob));
        _kms.Do("ScheduleKeyDeletion", new { KeyId });
        _kms.Skip(29 * Day);
        _kms.Do("DescribeKey", new { KeyId });
        _kms.Skip(Day);
        _kms.Refuses("NotFoundException", "DescribeKey", new { KeyId });
        Assert.Equal(0, _kms.Node.Log.Rows.CountUnder("key") + _kms.Node.Log.Rows.CountUnder("alias"));
    }

    [Fact]
    public void Each_refusal_has_its_code_and_changes_nothing()
    {
        _kms.Do("CreateKey", new { AliasName = KeyId });
        _kms.Do("CreateKey", new { AliasName = "alias/s", KeySpec = "ECC_NIST_P256", KeyUsage = "SIGN_VERIFY" });
        _kms.Do("CreateKey", new { AliasName = "alias/m", KeySpec = "HMAC_256", KeyUsage = "GENERATE_VERIFY_MAC" });
        _kms.Refuses("AlreadyExistsException", "CreateKey", new { AliasName = KeyId });
        _kms.Refuses("InvalidAliasNameException", "CreateAlias", new { AliasName = "k", TargetKeyId = KeyId });
        _kms.Refuses("UnsupportedOperationException", "CreateKey", new { KeySpec = "ML_DSA_44" });
        _kms.Refuses("InvalidKeyUsageException", "Encrypt", new { KeyId = "alias/m", Plaintext });
        _kms.Refuses("IncorrectKeyException", "Decrypt", new { KeyId = "alias/s", CiphertextBlob = Encrypt() });
        _kms.Refuses("KMSInvalidSignatureException", "Verify",
            new { KeyId = "alias/s", Message, Signature = Message, SigningAlgorithm = "ECDSA_SHA_256" });
        _kms.Refuses(Refusal.Invalid, "Sign",
            new { KeyId = "alias/s", Message, MessageType = "DIGEST", SigningAlgorithm = "ECDSA_SHA_256" });
        _kms.Refuses("KMSInvalidMacException", "VerifyMac",
            new { KeyId = "alias/m", Message, Mac = Message, MacAlgorithm = "HMAC_SHA_256" });
        _kms.Refuses(Refusal.Invalid, "Encrypt", new { KeyId, Plaintext = new byte[4_097] });
        _kms.Refuses("DryRunOperationException", "Encrypt", new { KeyId, Plaintext = new byte[4_096], DryRun = true });
        _kms.Refuses(Refusal.NoAction, "LendKey", new { KeyId, For = "Encrypt" });
        (_kms with { User = "nobody" }).Refuses(Refusal.Denied, "Decrypt", Of(Encrypt()));
        for (var i = 1; i < 50; i++)
            _kms.Do("CreateAlias", new { AliasName = KeyId + i, TargetKeyId = KeyId });
        _kms.Refuses(Refusal.OverLimit, "CreateAlias", new { AliasName = KeyId + 50, TargetKeyId = KeyId });
    }

    static object Of(byte[] blob) => new { CiphertextBlob = blob, EncryptionContext = new { b = "2", a = "1" } };

    byte[] Encrypt() => Convert.FromBase64String((string)_kms.Do(
        "Encrypt", new { KeyId, Plaintext, EncryptionContext = new { a = "1", b = "2" } })["CiphertextBlob"]!);
}
