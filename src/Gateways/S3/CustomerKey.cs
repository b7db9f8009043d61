using System.Net;
using System.Security.Cryptography;
using QuilActors.Actors.Files;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Files.Objects;

namespace QuilActors.Gateways.S3;

/// <summary>The key that a client sends with each request for an SSE-C object. The object stores only a random salt
/// and a verifier, which is derived from the key and the salt independently of the data key.</summary>
sealed class CustomerKey
{
    public const string Prefix = "x-amz-server-side-encryption-customer-";
    public const string SourcePrefix = "x-amz-copy-source-server-side-encryption-customer-";
    public const string AlgorithmHeader = Prefix + "algorithm", Algorithm = "AES256";

    const int SaltBytes = 16;

    readonly byte[] _key;

    CustomerKey(byte[] key) => _key = key;

    string Md5 => Convert.ToBase64String(MD5.HashData(_key));

    public static bool Protects(IReadOnlyDictionary<string, string> metadata)
        => metadata.ContainsKey(ObjectKey.CustomerNote);

    public static bool IsIn(S3Request request, string prefix = Prefix)
        => request.Signed.Headers.Keys.Any(name => name.StartsWith(prefix, StringComparison.Ordinal));

    /// <returns>Null if the request has no such headers.</returns>
    /// <exception cref="S3Exception">They are invalid, or crossed a network without TLS.</exception>
    public static CustomerKey? Read(S3Request request, string prefix = Prefix)
    {
        if (!IsIn(request, prefix))
            return null;
        var client = ClientContext.PeerOf(request.Http);
        if (!client.IsSecure && !(IPAddress.TryParse(client.SourceIp, out var from) && IPAddress.IsLoopback(from)))
            throw Invalid("InvalidRequest", "a request with a customer's key needs HTTPS, except from loopback");
        if (request.Signed.Header(prefix + "algorithm") != Algorithm)
            throw Invalid("InvalidEncryptionAlgorithmError", $"{prefix}algorithm must be {Algorithm}");
        var key = new CustomerKey(new byte[ObjectKey.KeyBytes]);
        if (!Convert.TryFromBase64String(request.Signed.Header(prefix + "key"), key._key, out var length)
            || length != ObjectKey.KeyBytes)
            throw Invalid("InvalidArgument", $"{prefix}key must be {ObjectKey.KeyBytes} bytes in base64");
        return request.Signed.Header(prefix + "key-md5") == key.Md5 ? key
            : throw Invalid("InvalidArgument", $"{prefix}key-MD5 must be the MD5 digest of the key in base64");
    }

    /// <summary>The data key of an object or upload; null if it does not use SSE-C.</summary>
    /// <exception cref="S3Exception">The request's key is missing, wrong or not needed.</exception>
    public static DataKey? Open(S3Request request, IReadOnlyDictionary<string, string> metadata, string prefix = Prefix)
    {
        var key = Read(request, prefix);
        if (!metadata.TryGetValue(ObjectKey.CustomerNote, out var note))
            return key is null ? null : throw Invalid("InvalidRequest", $"the object needs no {prefix}key");
        if (key is null)
            throw Invalid("InvalidRequest", $"the object is encrypted with a customer's key; send it in {prefix}key");
        var stored = Convert.FromBase64String(note);
        var salt = stored[..SaltBytes];
        if (!CryptographicOperations.FixedTimeEquals(key.VerifierOf(salt), stored.AsSpan(SaltBytes)))
            throw new S3Exception(S3Error.Denied($"{prefix}key is not the key of this object"));
        if (prefix == Prefix)
            key.Confirm(request);
        return key.DataKeyOf(salt);
    }

    public BeginUpload Seal(S3Request request, BeginUpload begin)
    {
        Confirm(request);
        var salt = RandomNumberGenerator.GetBytes(SaltBytes);
        var note = KeyValuePair.Create(ObjectKey.CustomerNote, Convert.ToBase64String([.. salt, .. VerifierOf(salt)]));
        return begin with { Metadata = begin.Metadata.Append(note).ToDictionary(), DataKey = DataKeyOf(salt) };
    }

    static S3Exception Invalid(string code, string message) => new(new S3Error(code, 400, message));

    void Confirm(S3Request request) => request.Http.Response.Headers[Prefix + "key-MD5"] = Md5;

    byte[] VerifierOf(byte[] salt) => Derive("qa/os/customer-verifier/v1"u8, salt);

    DataKey DataKeyOf(byte[] salt) => new(Derive("qa/os/customer-key/v1"u8, salt)) { HidesDigests = true };

    byte[] Derive(ReadOnlySpan<byte> purpose, byte[] salt) => HMACSHA256.HashData(_key.AsSpan(), [.. purpose, .. salt]);
}
