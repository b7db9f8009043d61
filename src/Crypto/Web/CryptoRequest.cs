using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Org.BouncyCastle.Math;
using Org.BouncyCastle.Security;

namespace QuilActors.Crypto.Web;

/// <summary>Reads the untrusted arguments of one operation in their order.</summary>
sealed class CryptoRequest(IEnumerable<byte[]> arguments, ICryptoBudget budget)
{
    const int TextBytesMax = 32;

    readonly Queue<byte[]> _arguments = new(arguments);

    public ICryptoBudget Budget => budget;

    public SecureRandom Random => field ??= new GuestRandom(budget);

    public static void Require(bool condition, string failure)
    {
        if (!condition)
            throw new CryptoFailure(failure);
    }

    public byte[] Bytes(int bytesMax = int.MaxValue) => _arguments.TryDequeue(out var bytes) && bytes.Length <= bytesMax
        ? bytes : throw new CryptoFailure("A parameter is missing or too long.");

    public byte[] Exactly(int length, string name) => Bytes() is var bytes && bytes.Length == length
        ? bytes : throw new CryptoFailure($"The {name} must have {length} bytes, not {bytes.Length}.");

    public string Text() => Encoding.ASCII.GetString(Bytes(TextBytesMax));

    public int Number(string name, int least, int most)
        => int.TryParse(Text(), CultureInfo.InvariantCulture, out var number) && number >= least && number <= most
            ? number : throw new CryptoFailure($"The {name} must be from {least} to {most}.");

    public BigInteger Unsigned(int bytesMax) => new(1, Bytes(bytesMax));

    public HashAlgorithmName Hash() => Text() switch
    {
        "SHA-1" => HashAlgorithmName.SHA1,
        "SHA-256" => HashAlgorithmName.SHA256,
        "SHA-384" => HashAlgorithmName.SHA384,
        "SHA-512" => HashAlgorithmName.SHA512,
        _ => throw new CryptoFailure("The hash is unknown."),
    };

    sealed class GuestRandom(ICryptoBudget source) : SecureRandom(null)
    {
        public override void NextBytes(byte[] buf) => NextBytes(buf.AsSpan());

        public override void NextBytes(byte[] buf, int off, int len) => NextBytes(buf.AsSpan(off, len));

        public override void NextBytes(Span<byte> buffer)
        {
            // A search for primes draws each candidate, so this is where it notices the deadline.
            source.Spend(0);
            source.FillRandom(buffer);
        }
    }
}

/// <summary>An operation failed because of its arguments. The message is the same on every platform.</summary>
sealed class CryptoFailure(string message) : Exception(message);
