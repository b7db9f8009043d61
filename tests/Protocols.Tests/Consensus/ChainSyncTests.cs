using QuilActors.Protocols.BlossomSub;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Consensus;

public sealed class ChainSyncTests
{
    [Fact]
    public void Frames_of_a_peer_that_is_ahead_are_judged_one_by_one_and_stored() => Check(
        """
        head 3
        p1 has 6
          ask p1: status
          state: asking peers for their heads
          read selectors 0 1 2 3
          ask p1: selectors 0 1 2 3
          state: fetching frames, 3 of 6
        read
        p1 answers
          ask p1: 3 frames from 4 on
        p1 answers
          expect 4
          expect 5
          expect 6
          judge 4
        joined
          judge 5
          state: fetching frames, 4 of 6
        joined
          judge 6
          state: fetching frames, 5 of 6
        joined
          store up to 6
          state: fetching frames, 6 of 6
        stored
          ask p1: status
          state: in step
        p1 has 6
        """);

    [Fact]
    public void The_next_frame_is_fetched_of_a_peer_that_just_came_and_left_to_gossip_later() => Check(
        """
        head 3
        p1 has 3
          ask p1: status
          state: asking peers for their heads
          state: in step
        p1 has 4
        p2 has 4
          ask p2: status
          read selectors 0 1 2 3
          ask p2: selectors 0 1 2 3
          state: fetching frames, 3 of 4
        """);

    const string InStep =
        """
        head 3
        p1 has 3
          ask p1: status
          state: asking peers for their heads
          state: in step

        """;

    [Fact]
    public void The_parent_of_an_orphan_is_fetched_although_it_is_newer_than_the_last_status() => Check(InStep +
        """
        p1 gossips an orphan
          ask p1: status
        p1 has 5
          read selectors 0 1 2 3
          ask p1: selectors 0 1 2 3
          state: fetching frames, 3 of 5
        """);

    [Fact]
    public void An_orphan_that_is_not_on_the_branch_of_its_sender_leaves_later_frames_to_gossip() => Check(InStep +
        """
        p1 gossips an orphan
          ask p1: status
        p1 has 3
        p1 has 4
        """);

    [Fact]
    public void A_head_that_gossip_does_not_bring_is_fetched() => Check(InStep +
        """
        wait 60
        p1 has 4
        wait 4
        p1 has 4
        wait 4
        p1 has 4
          read selectors 0 1 2 3
          ask p1: selectors 0 1 2 3
          state: fetching frames, 3 of 4
        """);

    const string Slow =
        """
        head 3
        p1 has 6
          ask p1: status
          state: asking peers for their heads
          read selectors 0 1 2 3
          ask p1: selectors 0 1 2 3
          state: fetching frames, 3 of 6
        p2 has 7
          ask p2: status
        read
        wait 1
          ask p2 too: selectors 0 1 2 3

        """;

    [Fact]
    public void A_second_peer_that_answers_first_takes_the_place_of_a_slow_one() => Check(Slow +
        """
        p2 overtakes
          ask p2: 4 frames from 4 on
        p1 answers
        p1 silent
        p2 answers
          expect 4
          expect 5
          expect 6
          expect 7
          judge 4
        """);

    [Fact]
    public void A_second_answer_that_comes_later_is_not_taken_for_that_of_the_next_question() => Check(Slow +
        """
        p1 answers
          ask p1: 3 frames from 4 on
        p2 overtakes
        p1 answers
          expect 4
          expect 5
          expect 6
          judge 4
        """);

    [Fact]
    public void A_fork_is_found_in_steps_that_get_finer() => Check(
        """
        head 12x
        p1 has 12
          ask p1: status
          state: asking peers for their heads
          read selectors 0 4 8 10 11 12
          ask p1: selectors 0 4 8 10 11 12
          state: fetching frames, 12 of 12
        read
        p1 answers
          read selectors 0 1 2 3 4
          ask p1: selectors 0 1 2 3 4
        read
        p1 answers
          ask p1: 9 frames from 4 on
        p1 answers
          expect 4
          expect 5
          expect 6
          expect 7
          expect 8
          expect 9
          expect 10
          expect 11
          judge 4
        """);

