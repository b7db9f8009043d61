using System.Diagnostics;
using System.Security.Cryptography;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Sessions;

/// <summary>One end of a reliable encrypted channel to a peer over one route. Messages are delivered exactly once and
/// in order, despite lost packets, restarts of either end, and replaced ratchets.
/// <para>The owner supplies input, calls <see cref="Flush"/>, makes the state durable, and only then sends the packets
/// and delivers <see cref="Waiting"/>.</para></summary>
sealed class Session
{
    public const int MessageBytesMax = 256 * 1024;

    /// <summary>The size limit of the outbox and of the inbox; a whole session must fit into one event.</summary>
    public const int BoxBytesMax = 2 << 20;

    /// <summary>After receiving this many messages without sending one, a pong advances the ratchet.</summary>
    public const int PongAfter = 100;

    public static readonly TimeSpan RatchetIdleMax = TimeSpan.FromDays(30);

    const byte Version = 1;
    const string StatePart = "state";
    const int RatchetsMax = 4;

    /// <summary>Retries that the peer answers without progress before the ratchet counts as out of sync.</summary>
    const int FruitlessMax = 4;

    static readonly TimeSpan SpareIdleMax = TimeSpan.FromDays(1);

    readonly IParts _notes;
    readonly Entropy _entropy;
    readonly RetransmitPolicy _pace;
    readonly int _messagesMax;
    readonly Outbox _outbox;
    readonly Inbox _inbox;

    /// <summary>Two after simultaneous handshakes. Both ends send on the one with the lowest id.</summary>
    readonly SortedList<UInt128, RatchetEntry> _ratchets = [];

    /// <summary>Retransmissions reuse the ciphertext, so an offline peer does not lengthen the chain.</summary>
    readonly Dictionary<long, Letter> _letters = [];
    readonly SortedSet<UInt128> _resets = [];
    (UInt128 Id, uint Turns) _lettersOf;

    /// <summary>Counts of leading fragments: sent in this attempt, possibly ever sent, and restored at start.</summary>
    int _underWay, _everSent, _restored;
    int _tries, _fruitless, _unanswered;
    bool _isPeerHere, _isHeard, _isReceiptDue;

    /// <param name="messagesMax">Limits the outbox and the inbox; a long message counts by its fragments.</param>
    public Session(
        Route route, int messagesMax, IReadOnlyDictionary<string, byte[]> parts, IParts notes, Entropy entropy,
        Instant now)
    {
        (_pace, _messagesMax, _notes, _entropy) = (RetransmitPolicy.Of(route), messagesMax, notes, entropy);
        var (first, next) = parts.TryGetValue(StatePart, out var state) ? Fields.Split(state, ReadState) : default;
        CryptographicOperations.ZeroMemory(state);
        (_outbox, _inbox) = (new Outbox(parts, notes, first, now), new Inbox(parts, notes, next));
        // Restored fragments are sent one at a time until the peer answers.
        _tries = Math.Min(_outbox.Count, 1);
        _everSent = _restored = _outbox.Count;
    }

    /// <summary>The next message for its reader, until it is taken.</summary>
    public Delivery? Waiting => _inbox.First;

    /// <summary>The number of unacknowledged fragments.</summary>
    public int Unconfirmed => _outbox.Count;

    /// <summary>The ratchet used for sending.</summary>
    public Ratchet? Ratchet => Current?.Ratchet;

    /// <summary>The owner must initiate a handshake and pass it to <see cref="OnCall"/>.</summary>
    public bool MustCall => _outbox.Count > 0 && _ratchets.Count == 0 && Deadline is null;

    /// <summary>When to <see cref="Flush"/> again.</summary>
    public Instant? Deadline { get; private set; }

    RatchetEntry? Current => _ratchets.Count > 0 ? _ratchets.Values[0] : null;

    bool IsInboxFull => _inbox.Count >= _messagesMax || _inbox.Bytes >= BoxBytesMax;

    public CommsError? Queue(byte type, ReadOnlySpan<byte> data)
    {
        if (data.Length > MessageBytesMax)
            return CommsError.TooLarge;
        if (_outbox.Count >= _messagesMax || _outbox.Bytes + data.Length > BoxBytesMax)
            return CommsError.PeerSilent;
        _outbox.Add(type, data, _pace.PieceBytes);
        return null;
    }

    public void Take(long number) => _inbox.Take(number);

