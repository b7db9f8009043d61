using Akka.Actor;
using QuilActors.Actors.Chain;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Systems;
using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Events;
using QuilActors.Storage.Plugins;
using QuilActors.TestKit.VirtualTime;
using QuilActors.Tests.Shared;

namespace QuilActors.Actors.Tests.Chain;

/// <summary>The chain's actor alone, under frames that fork at random and have invented delay proofs.</summary>
public sealed class ProofChainTests
{
    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, Tier.Count(fast: 1, all: 3, soak: 6))];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void However_a_chain_forked_a_recovery_gives_the_same_reel_state_and_proposals(int seed)
    {
        var random = new Random(seed);
        using var bench = new Bench();
        var (reorgs, fromSnapshot, held) = (0, 0, 0);
        for (var step = 0; step < 500; step++)
        {
            var recent = bench.Reel.Snapshot().Values
                .OrderBy(node => (node.Number, node.Selector)).TakeLast(6).ToArray();
            if (random.Next(2) == 0)
                bench.Propose(recent[random.Next(recent.Length)]);
            if (bench.Append(recent[random.Next(recent.Length)], isOwn: random.Next(3) == 0) is { Undone.Count: > 0 })
                reorgs++;
            if (random.Next(12) == 0 && bench.Hold(recent[random.Next(recent.Length)]))
                held++;
            if (random.Next(6) == 0 && bench.Restart(withSnapshots: random.Next(5) > 0) > 1)
                fromSnapshot++;
        }
        Assert.InRange(reorgs, 20, 500);
        Assert.InRange(fromSnapshot, 20, 500);
        Assert.InRange(held, 5, 500);
    }

    [Fact]
    public void A_journal_without_snapshots_and_index_has_both_after_the_next_start()
    {
        using var bench = new Bench();
        bench.HasLog = false;
        bench.Restart(withSnapshots: true);
        for (var i = 0; i < 100; i++)
            bench.Append(bench.Reel.Head);
        bench.HasLog = true;
        Assert.Equal(1, bench.Restart(withSnapshots: true));
        // Frame 88 is the last fourth one 12 behind the head, at an event a frame.
        Assert.Equal(88 + 1, bench.Restart(withSnapshots: true));
        Assert.Equal(88 / 4, bench.PartsStored);
    }

    /// <summary>Version 1 of frames had no pulses, version 2 had; both told each change by an event of its own.
    /// </summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_journal_of_earlier_versions_gives_the_same_reel(int version)
    {
        using var bench = new Bench();
        for (var i = 0; i < 40; i++)
            bench.Append(bench.Reel.Head);
        bench.WriteAsBefore(version);
        Assert.Equal(1, bench.Restart(withSnapshots: false));
        Assert.Equal(40UL, bench.Reel.Head.Number);
        Assert.True(bench.Restart(withSnapshots: true) > 1);
    }

    [Fact]
    public void A_branch_longer_than_the_frames_in_memory_may_come_back()
    {
        const int Length = BranchIndex.FramesHeld + 100;
        using var bench = new Bench();
        var index = new BranchIndex(bench.Reel.Head, 0, 2 * Length);
        Bytes32[] Branch(byte side) => [.. Enumerable.Range(1, Length).Select(number => new Bytes32(
            [side, .. BitConverter.GetBytes(number), .. new byte[27]]))];
        var (left, right) = (Branch(1), Branch(2));
        foreach (var (selector, i) in left.Concat(right).Select((selector, i) => (selector, i)))
        {
            var header = bench.Reel.Head.Header with { Number = (ulong)(i % Length) + 1 };
            index.Append(selector, new Frame(header, FrameBody.Empty), i + 1);
        }
        index.Change(new HeadChangeStored(left[^1], [], left));
        index.Change(new HeadChangeStored(right[^1], [.. left.Reverse()], right));
        index.Change(new HeadChangeStored(left[^1], [.. right.Reverse()], left));
        Assert.Equal((left[^1], (ulong)Length), (index.HeadSelector, index.Head));
        Assert.Equal(left, Enumerable.Range(1, Length).Select(number => index.Find((ulong)number)!.Value.Selector));
        Assert.Null(index.FrameOf(Length - BranchIndex.FramesHeld));
    }

    [Fact]
    public void A_snapshot_that_is_damaged_or_of_another_state_is_refused_by_name()
    {
        using var bench = new Bench();
        for (var i = 0; i < 10; i++)
            bench.Append(bench.Reel.Head);
        var codec = new ChainSnapshotCodec();
        var root = bench.Reel.Head;
        var bytes = codec.Encode(new ChainSnapshot(default, root, 3, [root.Frame]));
        var read = (ChainSnapshot)codec.Decode(bytes);
        Assert.Equal((root.Selector, 3L, 1), (read.Root.Selector, read.Row, read.Proposals.Count));
        Assert.Equal(bytes, codec.Encode(read));
        bytes[^1] ^= 1;
        Assert.Contains("damaged", Assert.Throws<InvalidDataException>(() => codec.Decode(bytes)).Message,
            StringComparison.Ordinal);
        // As a fault of the program would write it: whole, but the state is not that of its frame.
        var content = Canonical.ToArray(new ChainSnapshot(default, root, 3, []));
        var score = content.AsSpan().IndexOf(Canonical.ToArray(root.State.Scores.Values.First()));
        content[score + 40] ^= 1;
        byte[] wrong = [.. System.Security.Cryptography.SHA256.HashData(content), .. content];
        Assert.Contains($"frame {root.Number}: WrongScoreRoot",
            Assert.Throws<InvalidDataException>(() => codec.Decode(wrong)).Message, StringComparison.Ordinal);
    }

    sealed class Bench : IDisposable
    {
        static readonly byte[] Seed = new byte[32];

        readonly VirtualClock _engine = new();
        WatchedJournal _journal = new();
        readonly WatchedSnapshots _snapshots = new();
        readonly RecoveredActors _recovered = new();
        readonly ChainSettings _settings;
        readonly string _id;
        readonly ChainRules _rules;
        readonly Dictionary<Bytes32, Frame> _proposed = [];
        readonly List<FrameNode> _appended = [];
        readonly List<object> _told = [];
        PulseWindow _line;
        ActorSystem? _system;
        IActorRef _chain = ActorRefs.Nobody;
        IActorRef _listener = ActorRefs.Nobody;
        byte _salt;
        bool _isRewritten;

        public Bench()
        {
            SynchronizationContext.SetSynchronizationContext(null);
            var key = new Bytes32(Ed25519.PublicKeyFromSeed(Seed));
            var genesis = new Genesis(
                ConsensusProfile.Devnet, ChainHashes.AddressOf(key), 0, new byte[] { 1 }, key, 0, [key]);
            _settings = new ChainSettings
            {
                Genesis = genesis,
                Identity = new NodeIdentity("n1", Seed, key),
                Net = _chain,
                Topics = _chain,
                Verifiers = _chain,
                Prover = Props.Empty,
                Rewards = new ScoreUnitReward(1_000, 1),
                ReelFrames = 12,
                SnapshotFrames = 4,
                RandomBytes = count => new byte[count],
            };
            _id = $"chain/{genesis.ShortFilter}";
            _rules = new ChainRules(genesis, _settings.Rewards);
            _line = PulseWindow.Empty(genesis.Profile.MasterDifficulty);
            Pulse();
            Reel = new TimeReel(_rules.First(_line), _settings.ReelFrames);
            Start();
        }

        public TimeReel Reel { get; private set; }

        /// <summary>Without it the next process is as one that knew of no snapshots.</summary>
        public bool HasLog { get; set; } = true;

        /// <summary>Puts the chain's events into a new journal, as an earlier version of the program wrote them.
        /// </summary>
        public void WriteAsBefore(int version)
        {
            _journal = new WatchedJournal();
            var rows = new List<JournalRow>();
            void Add(string manifest, byte[] message)
                => rows.Add(new JournalRow(rows.Count + 1, 0, message, 1001, manifest, "w"));
            foreach (var node in _appended)
            {
                Add("qa.frame.proposed/1", Canonical.ToArray(new FrameProposed(node.Frame)));
                byte[] pulses = version == 1 ? [] : Canonical.ToArray(node.Pulses);
                Add($"qa.frame.appended/{version}", [.. Canonical.ToArray(node.Frame), .. pulses]);
                Add("qa.head.moved/1", Canonical.ToArray(HeadChangeStored.ToChild(node)));
            }
            var written = _journal.Write([new StoredWrite(_id, [.. rows], null, 0)]).AsTask();
            Assert.Equal(WriteOutcome.Stored, Assert.Single(written.Result).Outcome);
            _isRewritten = true;
        }

        public int PartsStored => _journal.Stored.GetValueOrDefault("qa.branch.part/2");

        /// <summary>An own frame on this parent: the first one is sent, however many are made.</summary>
        public void Propose(FrameNode parent)
        {
            var frame = Make(parent);
            var sent = Assert.IsType<ProposalStored>(Tell(new StoreProposal(frame))).Frame;
            if (!_proposed.TryAdd(parent.Selector, sent))
                Assert.Equal(_proposed[parent.Selector].Header.Selector(), sent.Header.Selector());
            else
                Assert.Same(frame, sent);
        }

        /// <param name="isOwn">The frame that was proposed on this parent joins, if there is one.</param>
        public HeadChange? Append(FrameNode parent, bool isOwn = false)
        {
            Pulse();
            var frame = isOwn && _proposed.TryGetValue(parent.Selector, out var own) ? own : Make(parent);
            Assert.Equal(FrameReject.None, _rules.TryJoin(parent, frame, _line, out var node));
            if (Reel.Find(node!.Selector) is not null)
                return null;
            _appended.Add(node);
            var change = Reel.Insert(node);
            Tell(new AppendFrame(node, change));
            return change;
        }

        /// <summary>Votes decide for a branch, which may be a lighter one.</summary>
        /// <returns>Whether the head changed.</returns>
        public bool Hold(FrameNode node)
        {
            if (Reel.HoldTo(node.Selector) is not { } change)
                return false;
            Tell(new MoveHead(change));
            return true;
        }

        /// <returns>The first event that was read.</returns>
        public long Restart(bool withSnapshots)
        {
            Stop();
            if (!withSnapshots)
                _snapshots.Forget(_id);
            _journal.Replayed.Clear();
            _recovered.Same.Clear();
            var before = Reel;
            Start();
            Reel = Assert.Single(_told.OfType<ReelRecovered>()).Reel;
            Assert.Equal((before.Head.Selector, before.Oldest), (Reel.Head.Selector, Reel.Oldest));
            Assert.Equal(before.Snapshot().Keys.Order(), Reel.Snapshot().Keys.Order());
            Assert.Empty(_recovered.Different);
            // The same events have other numbers in the journal of another version.
            Assert.Equal(_isRewritten ? 0 : 1, _recovered.Same.Count);
            _isRewritten = false;
            return _journal.Replayed[_id].Min;
        }

        public void Dispose() => Stop();

        void Start()
        {
            _told.Clear();
            _system = _engine.Start("n1", new EventStoresSetup(_journal, _snapshots)
            {
                Recovered = _recovered.OnRecovered,
            });
            ChainCodecs.Register(_system);
            _listener = _system.ActorOf(NodeProps.Of(() => new Listener(_told)));
            var log = HasLog ? _system.ActorOf(NodeProps.Of(() => new BranchLog(_settings))) : ActorRefs.Nobody;
            _chain = _system.ActorOf(
                NodeProps.Of(() => new ProofChain(_settings, _rules, _line, _listener, log, ActorRefs.Nobody)));
            _engine.Settle();
        }

        void Stop()
        {
            _ = _system!.Terminate();
            _engine.Settle();
        }

        object? Tell(object message)
        {
            _told.Clear();
            _chain.Tell(message, _listener);
            _engine.Settle();
            return _told.FirstOrDefault();
        }

        void Pulse()
        {
            var output = new byte[_settings.Genesis.Profile.VdfOutputBytes];
            BitConverter.TryWriteBytes(output, _line.Next);
            _line = _line.With(new MasterFrame(_line.Next, default, _line.Difficulty, output));
        }

        Frame Make(FrameNode parent)
        {
            var draft = _rules.Draft(parent, FrameBody.Empty, _settings.Identity.Address, _line, new Instant(0));
            var output = new byte[_settings.Genesis.Profile.VdfOutputBytes];
            draft.Header.VdfInput().CopyTo(output);
            output[32] = _salt++;
            return draft with { Header = draft.Header with { VdfOutput = output } };
        }
    }

    sealed class Listener : ReceiveActor
    {
        public Listener(List<object> told) => ReceiveAny(told.Add);
    }
}
