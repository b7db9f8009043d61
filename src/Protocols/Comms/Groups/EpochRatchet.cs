using System.Security.Cryptography;
using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Comms.Groups.Threshold;
using QuilActors.Protocols.Comms.Identities;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Groups;

/// <summary>A member's known epochs, its sending chain and its receiving chains. A sender ensures that every member can
/// enter its epoch, so no message depends on a third member being online.</summary>
sealed class EpochRatchet(GroupContext group, Action<IdentityAddress, byte[]> deliver) : IWritten
{
    /// <summary>How many epochs back an update may still fork.</summary>
    const int GraceEpochs = 2;
    const string VoicePart = "voice", SpeakerPart = "speaker/";

    readonly List<Epoch> _epochs = [];
    readonly SortedDictionary<IdentityAddress, ReceivingState> _speakers = [];
    readonly SortedSet<IdentityAddress> _unstored = [];

    public Epoch? Head { get; private set; }

    public SendingState? Sending { get; private set; }

    /// <summary>When this member first entered an epoch of the head's key.</summary>
    public Instant KeyMade { get; private set; }

    /// <summary>Whether the head epoch belongs to the current roster.</summary>
    public bool HasKey => Head?.Id.RosterVersion == group.Roster.Version;

    public Instant? WelcomeDue => Sending is { Secret.Length: > 0 } ? Sending.Entered + group.Phase : null;

    /// <summary>The other members of the head that are not known to be in it.</summary>
    public IEnumerable<IdentityAddress> Absent
        => Head?.Header!.Seats.Where(member => member != group.Self && KeyInHead(member) is null) ?? [];

    public SenderKey? KeyInHead(IdentityAddress member)
        => _speakers.GetValueOrDefault(member)?.Key is { } key && key.Epoch == Head?.Id ? key : null;

    public uint SaidBy(IdentityAddress member)
        => (member == group.Self ? Sending?.Chain.Next : _speakers.GetValueOrDefault(member)?.Said) ?? 0;

    /// <summary>True for a member, or a former member whose last messages are still outstanding.</summary>
    public bool ListensTo(IdentityAddress who) => group.Roster.Has(who) || SaidBy(who) < group.Roster.MaySay(who);

    /// <summary>Messages of this member wait for their epoch.</summary>
    public bool HoldsMessagesOf(IdentityAddress member) => _speakers.GetValueOrDefault(member)?.Held.Count > 0;

    public void DropMessagesOf(IdentityAddress member)
    {
        if (!HoldsMessagesOf(member))
            return;
        _speakers[member].Held.Clear();
        _unstored.Add(member);
    }

    /// <summary>Replaces the receiving state for a member with the chain that it sent.</summary>
    public void Adopt(IdentityAddress member, SenderChain chain)
    {
        _speakers.GetValueOrDefault(member)?.Chain?.Erase();
        _speakers[member] = new ReceivingState(member, chain.Sender) { Chain = chain };
        _unstored.Add(member);
    }

    public CommsError? OnMessage(IdentityAddress from, GroupMessage message)
    {
        if (!_speakers.TryGetValue(from, out var speaker))
            return CommsError.EpochExpired;
        _unstored.Add(from);
        if (speaker.Chain is null)
            return speaker.Hold(message);
        if (speaker.Chain.Decrypt(message.Wire, group.Roster.MaySay(from), out var data) is { } error)
            return error;
        deliver(from, data);
        group.Observer?.OnRead(from, SenderChain.IdOf(message.Wire));
        CryptographicOperations.ZeroMemory(data);
        return null;
    }

    public CommsError? OnSenderKey(IdentityAddress from, SenderKey key)
    {
        // A member that lost its state may restart its counter; a former member may not.
        if (!_speakers.TryGetValue(from, out var speaker))
            _speakers[from] = speaker = new ReceivingState(from, key);
        else if (key.Epoch.Beats(speaker.Key.Epoch) && (key.Said >= speaker.Said || group.Roster.Has(from)))
            speaker.MoveTo(key);
        else
            return CommsError.Replay;
        _unstored.Add(from);
        BeginReading(speaker);
        return null;
    }

