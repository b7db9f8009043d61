using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Vdf;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Consensus;

public sealed class FrameValidatorTests
{
    [Fact]
    public void A_flood_of_frames_whose_proofs_are_not_checked_yet_stays_within_the_limit()
    {
        var chain = new TestChain();
        var judge = new FrameValidator(chain.Rules, default, new TimeReel(chain.First), chain.Masters);
        for (var i = 0; i < 2 * FrameValidator.FramesMax; i++)
        {
            var frame = chain.Make(chain.First, position: i % 3);
            judge.On(frame, null, isSpared: false, frame.Header.Timestamp);
        }
        Assert.Equal(FrameValidator.FramesMax, judge.Count);
    }

    [Fact]
    public void A_frame_joins_when_its_proof_and_its_work_are_good() => Check(
        """
        make a on root, work
        frame a from p1
          check the proof of a
        proof a valid
          fetch the work of a from p1, attempt 0
        work a here
          a joins, head a
          a: Accept
        frame a from p2
          a: Ignore, known
        """);

    [Fact]
    public void Votes_lead_the_head_to_a_lighter_branch_and_two_frames_on_one_parent_are_told() => Check(
        """
        make a on root
        make b on root, late
        frame a
          check the proof of a
        proof a valid
          a joins, head a
          a: Accept
        frame b
          check the proof of b
        proof b valid
          b joins
          b: Accept
        justified b
          head b without a
        make c on a
        frame c
          check the proof of c
        proof c valid
          c joins
          c: Accept
        wait 5000
        make d on b
        make e on b
        frame d
          check the proof of d
        proof d valid
          d joins, head d
          d: Accept
        frame e
          check the proof of e
        proof e valid
          e joins
          d and e have one prover
          e: Accept
        """);

    [Fact]
    public void An_orphan_is_judged_when_its_parent_joined() => Check(
        """
        make a on root
        make b on a
        frame b from p1
          fetch the parent of frame 2 from p1
          b: Ignore, its parent is unknown
        frame a from p2
          check the proof of a
        proof a valid
          a joins, head a
          a: Accept
          check the proof of b
        proof b valid
          b joins, head b
          b: Accept
        """);

    [Fact]
    public void Orphans_wait_with_their_parent_until_its_work_is_verified() => Check(
        """
        make a on root, work
        make b on a, same
        frame a from p1
          check the proof of a
        proof a valid
          fetch the work of a from p1, attempt 0
        frame b from p1
          b: Ignore, its parent is unknown
        work a missing
          a: Ignore, its work proof bodies have not arrived
          look at a again after 1000 ms
        frame a from p2
          a: Ignore, its work proof bodies have not arrived
        wait 1000
        again a
          fetch the work of a from p1, attempt 1
        work a missing
          a: Ignore, its work proof bodies have not arrived
          look at a again after 1000 ms
        wait 7000
        again a
          fetch the work of a from p1, attempt 2
        work a here
          a joins, head a
          a: Accept
          check the proof of b
        """);

    [Fact]
    public void Who_made_a_frame_has_the_bodies_of_its_work() => Check(
        """
        make a on root, mine, work
        frame a
          check the proof of a
        proof a valid
          a joins, head a
          a: Accept
        """);

    [Fact]
    public void A_frame_that_names_a_later_pulse_is_held_until_it_comes() => Check(
        """
        pulse
        make a on root
        frame a from p1
          look at a again after 2000 ms
        tell pulses
          check the proof of a
        """);

    [Fact]
    public void A_frame_whose_pulse_never_comes_is_given_up() => Check(
        """
        pulse
        make a on root
        frame a from p1
          look at a again after 2000 ms
        again a
          look at a again after 2000 ms
        again a
          look at a again after 2000 ms
        again a
          look at a again after 2000 ms
        again a
          a: Ignore, its timestamp or pulse is still in the future
        """);

    [Fact]
    public void What_is_provably_bad_is_remembered() => Check(
        """
        make a on root
        make b on root, work
        frame a from p1
          check the proof of a
        proof a invalid
          a: Reject BadVdf
        frame a from p2
          a: Reject KnownBad
        frame b from p1
          check the proof of b
        proof b valid
          fetch the work of b from p1, attempt 0
        work b bad
          b: Reject BadWork
        """);

    [Fact]
    public void A_proof_that_this_node_could_not_check_may_come_again() => Check(
        """
        make a on root
        frame a from p1
          check the proof of a
        frame a from p2
        proof a unchecked
          a: LocalFault, not verified: Busy
        frame a from p2
          check the proof of a
        """);

    [Fact]
    public void A_frame_of_long_ago_may_be_spared_its_proof() => Check(
        """
        make a on root
        spared a from p1
          a joins, head a
          a: Accept
        """);

    [Fact]
    public void A_heavier_branch_takes_the_head_with_it() => Check(
        """
        make a on root, late
        make b on root
        make c on b
        spared a from p1
          a joins, head a
          a: Accept
        spared b from p1
          b joins, head b without a
          b: Accept
        spared c from p1
          c joins, head c
          c: Accept
        """);

    static void Check(string script) => Script.Check(script, new Judged().Give);

