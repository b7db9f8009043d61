using QuilActors.Actors.Net;
using QuilActors.Actors.Topics;
using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Tests.Topics;

public sealed class HeldFramesTests
{
    static readonly TopicsSettings Settings = new();
    static readonly PeerId Flooder = PeerOf(1), Leader = PeerOf(2);
    static readonly Instant Now = new(0);

    readonly Dictionary<PeerId, int> _pending = new() { [Flooder] = Settings.ChecksPendingHigh, [Leader] = 0 };
    readonly HeldFrames _held;

    public HeldFramesTests() => _held = new HeldFrames(Settings, () => _pending.Values.Sum(), peer => _pending[peer]);

    [Fact]
    public void A_quiet_peer_passes_the_burst_of_another_which_keeps_its_order()
    {
        FrameReceived[] burst = [From(Flooder), From(Flooder)];
        Assert.True(_held.TryHold(burst[0], Now));
        Assert.False(_held.TryHold(From(Leader), Now));
        Assert.Null(_held.Take(Now));
        _pending[Flooder]--;
        Assert.True(_held.TryHold(burst[1], Now));
        Assert.Same(burst[0], _held.Take(Now));
        Assert.Same(burst[1], _held.Take(Now));
        Assert.Null(_held.Deadline);
    }

    [Fact]
    public void Nobody_passes_when_a_topic_could_be_throttled_and_a_quiet_peer_is_first_afterwards()
    {
        var (early, late) = (From(Flooder), From(Leader));
        _pending[Flooder] = Settings.Router.ValidationPerKeyMax * 3 / 4;
        Assert.True(_held.TryHold(early, Now));
        Assert.True(_held.TryHold(late, Now));
        _pending[Flooder]--;
        Assert.Same(late, _held.Take(Now));
        Assert.Null(_held.Take(Now));
    }

    [Fact]
    public void A_frame_is_taken_at_its_deadline_although_nothing_has_room()
    {
        var frame = From(Flooder);
        Assert.True(_held.TryHold(frame, Now));
        Assert.Equal(Now + Settings.FrameHeldMax, _held.Deadline);
        Assert.Same(frame, _held.Take(Now + Settings.FrameHeldMax));
    }

    static FrameReceived From(PeerId peer) => new(peer, "", default);

    static PeerId PeerOf(byte seed)
        => PeerId.FromEd25519(Ed25519.PublicKeyFromSeed(Enumerable.Repeat(seed, Ed25519.SeedBytes).ToArray()));
}