    [Fact]
    public void A_peer_that_was_silent_twice_is_asked_again_soon() => Check(
        """
        head 3
        p1 has 9
          ask p1: status
          state: asking peers for their heads
          read selectors 0 1 2 3
          ask p1: selectors 0 1 2 3
          state: fetching frames, 3 of 9
        p1 silent
          leave p1: no answer in time
          state: 6 frames behind
        p1 has 9
        wait 2
        p1 has 9
          read selectors 0 1 2 3
          ask p1: selectors 0 1 2 3
          state: fetching frames, 3 of 9
        read
        wait 20
          leave p1: timed out waiting for a reply
          state: 6 frames behind
        p1 has 9
        wait 4
        p1 has 9
          read selectors 0 1 2 3
          ask p1: selectors 0 1 2 3
          state: fetching frames, 3 of 9
        read
        p1 answers
          ask p1: 6 frames from 4 on
        p1 answers
          expect 4
          expect 5
          expect 6
          expect 7
          expect 8
          expect 9
          judge 4
        """);

    [Fact]
    public void A_peer_that_gave_a_forged_frame_is_left_alone_for_long() => Check(
        """
        head 3
        p1 has 6
          ask p1: status
          state: asking peers for their heads
          read selectors 0 1 2 3
          ask p1: selectors 0 1 2 3
          state: fetching frames, 3 of 6
        read
        p1 answers
          ask p1: 3 frames from 4 on
        p1 answers
          expect 4
          expect 5
          expect 6
          judge 4
        refused
          leave p1: frame 4 was not accepted: BadVdf
          state: 3 frames behind
        p2 has 6
          ask p2: status
          read selectors 0 1 2 3
          ask p2: selectors 0 1 2 3
          state: fetching frames, 3 of 6
        read
        p2 answers
          ask p2: 3 frames from 4 on
        p2 answers
          expect 4
          expect 5
          expect 6
          judge 4
        joined
          judge 5
          state: fetching frames, 4 of 6
        """);

    [Fact]
    public void Another_peer_is_asked_where_one_has_trimmed_its_history() => Check(
        """
        head 3
        p1 has 12
          ask p1: status
          state: asking peers for their heads
          read selectors 0 1 2 3
          ask p1: selectors 0 1 2 3
          state: fetching frames, 3 of 12
        p1 keeps from 6
          leave p1: frames before 6 have been pruned, and the lower of the two heads is 3
          state: 9 frames behind
        p2 has 9
          ask p2: status
          read selectors 0 1 2 3
          ask p2: selectors 0 1 2 3
          state: fetching frames, 3 of 9
        read
        p2 answers
          ask p2: 6 frames from 4 on
        """);

    [Fact]
    public void The_fork_is_looked_for_where_both_have_frames() => Check(
        """
        head 9
        p1 has 12
          ask p1: status
          state: asking peers for their heads
          read selectors 0 1 5 7 8 9
          ask p1: selectors 0 1 5 7 8 9
          state: fetching frames, 9 of 12
        read
        p1 keeps from 6
          read selectors 6 7 8 9
          ask p1: selectors 6 7 8 9
        read
        p1 answers
          ask p1: 3 frames from 10 on
        """);

    [Fact]
    public void Where_nobody_has_the_next_frames_another_start_is_sought() => Check(
        """
        head 3
        p1 has 12
          ask p1: status
          state: asking peers for their heads
          read selectors 0 1 2 3
          ask p1: selectors 0 1 2 3
          state: fetching frames, 3 of 12
        p1 keeps from 6
          leave p1: frames before 6 have been pruned, and the lower of the two heads is 3
          state: 9 frames behind
        p1 has 12
          seek a start
          4 is gone, they have 6 on
          state: NoHistory
        p2 has 9
          ask p2: status
          read selectors 0 1 2 3
          ask p2: selectors 0 1 2 3
          state: fetching frames, 3 of 9
        """);

    [Fact]
    public void A_frame_that_waits_for_bodies_is_nobodys_fault() => Check(
        """
        head 3
        p1 has 6
          ask p1: status
          state: asking peers for their heads
          read selectors 0 1 2 3
          ask p1: selectors 0 1 2 3
          state: fetching frames, 3 of 6
        read
        p1 answers
          ask p1: 3 frames from 4 on
        p1 answers
          expect 4
          expect 5
          expect 6
          judge 4
        waits
          judge 5
          judge 6
          4 waits
          state: 3 frames behind
        p1 has 6
        wait 1
        p1 has 6
          read selectors 0 1 2 3
          ask p1: selectors 0 1 2 3
          state: fetching frames, 3 of 6
        """);

