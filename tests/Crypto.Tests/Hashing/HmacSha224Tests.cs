using QuilActors.Crypto.Hashing;

namespace QuilActors.Crypto.Tests.Hashing;

public sealed class HmacSha224Tests
{
    [Fact]
    public void It_gives_what_OpenSSL_gives() => Assert.Equal(
        "ea212f4ec4e4f0377263f89a345eb742db56ddf604c49d6d0ecbcb5b",
        Convert.ToHexStringLower(HmacSha224.Of("a key"u8, "a message"u8)));
}