    /// <summary>A judge that knows a chain up to <c>root</c>, whose next frame has work to show.</summary>
    sealed class Judged
    {
        readonly TestChain _chain = new();
        readonly Dictionary<string, FrameNode> _nodes = [];
        readonly FrameValidator _judge;
        readonly Bytes32 _self;
        readonly ulong _root;
        Instant _now;

        public Judged()
        {
            var root = _nodes["root"] = _chain.WithEntry(3);
            _root = root.Number;
            _self = _chain.Addresses[0];
            _now = root.Header.Timestamp + TimeSpan.FromSeconds(3);
            _judge = new FrameValidator(_chain.Rules, _self, new TimeReel(root), _chain.Masters);
        }

        public IEnumerable<string> Give(string[] words)
        {
            switch (words[0])
            {
                case "make":
                    Make(words[1], _nodes[words[3].TrimEnd(',')], words);
                    break;
                case "pulse":
                    _chain.Pulse();
                    break;
                case "tell":
                    _judge.OnPulse(_chain.Masters, _now);
                    break;
                case "wait":
                    _now += TimeSpan.FromMilliseconds(int.Parse(words[1]));
                    break;
                case "frame" or "spared":
                    _judge.On(_nodes[words[1]].Frame, words.Length > 2 ? Peer(words[3]) : null,
                        words[0] == "spared", _now);
                    break;
                case "justified":
                    _judge.OnJustified(_nodes[words[1]].Selector);
                    break;
                case "again":
                    _judge.Resume(KeyOf(words[1]), _now);
                    break;
                case "proof":
                    _judge.OnProof(KeyOf(words[1]), words[2] switch
                    {
                        "valid" => VdfVerdict.Valid,
                        "invalid" => new VdfVerdict(VdfReject.ProofMismatch),
                        _ => VdfVerdict.NotChecked(VdfReject.Busy),
                    }, _now);
                    break;
                case "work":
                    _judge.OnWork(new WorkRequired(
                        KeyOf(words[1]), words[2] == "bad" ? WorkReject.BadMultiproof : WorkReject.None,
                        Missing: words[2] == "missing"), _now);
                    break;
                default:
                    throw new ArgumentException($"no input: {words[0]}");
            }
            while (_judge.TryTake(out var decision))
                yield return Text(decision);
        }

        void Make(string name, FrameNode parent, string[] words)
        {
            var order = parent.State.Ring.LeaderOrder(parent.Selector).Select(member => member.Address).ToList();
            var mine = order.IndexOf(_self);
            var others = Enumerable.Range(0, order.Count).Where(position => position != mine).ToArray();
            var body = words.Contains("work")
                ? TestChain.Body(work: [_chain.Prove(parent, _self).Summary()])
                : null;
            _nodes[name] = _chain.Extend(parent, body, words.Contains("mine,") ? mine
                : words.Contains("same") ? order.IndexOf(parent.Header.Prover)
                : others[words.Contains("late") ? 1 : 0]);
        }

        string Text(FrameDecision decision) => decision switch
        {
            CheckProof check => $"check the proof of {NameOf(check.HeaderHash)}",
            RequireWork require
                => $"fetch the work of {NameOf(require.HeaderHash)}{From(require.Source)}, attempt {require.Attempt}",
            ParentMissing missing => $"fetch the parent of frame {missing.Number - _root}{From(missing.Source)}",
            LookAgain again
                => $"look at {NameOf(again.HeaderHash)} again after {again.After.TotalMilliseconds} ms",
            AppendFrame append => $"{NameOf(append.Node)} joins{Text(append.Change)}",
            MoveHead move => Text(move.Change)[2..],
            EquivocationFound { Evidence: var evidence }
                => string.Join(" and ", new[] { evidence.A, evidence.B }.Select(
                record => Canonical.TryRead<FrameHeader>(record.Span, out var header)
                    ? NameOf(header.HeaderHash()) : "?")) + " have one prover",
            FrameValidated judged => $"{NameOf(judged.HeaderHash)}: {judged.Verdict}"
                + (judged.Reject == FrameReject.None ? "" : $" {judged.Reject}")
                + (judged.Reason.Length == 0 ? "" : $", {judged.Reason}"),
            _ => throw new ArgumentException($"no text for {decision}"),
        };

        string Text(HeadChange? change) => change is null ? ""
            : $", head {NameOf(change.To)}" + string.Concat(change.Undone.Select(node => $" without {NameOf(node)}"));

        string NameOf(Bytes32 headerHash)
            => NameOf(_nodes.Values.Single(node => node.Header.HeaderHash() == headerHash));

        string NameOf(FrameNode node) => _nodes.Single(pair => pair.Value.Selector == node.Selector).Key;

        Bytes32 KeyOf(string name) => _nodes[name].Header.HeaderHash();

        static PeerId Peer(string name) => PeerId.FromEd25519([(byte)name[1], .. new byte[31]]);

        static string From(PeerId? peer) => peer is { } from
            ? $" from {new[] { "p1", "p2" }.Single(name => Peer(name) == from)}"
            : "";
    }
}