    [Fact]
    public void Who_answers_what_was_not_asked_is_left_alone() => Check(
        """
        head 3
        p1 has 6
          ask p1: status
          state: asking peers for their heads
          read selectors 0 1 2 3
          ask p1: selectors 0 1 2 3
          state: fetching frames, 3 of 6
        p1 lies
          leave p1: the reply does not match the request
          state: 3 frames behind
        p1 has 6
        """);

    [Fact]
    public void Of_pulses_that_two_peers_give_alike_some_are_checked() => Check(
        """
        pulses 3
        head 3
        p1 has 12
          ask p1: status
          state: asking peers for their heads
          read selectors 0 1 2 3
          ask p1: selectors 0 1 2 3
          state: fetching frames, 3 of 12
        p2 has 12
          ask p2: status
        read
        p1 answers
          ask p1: 1 frames from 4 on
          ask p2 ahead: 1 frames from 5 on
        p1 answers
          ask p1: 1 pulses from 4 on
          ask p2: 1 pulses from 4 on
        p1 answers
        p2 answers
          import pulses 4 to 4, some checked
        pulses 4
          judge 4, spared
        """, reelFrames: 4);

    [Fact]
    public void Without_a_witness_all_pulses_are_checked() => Check(
        """
        pulses 3
        head 3
        p1 has 12
          ask p1: status
          state: asking peers for their heads
          read selectors 0 1 2 3
          ask p1: selectors 0 1 2 3
          state: fetching frames, 3 of 12
        p2 has 12
          ask p2: status
        read
        p1 answers
          ask p1: 1 frames from 4 on
          ask p2 ahead: 1 frames from 5 on
        p1 answers
          ask p1: 1 pulses from 4 on
          ask p2: 1 pulses from 4 on
        p1 answers
        p2 silent
          import pulses 4 to 4, all checked
        forged
          leave p1: pulse 4 was not accepted
          state: 9 frames behind
        """, reelFrames: 4);

    /// <summary>Ranges have one frame here.</summary>
    static string Helped(int head, string helper, string selectors) =>
        $"""
        head {head}
        p1 has 12
          ask p1: status
          state: asking peers for their heads
          read selectors {selectors}
          ask p1: selectors {selectors}
          state: fetching frames, {head} of 12
        p2 has {helper}
          ask p2: status
        read
        p1 answers
          ask p1: 1 frames from {head + 1} on
          ask p2 ahead: 1 frames from {head + 2} on
        p1 answers
          judge {head + 1}, spared
        joined
          store up to {head + 1}
          state: fetching frames, {head + 1} of 12
        """;

    [Fact]
    public void The_next_range_comes_from_another_peer_meanwhile() => Check(
        $"""
        {Helped(3, "12", "0 1 2 3")}
        p2 helps
        stored
          judge 5, spared
        joined
          store up to 5
          state: fetching frames, 5 of 12
        stored
          ask p1: 1 frames from 6 on
          ask p2 ahead: 1 frames from 7 on
        p1 answers
          judge 6, spared
        """, reelFrames: 4);

    [Theory]
    [InlineData("12", "wait 0")]
    [InlineData("12x", "p2 helps")]
    public void A_helper_that_is_late_or_has_other_frames_is_passed_over(string helper, string meanwhile) => Check(
        $"""
        {Helped(3, helper, "0 1 2 3")}
        {meanwhile}
        stored
          ask p1: 1 frames from 5 on
        p2 helps
        p1 answers
          judge 5, spared
        """, reelFrames: 4);

    [Fact]
    public void A_forged_frame_counts_against_the_helper_that_gave_it() => Check(
        $"""
        {Helped(3, "12", "0 1 2 3")}
        p2 helps
        stored
          judge 5, spared
        refused
          leave p2: frame 5 was not accepted: BadVdf
          state: 8 frames behind
        """, reelFrames: 4);

