using QuilActors.Tests.Shared;

namespace QuilActors.Protocols.Tests.Market;

static class Mutations
{
    /// <summary>Seeded copies with one changed byte, of which some are also cut short.</summary>
    public static IEnumerable<byte[]> Of(byte[] original)
    {
        var random = new Random(original.Length);
        for (var left = Tier.Count(fast: 200, all: 2_000, soak: 50_000); left > 0; left--)
        {
            byte[] bytes = [.. original];
            bytes[random.Next(bytes.Length)] ^= (byte)random.Next(1, 256);
            yield return left % 8 == 0 ? bytes[..random.Next(bytes.Length)] : bytes;
        }
    }
}
