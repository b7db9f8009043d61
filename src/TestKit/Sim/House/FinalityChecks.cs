using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Wire;

namespace QuilActors.TestKit.Sim.House;

/// <summary>Checks finality safety: final frames never conflict, and no head abandons one. Runs whenever a node learns
/// of a final frame or changes its head.</summary>
sealed class FinalityChecks
{
    public const string Name = "finals-agree";

    /// <summary>The grace period for a head change that was being journalled when the node learned of
    /// finality.</summary>
    static readonly TimeSpan UnderWay = TimeSpan.FromSeconds(5);

    readonly World _world;

    /// <summary>Checkpoints that some node knows as final, or that lie before one.</summary>
    readonly SortedDictionary<ulong, (Bytes32 Selector, string Node)> _final = [];
    readonly List<ObservedFinality> _lines = [];
    readonly ulong _step;

    public FinalityChecks(World world, int checkpointFrames)
    {
        (_world, _step) = (world, (ulong)checkpointFrames);
        world.On<FinalityState>(OnFinal);
        world.On<HeadChanged>(OnHead);
    }

    /// <summary>Whether a breach fails the run.</summary>
    public bool IsOn { get; set; }

    public ulong Highest => _final.Keys.LastOrDefault();

    /// <summary>Whether every core node knows a final frame above this number.</summary>
    public bool GoesOn(ulong above) => _world.Core.All(node => StateOf(node).Final > above);

    /// <summary>Forgets the final frames above this number.</summary>
    public void Rewind(ulong frame)
    {
        _lines.Clear();
        foreach (var number in _final.Keys.Where(number => number > frame).ToList())
            _final.Remove(number);
    }

    void OnFinal(SimNode node, FinalityState state)
    {
        var (line, final) = (StateOf(node), state.Final);
        if (final.Number == 0 || (final.Number <= line.Final && _final.ContainsKey(final.Number)))
            return;
        (line.Final, line.Since) = (final.Number, _world.Now);
        Agree(node, final.Number, final.Selector);
        // A node that is catching up may not have the frame yet.
        if (line.Frames.GetValueOrDefault(final.Number) != final.Selector)
            return;
        for (var number = final.Number - _step; number > 0 && line.Frames.TryGetValue(number, out var before)
            && !(_final.TryGetValue(number, out var known) && known.Selector == before); number -= _step)
            Agree(node, number, before);
    }

    void OnHead(SimNode node, HeadChanged head)
    {
        var line = StateOf(node);
        foreach (var applied in head.Applied.Where(applied => applied.Header.Number % _step == 0))
        {
            var number = applied.Header.Number;
            // A node that knows of finality only from votes stays on its branch until the frame arrives.
            var had = line.Frames.GetValueOrDefault(number);
            line.Frames[number] = applied.Selector;
            if (number <= line.Final && _world.Now - line.Since > UnderWay
                && _final.TryGetValue(number, out var final) && final.Selector != applied.Selector
                && had == final.Selector)
                Break($"{node.Name} left frame {number} {final.Selector.ToShortString()}, which it knew as final");
        }
    }

    void Agree(SimNode node, ulong number, Bytes32 selector)
    {
        if (_final.TryAdd(number, (selector, node.Name)) || _final[number].Selector == selector)
            return;
        Break($"frame {number} is final as {_final[number].Selector.ToShortString()} at {_final[number].Node} and as "
            + $"{selector.ToShortString()} at {node.Name}");
    }

    void Break(string what)
    {
        if (IsOn)
            _world.Break(Name, what);
    }

    ObservedFinality StateOf(SimNode node)
    {
        while (_lines.Count <= node.Index)
            _lines.Add(new ObservedFinality());
        var line = _lines[node.Index];
        // A node cannot keep to frames that it has lost with its disk.
        if (line.DisksReplaced != node.DisksReplaced)
            line.Frames.Clear();
        line.DisksReplaced = node.DisksReplaced;
        return line;
    }

    sealed class ObservedFinality
    {
        /// <summary>Checkpoints of the head's branch.</summary>
        public SortedDictionary<ulong, Bytes32> Frames { get; } = [];

        public ulong Final { get; set; }

        public TimeSpan Since { get; set; }

        public int DisksReplaced { get; set; }
    }
}
