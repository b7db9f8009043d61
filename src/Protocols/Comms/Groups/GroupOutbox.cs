using System.Security.Cryptography;
using QuilActors.Protocols.Comms.Identities;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Groups;

/// <summary>Protocol messages that no pairwise session has accepted yet. A message for several members is stored once,
/// and is preceded by any roster changes that a recipient may lack.</summary>
sealed class GroupOutbox
{
    const string LanesPart = "lanes";

    readonly IdentityAddress _self;
    readonly Roster _roster;
    readonly GroupSettings _settings;
    readonly StoredQueue _stored = new("out");
    readonly OrderedDictionary<IdentityAddress, Lane> _lanes = [];

    internal GroupOutbox(IdentityAddress self, Roster roster, GroupSettings settings)
        => (_self, _roster, _settings) = (self, roster, settings);

    /// <summary>The members with queued messages.</summary>
    public IEnumerable<IdentityAddress> Recipients => Whose(static lane => lane.Letters.Count > 0);

    /// <summary>The members for whom messages were dropped.</summary>
    internal IEnumerable<IdentityAddress> CutOff => Whose(static lane => lane.IsCut);

    internal bool IsBusy
        => _lanes.Values.Any(lane => !lane.IsRefused && !lane.IsCut && lane.Bytes > _settings.QueueBytesMax);

    /// <summary>Packs the oldest messages for one of the <see cref="Recipients"/>. Send the packet once the state is
    /// stored, and the next one after <see cref="Group.OnQueued"/>.</summary>
    public (byte[] Packet, long Last) PacketFor(IdentityAddress to)
    {
        var (letters, last) = LettersFor(to);
        return (GroupPacket.Join(_roster.Group, letters), last);
    }

    /// <summary>A charter begins a packet, since only then does it invite a node that does not know the group.
    /// </summary>
    internal (List<byte[]> Letters, long Last) LettersFor(IdentityAddress to)
    {
        var bytes = 0;
        var letters = _lanes[to].Letters.TakeWhile((letter, i)
            => (bytes += letter.Body.Length) <= GroupPacket.BytesMax / 2 && !QtrMessage.IsCharter(letter.Body)
                || i == 0)
            .ToList();
        return (letters.ConvertAll(static letter => letter.Body), letters[^1].Number);
    }

    internal void OnRefused(IdentityAddress to)
    {
        _lanes[to].IsRefused = true;
        // Otherwise messages for members that were removed for being offline would fill the outbox forever.
        if (!_roster.Has(to))
            OnQueued(to, _stored.Next - 1);
    }

    /// <returns>True if messages were dropped earlier and the queue has now drained.</returns>
    internal bool OnQueued(IdentityAddress to, long last)
    {
        var lane = _lanes[to];
        (lane.Queued, lane.IsRefused) = (Math.Max(lane.Queued, last), false);
        while (lane.Letters.TryPeek(out var letter) && letter.Number <= last)
        {
            lane.Bytes -= lane.Letters.Dequeue().Body.Length;
            if (--letter.Lanes > 0)
                continue;
            CryptographicOperations.ZeroMemory(letter.Body);
            _stored.Remove(letter.Number);
        }
        if (!lane.IsCut || lane.Letters.Count > 0)
            return false;
        lane.IsCut = false;
        return true;
    }

    internal void Post(IEnumerable<IdentityAddress> to, QtrMessage letter) => Add(Inform(to), letter);

    internal void PostRoster(IEnumerable<IdentityAddress> to) => Inform(to);

    /// <summary>What a member has sent need not be sent to it.</summary>
    internal void NoteKnown(IdentityAddress member, QtrMessage letter)
    {
        var lane = LaneOf(member);
        if (lane.Acts < 0 ? letter is Charter
            : letter is Act act && act.Change == _roster.Acts.ElementAtOrDefault(lane.Acts)?.Change)
            lane.Acts++;
    }

    internal void NoteIgnorant(IdentityAddress member) => LaneOf(member).Acts = -1;

    internal void Store(IParts parts)
    {
        _stored.Store(parts);
        parts.Put(LanesPart, Fields.Join(writer => writer.Each<Lane>(_lanes.Values, static (w, lane) =>
        {
            w.B32(lane.To.Hash);
            w.I64(lane.Queued);
            w.U32((uint)(lane.Acts + 1));
            w.Flag(lane.IsCut);
        })));
    }

    internal void Restore(IReadOnlyDictionary<string, byte[]> parts)
    {
        var lanes = Fields.Split(parts[LanesPart], static (ref reader) => reader.Stored(static (ref r)
            => new Lane(r.Address()) { Queued = r.I64(), Acts = (int)r.U32() - 1, IsCut = r.Flag() }));
        foreach (var lane in lanes)
            _lanes.Add(lane.To, lane);
        _stored.Restore(parts);
        foreach (var (number, item) in _stored.Items)
        {
            var reader = new CanonicalReader(item);
            var to = reader.Stored((ref r) => lanes[r.U16()]);
            Enqueue(to.Where(lane => lane.Queued < number), new(number, reader.Raw(reader.Remaining).ToArray()));
        }
    }

    List<Lane> Inform(IEnumerable<IdentityAddress> to)
    {
        var lanes = to.Where(member => member != _self).Select(LaneOf).ToList();
        while (lanes.FindAll(lane => lane.Acts < _roster.ActsFor(lane.To)) is [_, ..] behind)
        {
            var next = behind.Min(static lane => lane.Acts);
            behind.RemoveAll(lane => lane.Acts != next);
            behind.ForEach(static lane => lane.Acts++);
            Add(behind, next < 0 ? _roster.Charter : _roster.Acts[next]);
        }
        return lanes;
    }

    void Add(List<Lane> lanes, QtrMessage letter)
    {
        foreach (var lane in lanes)
            lane.IsCut |= (lane.IsRefused ? _stored.Bytes : lane.Bytes) > _settings.OutboxBytesMax;
        lanes.RemoveAll(static lane => lane.IsCut);
        if (lanes.Count == 0)
            return;
        var body = letter.Encode();
        var number = _stored.Add(Fields.Join(writer =>
        {
            writer.Each(lanes, (w, lane) => w.U16((ushort)_lanes.IndexOf(lane.To)));
            writer.Raw(body);
        }));
        Enqueue(lanes, new(number, body));
    }

    static void Enqueue(IEnumerable<Lane> lanes, Posted letter)
    {
        foreach (var lane in lanes)
        {
            lane.Letters.Enqueue(letter);
            lane.Bytes += letter.Body.Length;
            letter.Lanes++;
        }
    }

    Lane LaneOf(IdentityAddress to) => _lanes.TryGetValue(to, out var lane) ? lane : _lanes[to] = new Lane(to);

    IEnumerable<IdentityAddress> Whose(Func<Lane, bool> test) => _lanes.Values.Where(test).Select(lane => lane.To);

    sealed record Posted(long Number, byte[] Body)
    {
        public int Lanes { get; set; }
    }

    sealed class Lane(IdentityAddress to)
    {
        public IdentityAddress To => to;

        public Queue<Posted> Letters { get; } = [];

        public int Bytes { get; set; }

        /// <summary>The number of the last message that the session accepted.</summary>
        public long Queued { get; set; }

        /// <summary>The number of roster changes that the member has or will get; -1 before the charter.</summary>
        public int Acts { get; set; } = -1;

        public bool IsRefused { get; set; }

        public bool IsCut { get; set; }
    }
}