    public CommsError? OnUpdate(IdentityAddress from, Update update, Instant now)
    {
        if (_epochs.Find(epoch => epoch.Id.Hash == update.Parent) is not { Header: { } header } parent)
        {
            if (!_speakers.TryGetValue(from, out var speaker))
                return CommsError.StaleParent;
            _unstored.Add(from);
            return speaker.Hold(update);
        }
        if (parent.Next(from, update) is not { } next)
            return CommsError.BadKey;
        var isRight = update.Refresh.HasShare(header.Seats.SeatOf(group.Self), update.Share);
        if (!isRight)
            group.Blame(from, Offence.WrongShare);
        Learn(isRight ? next with { Share = parent.Share + update.Share } : next, now);
        CryptographicOperations.ZeroMemory(update.Secret);
        return null;
    }

    public CommsError? OnWelcome(IdentityAddress from, Welcome welcome, Instant now)
    {
        var (header, secret) = welcome;
        if (_speakers.GetValueOrDefault(from) is not { Chain: null } speaker)
            return null;
        if (header.Seats.SeatOf(from) == 0 || header.Seats.SeatOf(group.Self) == 0)
            return CommsError.NotMember;
        if (header.IdWith(secret) != speaker.Key.Epoch)
            return CommsError.BadKey;
        Learn(new(header, secret, null), now);
        return null;
    }

    /// <summary>Enters the epoch if it beats the head; otherwise keeps it for reading only.</summary>
    public void Learn(EpochStart start, Instant now)
    {
        var id = start.Header.IdWith(start.Secret);
        if (_epochs.Find(known => known.Id == id) is not { } epoch)
        {
            _epochs.Add(epoch = new Epoch(id, start));
            if (id.Beats(Head?.Id) && start.Header.Fits(group.Roster, Head?.Header!.Key))
                Enter(epoch, [.. start.Secret], now);
        }
        else if (epoch.Header is not null)
            epoch.Share ??= start.Share;
        CryptographicOperations.ZeroMemory(start.Secret);
        foreach (var speaker in _speakers.Values.Where(static speaker => speaker.Chain is null))
        {
            _unstored.Add(speaker.Address);
            if (speaker.Updates.Find(early => early.Parent == id.Hash) is { } update && speaker.Updates.Remove(update))
                OnUpdate(speaker.Address, update, now);
            BeginReading(speaker);
        }
    }

    /// <summary>Makes the next epoch, with those who were added since the head.</summary>
    /// <returns>False if a new key generation is needed instead.</returns>
    public bool TryUpdate(Instant now)
    {
        if (Head is not { Header: { } header } parent || group.Roster.AddedSince(header.RosterVersion) is not { } added)
            return false;
        var zero = Polynomial.Draw(default, header.Sharing.Threshold, group.Entropy);
        var update = new Update(parent.Id.Hash, added, zero.Commit(), group.Entropy(Kdf.KeyBytes), default);
        if (parent.Next(group.Self, update) is not { } next)
            return false;
        CloseHead();
        foreach (var member in header.Seats)
            group.Post(member, update with { Share = zero.At(header.Seats.SeatOf(member)) });
        CryptographicOperations.ZeroMemory(update.Secret);
        Learn(next with { Share = parent.Share + zero.At(header.Seats.SeatOf(group.Self)) }, now);
        if (Head == parent)
            return false;
        group.Post(added, new Welcome(next.Header, Sending!.Secret));
        return true;
    }

    public void Send(ReadOnlySpan<byte> data)
    {
        var wire = Sending!.Chain.Encrypt(data, Sending.SigningKey, group.Entropy);
        group.Observer?.OnSent(SenderChain.IdOf(wire), data);
        if ((Sending.WrittenBytes += wire.Length) > ReceivingState.HeldBytesMax)
            WelcomeAbsent();
        group.Post(Head!.Header!.Seats, new GroupMessage(wire));
    }