    /// <summary>The peer's identity was replaced: erases the keys and the outbox.</summary>
    public void Abandon()
    {
        _outbox.Drop(_outbox.Count);
        _letters.Clear();
        _ratchets.Keys.ToList().ForEach(Drop);
        (_underWay, _everSent, _restored, _unanswered, Deadline) = (0, 0, 0, 0, null);
    }

    /// <summary>The state may be an older copy whose next keys were used: the outbox goes on with a new handshake.
    /// </summary>
    internal void DropRatchets()
    {
        _ratchets.Keys.ToList().ForEach(Drop);
        (_underWay, _tries, Deadline) = (0, Math.Min(_tries, 1), null);
    }

    /// <summary>Retries at once when the peer comes back online, and rarely while it is offline.</summary>
    public void OnPresence(bool isHere)
    {
        if (isHere && !_isPeerHere)
            (Deadline, _underWay, _tries) = (null, 0, Math.Min(_tries, 1));
        _isPeerHere = isHere;
    }

    public void OnCall(Ratchet ratchet, Hello hello, Instant now) => Hold(new RatchetEntry(ratchet, hello, now));

    /// <summary>Whether this is a new handshake, which the owner must pass to the prekeys first. If they accept it,
    /// call <see cref="OnAnswered"/>; otherwise call <see cref="On"/>.</summary>
    public bool IsNewCall(Letter letter)
        => letter.Hello is not null && !_ratchets.ContainsKey(letter.RatchetId) && !IsInboxFull;

    public void OnAnswered(Answered answered, Instant now)
    {
        Hold(new RatchetEntry(answered.Ratchet, null, now));
        _inbox.Add(answered.First);
        // A reply lets the initiator stop repeating its handshake, and moves both ends off the prekey.
        (_isReceiptDue, _unanswered) = (true, PongAfter);
    }

    /// <returns>Why the packet was rejected. The peer only sees the receipt that a duplicate would get.</returns>
    public CommsError? On(Packet packet, Instant now)
    {
        switch (packet)
        {
            case Letter letter:
                return OnLetter(letter, now);
            case Receipt receipt:
                OnReceipt(receipt.Next);
                return null;
            case Reset reset:
                // The next handshake waits for the deadline, to avoid a tight loop with a peer that rejects all.
                Drop(reset.RatchetId);
                return null;
            default:
                throw new UnreachableException();
        }
    }

    /// <summary>Records the state, and returns the packets to send once it is durable.</summary>
    public List<Packet> Flush(Instant now)
    {
        if (Deadline <= now)
            OnTimeout();
        Expire(now);
        if (_unanswered >= PongAfter && _outbox.Count == 0)
            _outbox.Add(MessageFragment.Pong, [], _pace.PieceBytes);
        List<Packet> packets = [.. _resets.Select(static id => new Reset(id))];
        _resets.Clear();
        if (_isReceiptDue)
            packets.Add(new Receipt(_inbox.Next));
        _isReceiptDue = false;
        var window = Math.Min(_outbox.Count, _tries > 0 ? 1 : _pace.Window);
        while (_underWay < window && Current is { } held && LetterOf(held, _underWay) is { } letter)
        {
            packets.Add(letter);
            _everSent = Math.Max(_everSent, ++_underWay);
        }
        if (_underWay > 0)
            Deadline ??= now + _pace.PatienceAt(_tries, _isPeerHere);
        var state = Fields.Join(WriteState);
        _notes.Put(StatePart, state);
        CryptographicOperations.ZeroMemory(state);
        return packets;
    }

    CommsError? OnLetter(Letter letter, Instant now)
    {
        if (IsInboxFull)
            return CommsError.RateLimited;
        if (!_ratchets.TryGetValue(letter.RatchetId, out var held))
        {
            if (_resets.Count < RatchetsMax)
                _resets.Add(letter.RatchetId);
            return CommsError.SessionExpired;
        }
        _isReceiptDue = true;
        if (held.Ratchet.Decrypt(letter.Message.Span, _entropy, now, out var plain) is { } error)
            return error;
        _ratchets[letter.RatchetId] = new RatchetEntry(held.Ratchet, null, now);
        _inbox.Add(plain);
        _unanswered++;
        return null;
    }