    [Fact]
    public void Led_onto_the_branch_of_a_helper_a_run_finds_back_and_goes_on_alone() => Check(
        $"""
        {Helped(2, "12x", "0 1 2")}
        p2 helps
        stored
          judge 4, spared
        joined
          store up to 4
          state: fetching frames, 4 of 12
        stored
          ask p1: 1 frames from 5 on
          ask p2 ahead: 1 frames from 6 on
        p1 answers
          read selectors 0 2 3 4
          ask p1: selectors 0 2 3 4
        read
        p1 answers
          ask p1: 1 frames from 4 on
        """, reelFrames: 4);

    /// <summary>The reel begins with frame 8, behind the fork.</summary>
    static string Parted(string theirs) =>
        $"""
        p1 has {theirs}
          ask p1: status
          state: asking peers for their heads
          read selectors 0 4 8 10 11 12
          ask p1: selectors 0 4 8 10 11 12
          state: fetching frames, 12 of 12
        read
        p1 answers
          read selectors 0 1 2 3 4
          ask p1: selectors 0 1 2 3 4
        read
        p1 answers
          judge the branch of p1
        """;

    [Theory]
    [InlineData("12x", "0 0", "12", true)]
    [InlineData("12", "0 0", "12x", false)]
    [InlineData("12x", "3 3", "12", true)]
    // Votes decide before work does.
    [InlineData("12", "3 8x", "12x", true)]
    [InlineData("12", "4x 8x", "12x", true)]
    [InlineData("12x", "3 8x", "12", false)]
    [InlineData("12x", "4x 8x", "12", false)]
    public void A_branch_that_parted_before_the_reel_is_judged_and_the_better_one_taken(
        string own, string votes, string theirs, bool isBetter)
    {
        var numbers = votes.Replace("x", "", StringComparison.Ordinal);
        Check($"""
            head {own}
            votes {votes}
            {Parted(theirs)}
            p1 judged
              read selectors {numbers}
            read
            {(isBetter ? $"  go over to {theirs.Replace("12", "8", StringComparison.Ordinal)}, undo all behind 3" : "")}
              state: in step
            """.Replace("\n\n", "\n", StringComparison.Ordinal), reelFrames: 4);
    }

    [Fact]
    public void Where_a_branch_cannot_be_judged_any_more_members_are_asked() => Check(
        $"""
        head 12x
        {Parted("12")}
        p1 unjudged FramesGone
          leave p1: refused
          state: in step
        p1 has 12
          seek a start
          state: NoHistory
        """, reelFrames: 4);

    static void Check(string script, int reelFrames = 1_024) => Script.Check(script, new Synced(reelFrames).Give);

    /// <summary>A node and its peers. All know parts of one chain; the frames with an x are of another branch behind
    /// frame 3.</summary>
    sealed class Synced
    {
        const int Frames = 12;

        readonly TestChain _chain = new();
        readonly Dictionary<string, FrameNode> _nodes = [];
        readonly Dictionary<PeerId, SyncMessage> _asked = [];
        readonly Dictionary<PeerId, string> _heads = [];
        readonly ChainSync _sync;
        readonly PulseWindow _line;
        readonly int _reelFrames;
        IReadOnlyList<ulong> _read = [];
        IReadOnlyList<MasterFrame> _imported = [];
        AskRange? _range;
        AskSecond? _second;
        Frame? _judged;
        ulong _stored;
        string _own = "", _state = "";
        Instant _now;

        public Synced(int reelFrames)
        {
            _reelFrames = reelFrames;
            _nodes["0"] = _chain.First;
            for (var i = 1; i <= Frames; i++)
            {
                _chain.Pulse();
                _nodes[$"{i}"] = _chain.Extend(_nodes[$"{i - 1}"]);
                if (i > 3)
                    _nodes[$"{i}x"] = _chain.Extend(_nodes[i == 4 ? "3" : $"{i - 1}x"], position: 1);
            }
            _line = _chain.Masters;
            _now = _nodes[$"{Frames}"].Header.Timestamp;
            _sync = new ChainSync(_chain.Genesis, reelFrames, count => [.. Enumerable.Repeat((byte)1, count)], _line);
        }

        public IEnumerable<string> Give(string[] words)
        {
            _sync.Now = _now;
            if (words[0] is "p1" or "p2")
                GiveOf(Peer(words[0]), words);
            else
                GiveOwn(words);
            while (_sync.TryTake(out var effect))
            {
                if (Text(effect) is { } text)
                    yield return text;
            }
        }

