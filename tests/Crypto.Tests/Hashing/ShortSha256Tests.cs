using System.Security.Cryptography;
using QuilActors.Crypto.Hashing;

namespace QuilActors.Crypto.Tests.Hashing;

public sealed class ShortSha256Tests
{
    [Fact]
    public void Both_ways_give_the_platforms_hash_for_any_length_and_division()
    {
        var (random, direct, plain) = (new Random(1), new byte[32], new byte[32]);
        for (var length = 0; length < 2_200; length++)
        {
            var (data, at) = (new byte[length], random.Next(length + 1));
            random.NextBytes(data);
            ShortSha256.Hash(data.AsSpan(0, at), data.AsSpan(at), direct);
            ShortSha256.HashByPlatform(data.AsSpan(0, at), data.AsSpan(at), plain);
            Assert.Equal(SHA256.HashData(data), direct);
            Assert.Equal(direct, plain);
        }
    }
}
