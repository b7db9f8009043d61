using System.Diagnostics;
using QuilActors.Cli.Up;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Routes;
using QuilActors.Protocols.Vdf;
using QuilActors.Protocols.Wire;

namespace QuilActors.Bench.Consensus;

/// <summary>A chain of four members: how much it takes, when it is final, how soon one who was away is in step.
/// </summary>
sealed class ConsensusSuite : IBenchSuite
{
    const int Past = 2_000, Rounds = 3, FinalFrames = 64, ReversedFrames = 300, Pairs = 21;

    public string Name => "consensus";

    public IReadOnlyList<string> Rows { get; } = ["chain", "transfers", "versus"];

    public IReadOnlyList<BenchResult> Run(Action<string> note) => Run(Rows, note);

    public IReadOnlyList<BenchResult> Run(IReadOnlyList<string> rows, Action<string> note) =>
    [
        .. rows.Contains("chain") ? Chain(note) : [],
        .. rows.Contains("transfers") ? TransferRows.Costs(note) : [],
        .. rows.Contains("versus") ? TransferRows.Versus(note) : [],
    ];

    static BenchResult[] Chain(Action<string> note)
    {
        using var network = new ChainNetwork(TimeSpan.FromSeconds(Past));
        note($"makes {Past} frames with real delay proofs");
        var past = new PastFrames(network.Genesis, network.Members, Past);
        var reversed = Reversed(past);
        note($"reversed frames take {reversed.Ratio:0.00} of the time");
        network.Start([.. network.All.SkipLast(1)], past);
        var join = Join(network, network.All[^1], note);
        var final = Final(network.All[0]);
        note($"final after {final:0.0} slots");
        return [new BenchResult("finality-slots", final, "slots").AtMost(17), .. join, reversed];
    }

    /// <summary>From the start of a node until it follows the head of the others: first without data, then with all.
    /// </summary>
    static BenchResult[] Join(ChainNetwork network, ChildNode late, Action<string> note)
    {
        var seconds = Interleaved.Rates(Rounds, () =>
        {
            ChainNetwork.Empty(late);
            return StartOf();
        }, () =>
        {
            Blocking.Wait(late.KillAsync(CancellationToken.None));
            return StartOf();
        });
        var again = new BenchResult("restart-2000", seconds[1], "s");
        return [new BenchResult("join-2000", seconds[0], "s").AtMost(30).To(again), again];

        double StartOf()
        {
            var begun = Stopwatch.GetTimestamp();
            late.Start();
            ChainNetwork.WaitUntilInStep(network.All);
            var taken = Stopwatch.GetElapsedTime(begun).TotalSeconds;
            note($"in step after {taken:0.0} s and {late.ProcessorTime.TotalSeconds:0.0} s of processor time");
            return taken;
        }
    }

    /// <summary>Slots from a frame's stamp until a node knows it as final, the median of some frames.</summary>
    static double Final(ChildNode node)
    {
        using var admin = ChainNetwork.Connect(node);
        var slots = new List<double>();
        var last = ChainNetwork.StatusOf(node)!.Final!.Number;
        ChainNetwork.WaitFor(() =>
        {
            var (status, now) = (ChainNetwork.StatusOf(node)!, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());
            for (; last < status.Final!.Number; last++)
            {
                var frame = Blocking.Get(admin.CallAsync(
                    ChainRoutes.GetFrame.With(ChainRoutes.Number, last + 1), CancellationToken.None));
                slots.Add((now - frame.Timestamp.UnixMilliseconds)
                    / (double)ConsensusProfile.Devnet.SlotMilliseconds);
            }
            return slots.Count >= FinalFrames;
        });
        return Interleaved.Median(slots);
    }

    /// <summary>Judging frames when the last one comes first, against the right order; delay proofs are taken as valid.
    /// </summary>
    static BenchResult Reversed(PastFrames past)
    {
        FrameNode[] frames = [.. past.Frames.Take(ReversedFrames)];
        FrameNode[] backwards = [.. frames.Reverse()];
        var some = frames[0].Header;
        var valid = new WesolowskiVerifier(VdfProfile.Devnet512, VdfArithmetics.Auto().Create(), new()).Verify(
            some.VdfInput().ToArray(), some.Difficulty, some.VdfOutput.Span);
        var ratio = Interleaved.Ratio(Pairs, () => Insert(backwards), () => Insert(frames));
        return new BenchResult("reversed", ratio, "", ratio, "in order").AtMost(3);

        void Insert(FrameNode[] nodes)
        {
            var reel = new TimeReel(past.First);
            var judge = new FrameValidator(past.Rules, Bytes32.Zero, reel, past.Pulses);
            foreach (var node in nodes)
            {
                var now = frames[^1].Header.Timestamp;
                judge.On(node.Frame, null, isSpared: false, now);
                while (judge.TryTake(out var decision))
                {
                    if (decision is CheckProof check)
                        judge.OnProof(check.HeaderHash, valid, now);
                }
            }
            if (reel.Head.Selector != frames[^1].Selector)
                throw new InvalidOperationException($"the reel ends with frame {reel.Head.Number}");
        }
    }
}
