using System.Security.Cryptography;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Sessions;

/// <summary>The Double Ratchet's skipped message keys, by chain. Each weakens forward secrecy, so their number and age
/// are limited, and the oldest is evicted first.</summary>
sealed class SkippedKeys
{
    public const int KeysMax = 2_000;
    public const int TurnsMax = 5;
    public static readonly TimeSpan AgeMax = TimeSpan.FromDays(7);

    readonly List<Chain> _chains = [];

    public IReadOnlyList<Chain> Chains => _chains;

    public int Count => _chains.Sum(static chain => chain.Keys.Count);

    /// <param name="turn">The ratchet step at which the chain began.</param>
    /// <param name="first">Number of the first of the keys.</param>
    public void Add(uint turn, ReadOnlySpan<byte> headerKey, uint first, byte[][] keys, Instant now)
    {
        if (keys.Length == 0)
            return;
        if (_chains.Count == 0 || _chains[^1].Turn != turn)
            _chains.Add(new Chain(turn, headerKey.ToArray(), now, []));
        foreach (var key in keys)
            _chains[^1].Keys.Add(first++, key);
        for (var over = Count - KeysMax; over > 0; over--)
            Erase(_chains[0], _chains[0].Keys.Keys.First());
    }

    public void Erase(Chain chain, uint number)
    {
        chain.Keys.Remove(number, out var key);
        CryptographicOperations.ZeroMemory(key);
        if (chain.Keys.Count > 0)
            return;
        CryptographicOperations.ZeroMemory(chain.HeaderKey);
        _chains.Remove(chain);
    }

    public void Expire(uint turn, Instant now)
    {
        while (_chains is [var oldest, ..] && (turn - oldest.Turn > TurnsMax || now - oldest.Since > AgeMax))
            Erase(oldest, oldest.Keys.Keys.First());
    }

    public void Write(CanonicalWriter writer)
    {
        writer.Count(_chains.Count);
        foreach (var chain in _chains)
        {
            writer.U32(chain.Turn);
            writer.Raw(chain.HeaderKey);
            writer.I64(chain.Since.Ticks);
            writer.Count(chain.Keys.Count);
            foreach (var (number, key) in chain.Keys)
            {
                writer.U32(number);
                writer.Raw(key);
            }
        }
    }

    public void Read(ref CanonicalReader reader)
    {
        for (var chains = reader.Count(TurnsMax + 1, Kdf.KeyBytes); chains > 0; chains--)
        {
            _chains.Add(new Chain(reader.U32(), reader.Raw(Kdf.KeyBytes).ToArray(), new Instant(reader.I64()), []));
            for (var keys = reader.Count(KeysMax, Kdf.KeyBytes); keys > 0; keys--)
                _chains[^1].Keys[reader.U32()] = reader.Raw(Kdf.KeyBytes).ToArray();
        }
    }

    public sealed record Chain(uint Turn, byte[] HeaderKey, Instant Since, SortedDictionary<uint, byte[]> Keys);
}
