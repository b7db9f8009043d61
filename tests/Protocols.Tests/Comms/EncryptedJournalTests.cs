using QuilActors.Protocols.Comms;
using QuilActors.Tests.Shared;

namespace QuilActors.Protocols.Tests.Comms;

public sealed class EncryptedJournalTests
{
    readonly SeededBytes _bytes = new(1);
    readonly byte[] _master = new byte[32];
    readonly List<(long Number, EncryptedEvent Event)> _events = [];
    EncryptedJournal _journal;
    byte[] _slot;

    public EncryptedJournalTests()
    {
        _journal = EncryptedJournal.Begin("a", _master, _bytes.Next, 1);
        _slot = _journal.Slot();
    }

    [Fact]
    public void Between_any_two_of_write_overwrite_and_delete_it_opens_to_the_live_state()
    {
        var random = new Random(1);
        for (var step = 0; step < 300; step++)
        {
            _journal.Put($"{random.Next(9)}", _bytes.Next(random.Next(40)));
            _journal.Erase($"{random.Next(18)}");
            var (number, reached) = (_journal.Next, random.Next(-6, 3));
            (EncryptedEvent next, byte[] slot) = reached < 0 ? (_journal.TakeChanges(), _slot) : _journal.TakeAll();
            _events.Add((number, next));
            if (reached >= 1)
                _slot = slot;
            if (reached >= 2)
                _events.RemoveAll(one => one.Number < number);
            Assert.Equal(_journal.Parts(), Open(_slot, _events)!.Parts());
            if (random.Next(3) == 0)
                _journal = Open(_slot, _events)!;
        }
    }

    [Fact]
    public void The_new_slot_opens_no_copy_of_older_events()
    {
        Store("secret");
        var copy = _events.ToList();
        Assert.Equal("secret"u8, Open(_slot, copy)!.Parts()["key"]);
        _journal.Erase("key");
        var (all, slot) = _journal.TakeAll();
        Assert.Null(Open(slot, copy));
        Assert.Null(Open(slot, [(2, copy[0].Event)]));
        Assert.Empty(Open(slot, [.. copy, (2, all)])!.Parts());
    }

    [Fact]
    public void What_is_changed_missing_swapped_or_of_another_journal_does_not_open()
    {
        Store("one");
        Store("two");
        var changed = _events[1].Event.Box.ToArray();
        changed[30] ^= 1;
        Assert.Null(Open(_slot, [_events[0], (2, new EncryptedEvent(changed))]));
        Assert.Null(Open(_slot, [_events[1]]));
        Assert.Null(Open(_slot, [(1, _events[1].Event), (2, _events[0].Event)]));
        Assert.Null(EncryptedJournal.Open("a", _master, _bytes.Next, _slot, _events[..1], last: 2));
        Assert.Null(EncryptedJournal.Open("b", _master, _bytes.Next, _slot, _events, last: 2));
        Assert.Null(EncryptedJournal.Open("a", _bytes.Next(32), _bytes.Next, _slot, _events, last: 2));
    }

    void Store(string value)
    {
        _journal.Put("key", System.Text.Encoding.UTF8.GetBytes(value));
        _events.Add((_journal.Next, _journal.TakeChanges()));
    }

    EncryptedJournal? Open(byte[] slot, List<(long Number, EncryptedEvent Event)> events)
        => EncryptedJournal.Open("a", _master, _bytes.Next, slot, events, events[^1].Number);
}
