using System.Security.Cryptography;
using QuilActors.Protocols.Comms.Groups.Threshold;
using QuilActors.Protocols.Comms.Identities;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Groups;

/// <summary>The initial state of an epoch, from a key generation, an update or a welcome.</summary>
/// <param name="Share">This member's share of the group key, if it has one.</param>
sealed record EpochStart(EpochHeader Header, byte[] Secret, Scalar? Share);

/// <summary>The keys derived from an epoch's secret. None of them decrypts a message that was already read.</summary>
sealed class Epoch : IWritten
{
    readonly byte[] _headerKey, _nextSalt;

    /// <summary>The seeds of the sender chains that have not started.</summary>
    readonly List<(IdentityAddress Sender, ushort Index, byte[] Seed)> _seeds;

    public Epoch(EpochId id, EpochStart start)
    {
        (Id, Header, Share) = (id, start.Header, start.Share);
        (_headerKey, _nextSalt, _seeds) = (Derive("qa/qtr/hdr/v1\0"u8), Derive("qa/qtr/next/v1\0"u8), []);
        for (ushort index = 1; index <= Header.Seats.Length; index++)
        {
            var seed = Derive([.. "qa/qtr/chain/v1\0"u8, (byte)(index >> 8), (byte)index]);
            _seeds.Add((Header.Seats[index - 1], index, seed));
        }

        byte[] Derive(ReadOnlySpan<byte> info) => Kdf.Derive(start.Secret, id.Hash.ToArray(), info);
    }

    Epoch(ref CanonicalReader reader)
    {
        (Id, Header) = (EpochId.Read(ref reader), reader.Maybe(EpochHeader.Read));
        Share = reader.Flag() ? Scalar.Read(ref reader) : null;
        (_headerKey, _nextSalt) = (reader.Key(), reader.Key());
        _seeds = [.. reader.Stored(static (ref r) => (r.Address(), r.U16(), r.Key()))];
    }

    public EpochId Id { get; }

    /// <summary>Null once it is retired.</summary>
    public EpochHeader? Header { get; private set; }

    public Scalar? Share { get; set; }

    public bool IsSpent => Header is null && _seeds.Count == 0;

    public static Epoch Read(ref CanonicalReader reader) => new(ref reader);

    /// <summary>Starts a member's sender chain; null if its seed is already used or erased.</summary>
    public SenderChain? BeginChain(IdentityAddress sender, SenderKey key)
    {
        if (_seeds.Find(one => one.Sender == sender) is not (_, var index, { } seed))
            return null;
        // Mixing in the sender's fresh key prevents key reuse by a member that lost its state and is welcomed again.
        var chain = new SenderChain(key, index, [.. _headerKey], Kdf.Mac(seed, key.Key.ToArray()), key.Said);
        EraseSeeds(member => member == sender);
        return chain;
    }

    /// <summary>Null if the update is invalid for this epoch. The caller computes the share.</summary>
    public EpochStart? Next(IdentityAddress author, Update update)
    {
        if (Header is not { Number: < uint.MaxValue } header || header.Seats.SeatOf(author) == 0
            || !update.Refresh.Key.IsNeutral || update.Refresh.Threshold != header.Sharing.Threshold
            || header.Seats.Length + update.Added.Length > GroupSettings.MembersLimit)
            return null;
        var commit = update.HashBy(author).ToArray();
        var next = new EpochHeader(
            unchecked(header.RosterVersion + (uint)update.Added.Length), header.Number + 1,
            Kdf.Hash("qa/qtr/tr/v1\0"u8, [.. header.Transcript.ToArray(), .. commit]),
            [.. header.Seats, .. update.Added], header.Sharing.Plus(update.Refresh), header.Key);
        return new(next, Kdf.Derive(update.Secret, _nextSalt, [.. "qa/qtr/epoch/v1\0"u8, .. commit]), null);
    }

    public void EraseSeeds(Func<IdentityAddress, bool> isPast) => _seeds.RemoveAll(one =>
    {
        if (!isPast(one.Sender))
            return false;
        CryptographicOperations.ZeroMemory(one.Seed);
        return true;
    });

    /// <summary>Erases what is needed to derive further epochs from this one.</summary>
    public void Retire()
    {
        (Header, Share) = (null, null);
        CryptographicOperations.ZeroMemory(_nextSalt);
    }

    public void Write(CanonicalWriter writer)
    {
        Id.Write(writer);
        writer.Maybe(Header);
        writer.Flag(Share is not null);
        Share?.Write(writer);
        writer.Raw(_headerKey);
        writer.Raw(_nextSalt);
        writer.Each(_seeds, static (w, one) =>
        {
            w.B32(one.Sender.Hash);
            w.U16(one.Index);
            w.Raw(one.Seed);
        });
    }
}
