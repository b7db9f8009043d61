using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>Finds the common ancestor of two branches, as with a block locator: exponential steps back from the head,
/// then finer steps between the last matching and the first differing number.</summary>
static class ForkProbe
{
    /// <summary>head, head-1, head-2, head-4, .. and the first one, ascending.</summary>
    /// <param name="first">The oldest frame that is kept.</param>
    public static IReadOnlyList<ulong> Exponential(ulong head, ulong first = 0)
    {
        var numbers = new SortedSet<ulong> { head, first };
        for (var step = 1UL; step <= head - first; step *= 2)
            numbers.Add(head - step);
        return [.. numbers];
    }

    /// <summary>Narrows the search by comparing the selectors of both branches.</summary>
    /// <param name="numbers">Ascending, as asked.</param>
    /// <returns>The newest number known to be common (null for none), and the numbers to ask next: none when the fork
    /// is found.</returns>
    public static (ulong? Common, IReadOnlyList<ulong> Next) Narrow(
        IReadOnlyList<ulong> numbers, IReadOnlyList<Bytes32> mine, IReadOnlyList<Bytes32> theirs)
    {
        var last = -1;
        while (last + 1 < numbers.Count && mine[last + 1] == theirs[last + 1] && !mine[last + 1].IsZero)
            last++;
        if (last < 0)
            return (null, []);
        if (last + 1 == numbers.Count || numbers[last + 1] == numbers[last] + 1)
            return (numbers[last], []);
        return (numbers[last], Between(numbers[last], numbers[last + 1]));
    }

    /// <summary>Both bounds and up to 62 evenly spaced numbers between them, ending just below the upper
    /// bound.</summary>
    static ulong[] Between(ulong common, ulong different)
    {
        var gap = different - common - 1;
        var count = Math.Min(gap, FrameLimits.SyncSelectorsMax - 2);
        var numbers = new SortedSet<ulong> { common, different };
        for (var i = 1UL; i <= count; i++)
            numbers.Add(common + gap * i / count);
        return [.. numbers];
    }
}