        void GiveOwn(string[] words)
        {
            switch (words[0])
            {
                case "head" when _own.Length == 0:
                    _own = words[1];
                    _sync.OnKept(0);
                    _sync.OnReady(_nodes[_own], Branch(_own).TakeLast(_reelFrames + 1));
                    break;
                case "pulses":
                    _sync.OnPulse(Enumerable.Range(0, int.Parse(words[1]) + 1).Aggregate(
                        PulseWindow.Empty(_line.Difficulty), (line, number) => line.With(_line[(ulong)number])));
                    break;
                case "forged":
                    _sync.OnRefused(new MastersRefused(_imported[0].Number, IsForged: true));
                    break;
                case "read":
                    _sync.OnSelectors(new BranchSelectors(_read, Selectors(_own, _read)));
                    break;
                case "votes":
                    _sync.OnVotes(CheckpointOf(words[1]), CheckpointOf(words[2]));
                    break;
                case "joined":
                    Judged(joined: true, FrameReject.None, waits: false);
                    break;
                case "waits":
                    Judged(joined: false, FrameReject.None, waits: true);
                    break;
                case "refused":
                    Judged(joined: false, FrameReject.BadVdf, waits: false);
                    break;
                case "stored":
                    _sync.OnStored(_stored);
                    _sync.OnStored(_stored);
                    break;
                case "wait":
                    _now += TimeSpan.FromSeconds(int.Parse(words[1]));
                    _sync.Now = _now;
                    if (_sync.Deadline <= _now)
                        _sync.OnDeadline();
                    break;
                default:
                    throw new ArgumentException($"no input: {words[0]}");
            }
        }

        void GiveOf(PeerId peer, string[] words)
        {
            switch (words[1])
            {
                case "has":
                    if (!_asked.ContainsKey(peer))
                        _sync.OnPeer(peer);
                    var head = _nodes[words[2]];
                    _sync.OnStatus(peer, new SyncStatus(_chain.Genesis.Filter, 0, _chain.Genesis.FirstSelector(),
                        head.Number, head.Selector, head.Header.MmrRoot, head.Header.MasterNumber));
                    _heads[peer] = words[2];
                    break;
                case "gossips":
                    _sync.OnParentMissing(peer);
                    break;
                case "answers":
                    _sync.OnReply(peer, Answer(_heads[peer], _asked[peer]));
                    break;
                case "helps":
                    _sync.OnRange(new RangeAnswered(_range!, Answer(_heads[peer], _range!.Question)));
                    break;
                case "overtakes":
                    _sync.OnSecond(new SecondAnswered(_second!, Answer(_heads[peer], _second!.Question)));
                    break;
                case "keeps":
                    _sync.OnReply(peer, new NotKept(IsOfPulses: false, ulong.Parse(words[3])));
                    break;
                case "judged":
                    var (end, start) = (_nodes[_heads[peer]], _nodes[_heads[peer].Replace("12", "8")]);
                    var begin = new ChainStart(start, _line[start.Header.MasterNumber], []);
                    _sync.OnJudged(new BranchValidated(peer, end, begin,
                        0, Branch(_heads[peer]).ToDictionary(node => node.Number, node => node.Selector)));
                    break;
                case "unjudged":
                    _sync.OnRefused(new BranchRefused(peer, "refused", Enum.Parse<BranchFault>(words[2])));
                    break;
                case "lies":
                    _sync.OnReply(peer, new WorkReply(null));
                    break;
                case "silent":
                    _sync.OnFailed(peer, "no answer in time");
                    break;
                case "gone":
                    _sync.OnPeerGone(peer);
                    break;
                default:
                    throw new ArgumentException($"no input: {words[1]}");
            }
        }

        Checkpoint CheckpointOf(string name) => new(_nodes[name].Number, _nodes[name].Selector);

        void Judged(bool joined, FrameReject reject, bool waits)
        {
            var (header, before) = (_judged!.Header, _nodes[_own]);
            _sync.OnJudged(new FrameValidated(header.HeaderHash(), header, Verdict.Ignore, joined, reject,
                waits ? "it waits" : "", waits));
            if (!joined)
                return;
            _own = _nodes.Single(pair => pair.Value.Selector == header.Selector()).Key;
            _sync.OnHead(HeadChange.Between(
                before, _nodes[_own], _nodes.Values.ToDictionary(node => node.Selector))!);
        }

