using System.Buffers.Binary;
using System.Security.Cryptography;

namespace QuilActors.Crypto.Web;

/// <summary>HKDF and PBKDF2. They are built on the platform's HMAC, because its own HKDF limits the inputs differently
/// on each system, and its PBKDF2 cannot stop at a deadline.</summary>
static class KeyDerivations
{
    const int HmacFuelPerOutputByte = 75, IterationsPerCheck = 4_096;

    /// <summary>RFC 5869. Arguments: hash, salt, key, info, length in bytes.</summary>
    public static byte[] Hkdf(CryptoRequest request)
    {
        var hash = request.Hash();
        var key = CryptographicOperations.HmacData(hash, request.Bytes(), request.Bytes());
        var (info, output) = (request.Bytes(), new List<byte>());
        var length = request.Number("length in bytes", 0, byte.MaxValue * key.Length);
        using var hmac = IncrementalHash.CreateHMAC(hash, key);
        for (byte counter = 1; output.Count < length; counter++)
        {
            request.Budget.Spend(HmacFuelPerOutputByte * key.Length + (long)WebCrypto.ByteFuel * info.Length);
            hmac.AppendData(info);
            hmac.AppendData([counter]);
            var block = hmac.GetHashAndReset();
            output.AddRange(block);
            hmac.AppendData(block);
        }
        return [.. output.Take(length)];
    }

    /// <summary>RFC 8018. Arguments: hash, password, salt, iterations, length in bytes.</summary>
    public static byte[] Pbkdf2(CryptoRequest request)
    {
        using var hmac = IncrementalHash.CreateHMAC(request.Hash(), request.Bytes());
        var (salt, iterations) = (request.Bytes(), request.Number("number of iterations", 1, int.MaxValue));
        var output = new byte[request.Number("length in bytes", 0, WebCrypto.BytesMax)];
        Span<byte> last = stackalloc byte[hmac.HashLengthInBytes];
        for (var start = 0; start < output.Length; start += last.Length)
        {
            request.Budget.Spend(
                (long)iterations * HmacFuelPerOutputByte * last.Length + (long)WebCrypto.ByteFuel * salt.Length);
            var block = output.AsSpan(start, Math.Min(last.Length, output.Length - start));
            hmac.AppendData(salt);
            BinaryPrimitives.WriteInt32BigEndian(last, start / last.Length + 1);
            for (var done = 0; done < iterations; done++)
            {
                hmac.AppendData(done == 0 ? last[..sizeof(int)] : last);
                hmac.GetHashAndReset(last);
                for (var index = 0; index < block.Length; index++)
                    block[index] ^= last[index];
                if (done % IterationsPerCheck == 0)
                    request.Budget.Spend(0);
            }
        }
        return output;
    }
}
