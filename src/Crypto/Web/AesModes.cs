using System.Buffers.Binary;
using System.Security.Cryptography;
using Org.BouncyCastle.Crypto;
using Org.BouncyCastle.Crypto.Engines;
using Org.BouncyCastle.Crypto.Modes;
using Org.BouncyCastle.Crypto.Parameters;

namespace QuilActors.Crypto.Web;

static class AesModes
{
    const int BlockBytes = 16, SetupFuel = 30_000, ByteFuel = 12, WrapByteFuel = 200, WrapBytesMax = 1 << 20;

    /// <summary>Arguments: mode, key, data, and those of the mode.</summary>
    public static byte[] Run(CryptoRequest request, bool encrypts)
    {
        var (mode, key, data) = (request.Text(), request.Bytes(), request.Bytes());
        request.Budget.Spend(SetupFuel + (long)(mode == "AES-KW" ? WrapByteFuel : ByteFuel) * data.Length);
        return mode switch
        {
            "AES-CBC" => Cbc(key, data, request.Exactly(BlockBytes, "iv"), encrypts),
            "AES-CTR" => Ctr(key, data, request.Exactly(BlockBytes, "counter"), request.Number("length", 1, 128)),
            "AES-GCM" => Gcm(data, encrypts,
                new(new(key), request.Number("tagLength", 32, 128), request.Bytes(), request.Bytes())),
            "AES-KW" => Wrap(key, data, encrypts),
            _ => throw new CryptoFailure("The mode is unknown."),
        };
    }

    static byte[] Cbc(byte[] key, byte[] data, byte[] iv, bool encrypts)
    {
        CryptoRequest.Require(encrypts || data.Length > 0, "The ciphertext is empty.");
        using var aes = Aes.Create();
        aes.Key = key;
        return encrypts ? aes.EncryptCbc(data, iv) : aes.DecryptCbc(data, iv);
    }

    /// <summary>Only the last bits of the block count, and they wrap around.</summary>
    static byte[] Ctr(byte[] key, byte[] data, byte[] counter, int bits)
    {
        var (first, mask) = (BinaryPrimitives.ReadUInt128BigEndian(counter), UInt128.MaxValue >> (128 - bits));
        var blocks = (data.Length + BlockBytes - 1) / BlockBytes;
        CryptoRequest.Require(blocks == 0 || (uint)(blocks - 1) <= mask, "The counter would repeat. Raise its length.");
        var stream = new byte[blocks * BlockBytes];
        for (var block = 0; block < blocks; block++)
        {
            BinaryPrimitives.WriteUInt128BigEndian(
                stream.AsSpan(block * BlockBytes), (first & ~mask) | (unchecked(first + (uint)block) & mask));
        }
        using var aes = Aes.Create();
        aes.Key = key;
        aes.EncryptEcb(stream, stream, PaddingMode.None);
        for (var index = 0; index < data.Length; index++)
            data[index] ^= stream[index];
        return data;
    }

    /// <summary>The platform's AES-GCM accepts neither short tags nor nonces of other than 96 bits.</summary>
    static byte[] Gcm(byte[] data, bool encrypts, AeadParameters parameters)
    {
        var cipher = new BufferedAeadBlockCipher(new GcmBlockCipher(AesUtilities.CreateEngine()));
        cipher.Init(encrypts, parameters);
        return cipher.DoFinal(data);
    }

    static byte[] Wrap(byte[] key, byte[] data, bool encrypts)
    {
        CryptoRequest.Require(data.Length % 8 == 0 && data.Length - (encrypts ? 0 : 8) is >= 16 and <= WrapBytesMax,
            "AES-KW wraps a multiple of 8 bytes, from 16 bytes to 1 MiB.");
        var engine = new AesWrapEngine();
        engine.Init(encrypts, new KeyParameter(key));
        return encrypts ? engine.Wrap(data, 0, data.Length) : engine.Unwrap(data, 0, data.Length);
    }
}
