using System.Security.Cryptography;
using System.Text;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms;

/// <summary>An encrypted journal event.</summary>
sealed record EncryptedEvent(ReadOnlyMemory<byte> Box) : ICanonical<EncryptedEvent>
{
    /// <summary>Its name and format in a journal.</summary>
    public const string Manifest = "comms.sealed.1";

    public void Write(CanonicalWriter writer) => writer.Raw(Box.Span);

    public static EncryptedEvent Read(ref CanonicalReader reader) => new(reader.Raw(reader.Remaining).ToArray());
}

/// <summary>A forward-secure encrypted journal for state made of named parts. Each event has its own key from a one-way
/// chain. Some events are snapshots of all parts, and the key slot holds the number and chain key of one. Once the slot
/// is overwritten, earlier events are unreadable in every copy of the journal.</summary>
sealed class EncryptedJournal : IParts
{
    const byte Version = 1;
    const int NameBytesMax = 512;

    readonly byte[] _id;
    readonly ReadOnlyMemory<byte> _masterKey;
    readonly Entropy _entropy;
    readonly byte[] _chainKey;
    readonly SortedDictionary<string, byte[]> _parts = new(StringComparer.Ordinal);
    readonly SortedSet<string> _changed = new(StringComparer.Ordinal);

    EncryptedJournal(string id, ReadOnlyMemory<byte> masterKey, Entropy entropy, long next, byte[] chainKey)
    {
        (_id, _masterKey, _entropy, _chainKey) = (Encoding.UTF8.GetBytes(id), masterKey, entropy, chainKey);
        First = Next = next;
    }

    /// <summary>The number of the newest snapshot event.</summary>
    public long First { get; private set; }

    /// <summary>The number of the next event.</summary>
    public long Next { get; private set; }

    /// <summary>Events that could not be read are not deleted before then.</summary>
    public Instant KeepsUntil { get; private init; }

    public bool HasChanges => _changed.Count > 0;

    /// <summary>An empty state. Its <see cref="Slot"/> must be stored before its first event.</summary>
    public static EncryptedJournal Begin(
        string id, ReadOnlyMemory<byte> masterKey, Entropy entropy, long next, Instant keepsUntil = default)
        => new(id, masterKey, entropy, next, entropy(Kdf.KeyBytes)) { KeepsUntil = keepsUntil };

    /// <summary>Null if the slot or a later event cannot be decrypted, or an event is missing.</summary>
    /// <param name="last">The journal's highest sequence number.</param>
    public static EncryptedJournal? Open(
        string id, ReadOnlyMemory<byte> masterKey, Entropy entropy, ReadOnlySpan<byte> slot,
        IEnumerable<(long Number, EncryptedEvent Event)> events, long last)
    {
        if (Seal.Unwrap(masterKey.Span, slot, Encoding.UTF8.GetBytes(id)) is not { } plain)
            return null;
        var (journal, hasEvent) = Fields.Split(plain, (ref reader) =>
        {
            reader.Version(Version);
            return (new EncryptedJournal(id, masterKey, entropy, reader.I64(), reader.Raw(Kdf.KeyBytes).ToArray())
            {
                KeepsUntil = new Instant(reader.I64()),
            }, reader.Flag());
        });
        CryptographicOperations.ZeroMemory(plain);
        foreach (var (number, stored) in events.Where(one => one.Number >= journal.First))
        {
            if (number != journal.Next || !journal.TryReplay(stored))
                return null;
        }
        journal._changed.Clear();
        return journal.Next == last + 1 && (!hasEvent || journal.Next > journal.First) ? journal : null;
    }

    /// <summary>Copies of all parts, in the order of their names.</summary>
    public SortedDictionary<string, byte[]> Parts()
        => new(_parts.ToDictionary(static part => part.Key, static part => part.Value.ToArray()), _parts.Comparer);

    public void Put(string name, ReadOnlySpan<byte> value)
    {
        if (_parts.TryGetValue(name, out var old) && CryptographicOperations.FixedTimeEquals(value, old))
            return;
        CryptographicOperations.ZeroMemory(old);
        _parts[name] = value.ToArray();
        _changed.Add(name);
    }

    public void Erase(string name)
    {
        if (!_parts.Remove(name, out var old))
            return;
        CryptographicOperations.ZeroMemory(old);
        _changed.Add(name);
    }

    /// <summary>The key slot of a journal that has just begun.</summary>
    public byte[] Slot() => SlotOfNext(hasEvent: false);

    /// <summary>The next event, with what changed since the last.</summary>
    public EncryptedEvent TakeChanges()
    {
        var plain = Fields.Join(writer =>
        {
            foreach (var name in _changed)
            {
                writer.Text(name);
                writer.Flag(_parts.TryGetValue(name, out var value));
                writer.Bytes(value);
            }
        });
        _changed.Clear();
        Span<byte> key = stackalloc byte[Kdf.KeyBytes];
        var place = Advance(key);
        // The nonce is random, because after a crash the same number and key may encrypt different content.
        var box = Seal.Wrap(key, plain, place, _entropy);
        CryptographicOperations.ZeroMemory(key);
        CryptographicOperations.ZeroMemory(plain);
        return new EncryptedEvent(box);
    }

    /// <summary>Returns a snapshot event, and the slot to store once that event is durable.</summary>
    public (EncryptedEvent Event, byte[] Slot) TakeAll()
    {
        var slot = SlotOfNext(hasEvent: true);
        First = Next;
        _changed.UnionWith(_parts.Keys);
        return (TakeChanges(), slot);
    }

    byte[] SlotOfNext(bool hasEvent)
    {
        var plain = Fields.Join(writer =>
        {
            writer.U8(Version);
            writer.I64(Next);
            writer.Raw(_chainKey);
            writer.I64(KeepsUntil.Ticks);
            writer.Flag(hasEvent);
        });
        var slot = Seal.Wrap(_masterKey.Span, plain, _id, _entropy);
        CryptographicOperations.ZeroMemory(plain);
        return slot;
    }

    bool TryReplay(EncryptedEvent stored)
    {
        Span<byte> key = stackalloc byte[Kdf.KeyBytes];
        var place = Advance(key);
        var plain = Seal.Unwrap(key, stored.Box.Span, place);
        CryptographicOperations.ZeroMemory(key);
        if (plain is null)
            return false;
        var reader = new CanonicalReader(plain);
        while (reader.Remaining > 0)
        {
            var (name, isThere) = (reader.Text(NameBytesMax), reader.Flag());
            var value = reader.Bytes(int.MaxValue);
            if (isThere)
                Put(name, value);
            else
                Erase(name);
        }
        CryptographicOperations.ZeroMemory(plain);
        return reader.Complete;
    }

    /// <returns>The associated data that binds the event to its journal and number.</returns>
    byte[] Advance(Span<byte> key)
    {
        Kdf.Step(_chainKey, key);
        var place = new byte[_id.Length + sizeof(long)];
        _id.CopyTo(place, 0);
        System.Buffers.Binary.BinaryPrimitives.WriteInt64BigEndian(place.AsSpan(_id.Length), Next++);
        return place;
    }
}