    /// <summary>Welcomes the absent members, then erases the secret, which could decrypt the whole epoch.</summary>
    public void WelcomeAbsent()
    {
        if (Sending is not { Secret.Length: > 0 })
            return;
        group.Post(Absent, new Welcome(Head!.Header!, Sending.Secret));
        Sending.EraseSecret();
    }

    /// <summary>Erases the keys that no future message can need.</summary>
    public void Prune()
    {
        if (!Absent.Any())
            Sending?.EraseSecret();
        foreach (var epoch in _epochs)
        {
            epoch.EraseSeeds(member => member == group.Self || !ListensTo(member)
                || !epoch.Id.Beats(_speakers.GetValueOrDefault(member)?.Key.Epoch));
            if (Head is not null && Math.Abs((long)Head.Id.Number - epoch.Id.Number) > GraceEpochs)
                epoch.Retire();
        }
        _epochs.RemoveAll(static epoch => epoch.IsSpent);
        while (_epochs.Count > group.Settings.EpochsKept + 1)
            _epochs.RemoveAt(_epochs[0] == Head ? 1 : 0);
    }

    /// <summary>The parts that change with each message.</summary>
    public void StoreChains(Action<string, IWritten> put)
    {
        if (Sending is not null)
            put(VoicePart, Sending);
        foreach (var member in _unstored)
            put(SpeakerPart + member.Hash, _speakers[member]);
        _unstored.Clear();
    }

    public void Write(CanonicalWriter writer)
    {
        writer.Each(_epochs);
        writer.Maybe(Head?.Id);
        writer.I64(KeyMade.Ticks);
    }

    public void Restore(ref CanonicalReader reader, IReadOnlyDictionary<string, byte[]> parts)
    {
        _epochs.AddRange(reader.Stored(Epoch.Read));
        if (reader.Maybe(EpochId.Read) is { } head)
            (Head, Sending) = (_epochs.Find(epoch => epoch.Id == head),
                Fields.Split(parts[VoicePart], SendingState.Read));
        KeyMade = new Instant(reader.I64());
        foreach (var part in parts.Where(static part => part.Key.StartsWith(SpeakerPart, StringComparison.Ordinal)))
        {
            var speaker = Fields.Split(part.Value, ReceivingState.Read);
            _speakers[speaker.Address] = speaker;
        }
    }

    void Enter(Epoch epoch, byte[] secret, Instant now)
    {
        CloseHead();
        Sending?.Chain.Erase();
        if (epoch.Header!.Key.Claim != Head?.Header!.Key.Claim)
            KeyMade = now;
        var signing = Ed25519.Expand(group.Entropy(Ed25519.SeedBytes));
        var key = new SenderKey(
            epoch.Id, new Bytes32(signing.AsSpan(Ed25519.SeedBytes)), group.Settings.SignsMessages, SaidBy(group.Self),
            epoch.Share is not null, Sending is { WrittenBytes: > 0 } ? Sending.SigningKey[..Ed25519.SeedBytes] : []);
        (Head, Sending) = (epoch,
            new SendingState(epoch.BeginChain(group.Self, key)!, signing, now) { Secret = secret });
        group.Post(epoch.Header.Seats, key);
    }

    void CloseHead()
    {
        if (Sending is { WrittenBytes: > 0 })
            WelcomeAbsent();
        Sending?.EraseSecret();
    }

    void BeginReading(ReceivingState speaker)
    {
        speaker.Chain ??= _epochs.Find(one => one.Id == speaker.Key.Epoch)?.BeginChain(speaker.Address, speaker.Key);
        if (speaker.Chain is null)
            return;
        speaker.Held.ForEach(message => OnMessage(speaker.Address, message));
        speaker.Held.Clear();
        speaker.Updates.Clear();
    }
}
