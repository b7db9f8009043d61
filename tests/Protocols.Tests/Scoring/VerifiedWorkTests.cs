using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Scoring;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Scoring;

public sealed class VerifiedWorkTests
{
    static readonly PeerId Peer = PeerOf(0);
    static readonly PeerScoreSettings Settings = new();

    readonly PeerScores _scores = new(Settings);
    Instant _now = Instant.FromUnixMilliseconds(0);

    public VerifiedWorkTests()
    {
        _scores.SetKey("t", new());
        _scores.AddPeer(Peer, _now);
    }

    [Fact]
    public void Valid_proofs_raise_the_term_up_to_its_limit_and_silence_only_takes_that_away()
    {
        Verify(WorkFinding.ValidProof, times: 50);
        Assert.Equal((100, "10 valid proofs"), (_scores.Score(Peer), ScoreParts.Of(_scores.Report(Peer)!)[4].Cause));
        Wait(9_000);
        Wait(9_000);
        Assert.Equal(0, _scores.Score(Peer));
        Assert.Empty(_scores.Penalties());
    }

    [Fact]
    public void Wrong_data_outweighs_valid_proofs_also_after_a_disconnect_and_in_the_upstream_profile()
    {
        Verify(WorkFinding.ValidProof, times: 50);
        Verify(WorkFinding.WrongBlock);
        Assert.Equal((-200, "1 wrong block"), (_scores.Score(Peer), ScoreParts.Of(_scores.Report(Peer)!)[4].Cause));

        var upstream = new PeerScores(Settings.AsUpstream20());
        upstream.Verified(Peer, WorkFinding.WrongFrame, _now);
        Assert.Equal(-200, upstream.Score(Peer));
    }

    [Fact]
    public void Earnings_count_verified_work_only_from_its_level()
    {
        _scores.SetApplication(Peer, 2);
        Verify(WorkFinding.ValidProof, times: 8);
        Assert.Equal(25, MeshEpoch.Reported(_scores.Report(Peer)!, ChainLevel.Resilience));
        Assert.Equal(127, MeshEpoch.Reported(_scores.Report(Peer)!, ChainLevel.Longevity));
    }

    [Fact]
    public void Late_messages_alone_leave_a_peer_above_the_publish_threshold()
    {
        _scores.Lapsed(Peer, 1_000);
        Assert.InRange(_scores.Score(Peer), Settings.Thresholds.Publish, Settings.Thresholds.Gossip);
    }

    [Theory]
    [InlineData(5, true)]
    [InlineData(3_000, true)]
    [InlineData(3_000, false)]
    [InlineData(4_000, false)]
    public void One_event_gives_the_score_that_a_node_without_a_restart_has(int seconds, bool isConnected)
    {
        Verify(WorkFinding.WrongProof, times: 2);
        Verify(WorkFinding.WrongFrame);
        Verify(WorkFinding.WrongBlock);
        _scores.Invalid(Peer, ["t"]);
        _scores.Misbehaved(Peer, 9);
        if (!isConnected)
            _scores.RemovePeer(Peer, _now);
        var bytes = Canonical.ToArray(new PenaltyRecord(0, _now, _scores.Penalties()));
        Assert.True(Canonical.TryRead<PenaltyRecord>(bytes, out var record));
        Wait(seconds);

        var restarted = new PeerScores(Settings);
        restarted.Restore(record.LeftAt(_now, Settings), new(), _now);
        restarted.Restore(record.LeftAt(_now, Settings), new(), _now);
        Assert.Equal(_scores.Score(Peer), restarted.Score(Peer), 1e-6);
        Assert.True(record.Predicts(_scores.Penalties(), _now, Settings));
        Verify(WorkFinding.WrongBlock);
        Assert.False(record.Predicts(_scores.Penalties(), _now, Settings));
    }

    [Fact]
    public void Of_many_penalties_the_worst_are_stored()
    {
        for (var number = 1; number < 1_000; number++)
            _scores.Verified(PeerOf(number), WorkFinding.WrongFrame, _now);
        Verify(WorkFinding.WrongFrame, times: 2);
        Assert.Equal((Penalty.StoredMax, Peer), (_scores.Penalties().Count, _scores.Penalties()[0].Peer));
    }

    static PeerId PeerOf(int number) => PeerId.FromEd25519(JoinedHash.Of(BitConverter.GetBytes(number)).ToArray());

    void Verify(WorkFinding finding, int times = 1)
    {
        for (var i = 0; i < times; i++)
            _scores.Verified(Peer, finding, _now);
    }

    void Wait(int seconds) => _scores.OnDeadline(_now += TimeSpan.FromSeconds(seconds));
}
