using System.Buffers.Binary;
using System.Security.Cryptography;
using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Comms.Identities;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Sessions;

/// <summary>An accepted handshake: its ratchet and first plaintext.</summary>
sealed record Answered(Ratchet Ratchet, Plaintext First);

/// <summary>An identity's private prekeys, and the handshakes already accepted, to reject replays.</summary>
sealed class PreKeys
{
    /// <summary>The most keys issued but not yet used; the oldest is evicted.</summary>
    public const int OneTimeKeysMax = 100;

    public const int OneTimeKeysPerMinute = 10;

    /// <summary>Handshakes are remembered while their prekey lives. At this many, the prekeys rotate early.</summary>
    public const int HandshakesMax = 10_000;

    public static readonly TimeSpan RenewAfter = TimeSpan.FromDays(7);
    public static readonly TimeSpan Life = TimeSpan.FromDays(30);

    const string SignedPart = "signed", OneTimePart = "once", AnsweredPart = "answered";

    readonly IdentityKeys _self;
    readonly IParts _notes;
    readonly Entropy _entropy;
    readonly SortedDictionary<long, Secret> _signed = [], _oneTime = [];

    /// <summary>The prekey id of each accepted handshake, by the prefix of its ephemeral key.</summary>
    readonly SortedDictionary<long, uint> _answered = [];
    readonly Queue<(Bytes32 Asker, Instant At)> _given = [];

    public PreKeys(IdentityKeys self, IReadOnlyDictionary<string, byte[]> parts, IParts notes, Entropy entropy)
    {
        (_self, _notes, _entropy) = (self, notes, entropy);
        foreach (var (id, value) in parts.Numbered(SignedPart))
            _signed[id] = Fields.Split(value, Secret.Read);
        foreach (var (id, value) in parts.Numbered(OneTimePart))
            _oneTime[id] = Fields.Split(value, Secret.Read);
        foreach (var (key, value) in parts.Numbered(AnsweredPart))
            _answered[key] = BinaryPrimitives.ReadUInt32BigEndian(value);
    }

    public bool IsWornOut => _answered.Count >= HandshakesMax;

    /// <summary>Erases what has expired, makes a new prekey when it is time, and gives the newest.</summary>
    public PreKeyBundle Renew(Bytes32 node, Instant now) => Renew(node, now, mayExpire: true);

    /// <param name="mayExpire">False while the time is unconfirmed: no key is erased for its age.</param>
    internal PreKeyBundle Renew(Bytes32 node, Instant now, bool mayExpire)
    {
        // A key from the future was made by a wrong clock, and would stay the newest until then.
        bool IsExpired(Secret key) => mayExpire && (now - key.Made >= Life || key.Made - now >= RenewAfter);
        foreach (var old in _signed.Where(key => IsWornOut || IsExpired(key.Value)).ToList())
            Erase(_signed, SignedPart, old.Key);
        foreach (var old in _oneTime.Where(key => IsExpired(key.Value)).ToList())
            Erase(_oneTime, OneTimePart, old.Key);
        foreach (var old in _answered.Where(one => !_signed.ContainsKey(one.Value)).ToList())
        {
            _answered.Remove(old.Key);
            _notes.Erase(PartNames.Of(AnsweredPart, old.Key));
        }
        if (_signed.Values.All(key => now - key.Made >= RenewAfter))
            Add(_signed, SignedPart, _entropy(MlKem768.SeedBytes), now);
        var (id, newest) = _signed.MaxBy(static key => key.Value.Made);
        return new PreKeyBundle(_self.Record, node, Handshake.Suites, (uint)id, newest.Key.Public,
            MlKem768.PublicKey(newest.KemSeed), (newest.Made + Life).UnixMilliseconds, default).SignedBy(_self);
    }

    /// <summary>An initiator that holds one of them is refused, and retries the handshake.</summary>
    internal void EraseOneTimeKeys() => _oneTime.Keys.ToList().ForEach(id => Erase(_oneTime, OneTimePart, id));

    /// <summary>Issues a one-time key. Null over the rate limit; the initiator then does without.</summary>
    public OneTimeKey? Give(Bytes32 asker, Instant now)
    {
        while (_given.TryPeek(out var first) && now - first.At >= TimeSpan.FromMinutes(1))
            _given.Dequeue();
        if (_given.Count(one => one.Asker == asker) >= OneTimeKeysPerMinute)
            return null;
        _given.Enqueue((asker, now));
        if (_oneTime.Count >= OneTimeKeysMax)
            Erase(_oneTime, OneTimePart, _oneTime.MinBy(static key => key.Value.Made).Key);
        var id = Add(_oneTime, OneTimePart, [], now);
        return new OneTimeKey(id, _oneTime[id].Key.Public);
    }

    /// <returns>Null if the handshake is accepted. Only then is a key consumed.</returns>
    public CommsError? Answer(
        IdentityRecord caller, Hello hello, ReadOnlySpan<byte> message, Instant now, out Answered? answered)
    {
        answered = null;
        var (name, oneTime) = (unchecked((long)hello.Key.Prefix), _oneTime.GetValueOrDefault(hello.OneTimeId));
        if (!Handshake.Suites.Contains(hello.Suite))
            return CommsError.UnknownSuite;
        if (_answered.ContainsKey(name))
            return CommsError.Replay;
        if (!_signed.TryGetValue(hello.PreKeyId, out var signed) || now - signed.Made >= Life || IsWornOut
            || (hello.OneTimeId != 0 && oneTime is null))
            return CommsError.UnknownPrekey;
        if (Handshake.Answer(_self, caller, hello, signed.Key, signed.KemSeed, oneTime?.Key) is not { } ratchet)
            return CommsError.BadKey;
        if (ratchet.Decrypt(message, _entropy, now, out var first) is { } error)
        {
            ratchet.Wipe();
            return error;
        }
        if (oneTime is not null)
            Erase(_oneTime, OneTimePart, hello.OneTimeId);
        _answered[name] = hello.PreKeyId;
        _notes.Put(PartNames.Of(AnsweredPart, name), Fields.Join(writer => writer.U32(hello.PreKeyId)));
        answered = new Answered(ratchet, first);
        return null;
    }

    // Ids are random: a counter would reveal the number of sessions, and repeat after state is lost.
    uint Add(SortedDictionary<long, Secret> keys, string part, byte[] kemSeed, Instant now)
    {
        uint id;
        do
            id = BinaryPrimitives.ReadUInt32BigEndian(_entropy(sizeof(uint)));
        while (id == 0 || keys.ContainsKey(id));
        keys[id] = new Secret(AgreementKey.Create(_entropy), kemSeed, now);
        _notes.Put(PartNames.Of(part, id), Fields.Join(keys[id].Write));
        return id;
    }

    void Erase(SortedDictionary<long, Secret> keys, string part, long id)
    {
        keys[id].Key.Dispose();
        CryptographicOperations.ZeroMemory(keys[id].KemSeed);
        keys.Remove(id);
        _notes.Erase(PartNames.Of(part, id));
    }

    sealed record Secret(AgreementKey Key, byte[] KemSeed, Instant Made)
    {
        public void Write(CanonicalWriter writer)
        {
            Key.Write(writer);
            writer.Bytes(KemSeed);
            writer.I64(Made.Ticks);
        }

        public static Secret Read(ref CanonicalReader reader)
            => new(AgreementKey.Read(ref reader), reader.Bytes(MlKem768.SeedBytes).ToArray(), new(reader.I64()));
    }
}
