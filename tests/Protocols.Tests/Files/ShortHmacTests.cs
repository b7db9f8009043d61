using System.Security.Cryptography;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Files;

public sealed class ShortHmacTests
{
    [Fact]
    public void Macs_and_keys_are_those_of_the_platform_for_any_lengths()
    {
        var random = new Random(1);
        for (var length = 0; length < 200; length++)
        {
            var (key, message, info) = (Next(length), Next(random.Next(3_000)), Next(random.Next(40)));
            Assert.Equal(HMACSHA256.HashData(key, message), ShortHmac.Of(key, message).ToArray());
            Assert.Equal(HKDF.DeriveKey(HashAlgorithmName.SHA256, message, Bytes32.Length, key, info),
                ShortHmac.DeriveKey(message, key, info).ToArray());
        }

        byte[] Next(int length)
        {
            var bytes = new byte[length];
            random.NextBytes(bytes);
            return bytes;
        }
    }
}
