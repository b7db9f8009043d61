using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Comms.Chat;
using QuilActors.Protocols.Comms.Contacts;
using QuilActors.Protocols.Wire;
using QuilActors.Tests.Shared;

namespace QuilActors.Protocols.Tests.Comms.Chat;

public sealed class ConversationTests
{
    static readonly Instant Now = Instant.FromUnixMilliseconds(1_800_000_000_000);

    readonly SeededBytes _bytes = new(1);
    readonly NotedParts _notes = new();
    readonly Person _self, _peer;
    Conversation _talk = null!;

    public ConversationTests()
    {
        (_self, _peer) = (Somebody("n1"), Somebody("n2"));
        Restart();
        _talk.OnPeer(_peer, Now);
    }

    [Fact]
    public void Nothing_goes_to_the_new_identity_of_a_verified_peer_until_that_is_verified()
    {
        Assert.Null(_talk.Verify(SafetyNumber.Of(_peer.Address, _self.Address).Replace(' ', '-')));
        _talk.Say("for you", Route.Mesh, Now);
        _talk.OnHandedOver(1);
        var changed = Somebody("n2");
        _talk.OnPeer(changed, Now);
        Restart();
        Assert.Equal(LineKind.Notice, _talk.History.Recent[^1].Kind);
        Assert.Null(_talk.NextOn(Route.Mesh));
        Assert.Equal(CommsError.BadKey, _talk.Say("more", Route.Mesh, Now)?.Error);
        Assert.Equal(CommsError.BadKey, _talk.Verify(SafetyNumber.Of(_self.Address, _peer.Address))?.Error);
        Assert.Null(_talk.Verify(SafetyNumber.Of(_self.Address, changed.Address)));
        Assert.Equal("for you", _talk.NextOn(Route.Mesh)?.Remark.Text);
    }

    [Fact]
    public void A_line_that_a_receipt_passes_over_is_sent_again_and_a_reminder_asks_for_the_newest()
    {
        foreach (var route in (Route[])[Route.Mesh, Route.Mix, Route.Mesh, Route.Mesh])
            _talk.Say("hello", route, Now);
        _talk.OnHandedOver(1);
        _talk.OnReceipt(_talk.NextOn(Route.Mesh)!.Remark.Id);
        Restart();
        Assert.Equal([1, 2, 4], _talk.UnconfirmedLines);
        Assert.Equal(1, _talk.NextOn(Route.Mesh)?.Line);
        _talk.UnconfirmedLines.ToList().ForEach(_talk.OnHandedOver);
        _talk.Remind();
        Assert.Equal((4, 2), (_talk.NextOn(Route.Mesh)!.Line, _talk.NextOn(Route.Mix)!.Line));
    }

    [Fact]
    public void A_conversation_that_was_lost_does_not_fall_back_to_the_mesh()
    {
        _talk.OnLost(Now);
        Restart();
        Assert.Equal(CommsError.StateCorrupt, _talk.Say("hello", null, Now)?.Error);
        Assert.Null(_talk.Say("hello", Route.Mix, Now));
        Assert.Null(_talk.Say("again", null, Now));
    }

    [Fact]
    public void A_line_is_heard_once_and_a_peer_can_turn_the_mix_on_but_not_off()
    {
        _talk.Hear("n2", default, Route.Mix, new Remark(1, long.MaxValue, "one"), Now);
        Restart();
        _talk.Hear("n2", default, Route.Mix, new Remark(1, 0, "one"), Now);
        _talk.Hear("n2", default, Route.Mesh, new Remark(2, long.MinValue, "two"), Now);
        Assert.Equal(["one", "two"], _talk.History.Recent.Select(line => line.Text));
        Assert.Equal((Route.Mix, 2, Now), (_talk.Route, _talk.Unread, _talk.History.Recent[0].At));
    }

    [Fact]
    public void What_is_empty_too_long_or_one_too_many_is_refused_and_leaves_nothing()
    {
        Assert.Null(_talk.Say(new string('ü', Remark.TextBytesMax / 2), Route.Mesh, Now));
        for (var i = 1; i < Conversation.UnconfirmedMax; i++)
            Assert.Null(_talk.Say("hello", Route.Mesh, Now));
        var before = _notes.Text;
        Assert.Equal(CommsError.BadBody, _talk.Say(" \n", Route.Mix, Now)?.Error);
        Assert.Equal(CommsError.TooLarge, _talk.Say(new string('x', Remark.TextBytesMax + 1), Route.Mix, Now)?.Error);
        Assert.Equal(CommsError.PeerSilent, _talk.Say("hello", Route.Mix, Now)?.Error);
        Assert.Equal(before, _notes.Text);
    }

    [Fact]
    public void Ten_thousand_lines_leave_a_small_state_and_pages_that_do_not_open_once_it_is_cleared()
    {
        var pages = new List<EncryptedEvent>();
        for (var i = 1u; i <= 10_000; i++)
        {
            _talk.Hear("n2", default, Route.Mesh, new Remark(i, 0, $"{i}"), Now);
            if (_talk.History.FullPage is not { } page)
                continue;
            pages.Add(_talk.History.Archive.Close(page, _bytes.Next));
            _talk.History.OnShelved(page[^1].Number);
        }
        Restart();
        Assert.InRange(_notes.Count, 1, 1_100);
        Assert.Equal(Enumerable.Range(1, 10_000).Select(i => $"{i}"),
            pages.SelectMany((page, at) => _talk.History.Archive.Open(at + 1, page.Box.Span)!)
                .Concat(_talk.History.Recent).Select(line => line.Text));
        _talk.Clear();
        Restart();
        Assert.Null(_talk.History.Archive.Open(1, pages[0].Box.Span));
        Assert.Equal((10_000, 0, 0), (_talk.History.Last, _talk.History.Recent.Count, _talk.Unread));
    }

    Person Somebody(string name) => new(new(new Bytes32(_bytes.Next(32))), name);

    void Restart()
    {
        _notes.Commit();
        _talk = new Conversation(_self, _notes.Recover(), _notes, _bytes.Next);
    }
}
