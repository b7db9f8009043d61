using System.Threading.Channels;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Actors;
using QuilActors.Protocols.Vdf;
using QuilActors.Protocols.Wire;

namespace QuilActors.Bench.Consensus;

/// <summary>Frames that a network would have made by now, a second each: by its rules and with real delay proofs, only
/// without the waiting.</summary>
sealed class PastFrames
{
    readonly VdfArithmetics _arithmetics = VdfArithmetics.Auto();

    /// <param name="genesis">So old that all frames have their time.</param>
    /// <param name="members">Keys of all its members.</param>
    public PastFrames(Genesis genesis, IReadOnlyCollection<NodeIdentity> members, int count)
    {
        var seeds = members.ToDictionary(member => member.Address, member => member.Seed);
        var pulses = Channel.CreateUnbounded<MasterFrame>();
        var clock = new Thread(() => Pulse(genesis, count, pulses.Writer));
        clock.Start();
        Rules = new ChainRules(genesis, new ScoreUnitReward(
            genesis.Profile.SlotMilliseconds, genesis.Profile.EmissionDifficulty));
        Pulses = PulseWindow.Empty(genesis.Profile.MasterDifficulty).With(Next());
        First = Rules.First(Pulses);
        var (prover, frames) = (Prover(), new List<FrameNode>(count));
        for (var head = First; frames.Count < count; frames.Add(head))
        {
            Pulses = Pulses.With(Next());
            var leader = head.State.Ring.LeaderOrder(head.Selector)[0].Address;
            var (header, body) = Rules.Draft(head, FrameBody.Empty, leader, Pulses, head.Header.Timestamp);
            header = header with { VdfOutput = prover.Prove(header.VdfInput().ToArray(), header.Difficulty) };
            var reject = Rules.TryJoin(
                head, new Frame(header.Signed(seeds[leader]), body), Pulses, out var joined);
            head = joined ?? throw new InvalidOperationException($"frame {header.Number}: {reject}");
        }
        clock.Join();
        Frames = frames;

        MasterFrame Next()
        {
            while (true)
            {
                if (pulses.Reader.TryRead(out var pulse))
                    return pulse;
                Thread.Sleep(1);
            }
        }
    }

    public ChainRules Rules { get; }

    /// <summary>Frame 0.</summary>
    public FrameNode First { get; }

    /// <summary>All others.</summary>
    public IReadOnlyList<FrameNode> Frames { get; }

    /// <summary>All that they name.</summary>
    public PulseWindow Pulses { get; private set; }

    void Pulse(Genesis genesis, int count, ChannelWriter<MasterFrame> into)
    {
        var (prover, difficulty) = (Prover(), genesis.Profile.MasterDifficulty);
        MasterFrame? before = null;
        for (var number = 0UL; number <= (ulong)count; number++)
        {
            var input = before is null ? MasterFrame.FirstInput(genesis.Seed)
                : MasterFrame.InputAfter(number, difficulty, before.Y);
            before = new MasterFrame(number, before?.Selector() ?? Bytes32.Zero, difficulty,
                prover.Prove(input.ToArray(), difficulty));
            into.TryWrite(before);
        }
    }

    WesolowskiProver Prover() => new(VdfProfile.Devnet512, _arithmetics.Create());
}