    void OnReceipt(long next)
    {
        _isHeard = true;
        if (next <= _outbox.First)
            return;
        // A receipt for fragments never sent means that this state was rolled back. Then only the restored fragments
        // can have arrived, and the others need higher numbers.
        var isBehind = next - _outbox.First > _everSent;
        var confirmed = isBehind ? _restored : (int)(next - _outbox.First);
        for (var i = 0; i < (isBehind ? _everSent : confirmed); i++)
            _letters.Remove(_outbox.First + i);
        _outbox.Drop(confirmed);
        if (isBehind)
            _outbox.Renumber(next);
        int Rest(int count) => isBehind ? 0 : Math.Max(0, count - confirmed);
        (_underWay, _everSent, _restored) = (Rest(_underWay), Rest(_everSent), Rest(_restored));
        (_tries, _fruitless, _isHeard, Deadline) = (0, 0, false, null);
    }

    void OnTimeout()
    {
        if (_isHeard && ++_fruitless >= FruitlessMax && Ratchet is { } stuck)
            Drop(stuck.Id);
        (_underWay, _tries, _isHeard, Deadline) = (0, _tries + 1, false, null);
    }

    /// <summary>Null if the sending chain has reached the peer's skip limit and no other ratchet exists.</summary>
    Letter? LetterOf(RatchetEntry held, int index)
    {
        var (ratchet, number, piece) = (held.Ratchet, _outbox.First + index, _outbox[index]);
        // The peer erases the keys of old chains.
        if (_lettersOf != (ratchet.Id, ratchet.Turns))
            _letters.Clear();
        _lettersOf = (ratchet.Id, ratchet.Turns);
        if (_letters.TryGetValue(number, out var known))
            return known;
        if (ratchet.Sent >= Ratchet.SkipMax)
        {
            Drop(ratchet.Id);
            return Current is { } other ? LetterOf(other, index) : null;
        }
        _unanswered = 0;
        return _letters[number] = new Letter(
            ratchet.Id, held.Hello, ratchet.Encrypt(piece.Type, piece.ToSent(number, index), _entropy));
    }

    void Expire(Instant now)
    {
        for (var i = _ratchets.Count - 1; i >= 0; i--)
        {
            var held = _ratchets.Values[i];
            held.Ratchet.Expire(now);
            if (now - held.Heard > (i == 0 ? RatchetIdleMax : SpareIdleMax))
                Drop(held.Ratchet.Id);
        }
    }

    void Hold(RatchetEntry held)
    {
        if (_ratchets.Count == RatchetsMax)
            Drop(_ratchets.MinBy(static one => one.Value.Heard).Key);
        _ratchets[held.Ratchet.Id] = held;
    }

    void Drop(UInt128 id)
    {
        if (!_ratchets.Remove(id, out var held))
            return;
        held.Ratchet.Wipe();
        _fruitless = 0;
    }

    void WriteState(CanonicalWriter writer)
    {
        writer.U8(Version);
        writer.Count(_ratchets.Count);
        foreach (var held in _ratchets.Values)
        {
            held.Ratchet.Write(writer);
            writer.Flag(held.Hello is not null);
            held.Hello?.Write(writer);
            writer.I64(held.Heard.Ticks);
        }
        writer.I64(_outbox.First);
        writer.I64(_inbox.Next);
    }

    (long First, long Next) ReadState(ref CanonicalReader reader)
    {
        reader.Version(Version);
        for (var left = reader.Count(RatchetsMax, 1); left > 0; left--)
            Hold(new RatchetEntry(
                Ratchet.Read(ref reader), reader.Flag() ? Hello.Read(ref reader) : null, new(reader.I64())));
        return (reader.I64(), reader.I64());
    }

    /// <param name="Heard">When it was created or last decrypted a message.</param>
    sealed record RatchetEntry(Ratchet Ratchet, Hello? Hello, Instant Heard);

    /// <param name="Window">The most fragments in flight.</param>
    /// <param name="Patience">The initial retransmission timeout.</param>
    sealed record RetransmitPolicy(int Window, int PaddedBytes, TimeSpan Patience)
    {
        public int PieceBytes => PaddedBytes - Padding.HeadBytes - MessageFragment.HeadBytes;

        public static RetransmitPolicy Of(Route route) => route == Route.Mix
            ? new(8, 4_096, TimeSpan.FromSeconds(12))
            : new(Inbox.EarlyMax, Padding.PaddedBytesMax, TimeSpan.FromSeconds(1));

        public TimeSpan PatienceAt(int tries, bool isPeerHere)
            => new ExponentialBackoff(Patience, TimeSpan.FromSeconds(isPeerHere ? 30 : 3_600)).At(tries - 1);
    }
}