        SyncMessage Answer(string head, SyncMessage question) => question switch
        {
            GetSelectors selectors => new SelectorsReply(Selectors(head, selectors.Numbers)),
            GetFrames frames => new FramesReply([.. Branch(head).Where(node => node.Number >= frames.From)
                .Take(frames.Count).Select(node => node.Frame)]),
            GetMasters pulses => new MastersReply([.. Enumerable.Range((int)pulses.From, pulses.Count)
                .Select(number => _line[(ulong)number])]),
            _ => throw new ArgumentException($"no answer to {question}"),
        };

        /// <summary>Frames up to this one, ascending.</summary>
        FrameNode[] Branch(string head)
        {
            var branch = new List<FrameNode>();
            for (var node = _nodes[head]; node is not null;
                node = _nodes.Values.FirstOrDefault(parent => parent.Selector == node.Header.ParentSelector))
                branch.Add(node);
            branch.Reverse();
            return [.. branch];
        }

        IReadOnlyList<Bytes32> Selectors(string head, IReadOnlyList<ulong> numbers)
        {
            var branch = Branch(head);
            return [.. numbers.Select(number => branch[(int)number].Selector)];
        }

        string? Text(SyncEffect effect)
        {
            switch (effect)
            {
                case AskPeer { Question: StatusRequest } ask:
                    _asked.TryAdd(ask.Peer, ask.Question);
                    return $"ask {Name(ask.Peer)}: status";
                case AskPeer ask:
                    _asked[ask.Peer] = ask.Question;
                    return $"ask {Name(ask.Peer)}: {Text(ask.Question)}";
                case AskRange range:
                    _range = range;
                    return $"ask {Name(range.Peer)} ahead: {Text(range.Question)}";
                case AskSecond second:
                    _second = second;
                    return $"ask {Name(second.Peer)} too: {Text(second.Question)}";
                case ReadSelectors read:
                    _read = read.Numbers;
                    return $"read selectors {string.Join(' ', read.Numbers)}";
                case ImportMasters import:
                    _imported = import.Frames;
                    return $"import pulses {import.Frames[0].Number} to {import.Frames[^1].Number}, "
                        + (import.Drawn is null ? "all checked" : "some checked");
                case ExpectFrame expect:
                    return $"expect {expect.Header.Number}";
                case ValidateFrame judge:
                    _judged = judge.Frame;
                    return $"judge {judge.Frame.Header.Number}{(judge.IsSpared ? ", spared" : "")}";
                case StoreFrames store:
                    _stored = store.Number;
                    return $"store up to {store.Number}";
                case ValidateBranch judge:
                    return $"judge the branch of {Name(judge.Peer)}";
                case TakeBranch take:
                    return $"go over to {_nodes.Single(pair => pair.Value == take.Start.Root).Key}, "
                        + $"undo all behind {take.Fork}";
                case SeekStart seek:
                    return seek.Members is null ? "seek no start" : "seek a start";
                case SyncFailed failed:
                    return $"leave {Name(failed.Peer)}: {failed.Reason}";
                case SyncWaits waits:
                    return $"{waits.Number} waits";
                case FramesGone gone:
                    return $"{gone.Number} is gone, they have {gone.From} on";
                case SyncState state when state.Reason == _state:
                    return null;
                case SyncState state:
                    _state = state.Reason;
                    return $"state: {(state.Reason.Length == 0 ? "in step" : state.Reason.Split(": ")[0])}";
                default:
                    throw new ArgumentException($"no text for {effect}");
            }
        }

        static string Text(SyncMessage question) => question switch
        {
            GetSelectors selectors => $"selectors {string.Join(' ', selectors.Numbers)}",
            GetFrames frames => $"{frames.Count} frames from {frames.From} on",
            GetMasters pulses => $"{pulses.Count} pulses from {pulses.From} on",
            _ => throw new ArgumentException($"no text for {question}"),
        };

        static PeerId Peer(string name) => PeerId.FromEd25519([(byte)name[1], .. new byte[31]]);

        static string Name(PeerId peer) => new[] { "p1", "p2" }.Single(name => Peer(name) == peer);
    }
}
