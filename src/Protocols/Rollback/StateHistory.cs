using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Rollback;

/// <summary>The stored state of a <see cref="RollbackDetector"/>.</summary>
/// <param name="Floor">Stamps below this counter prove nothing: they are older than the listed runs, or belong to a
/// loss that was already detected.</param>
/// <param name="Runs">The newest runs with the last counter of each, oldest first.</param>
/// <param name="FolderIdentity">Changes when the data folder is copied; 0 if unknown.</param>
/// <param name="Witnessed">The newest stamp of each other member.</param>
sealed record StateHistory(
    ulong Floor, IReadOnlyList<(ulong Run, ulong Counter)> Runs, ulong FolderIdentity, StateParts Learners,
    ulong Episode, string Reason, IReadOnlyList<(Bytes32 Member, RollbackCounter Stamp)> Witnessed)
{
    public const int RunsMax = 32;

    public static readonly StateHistory Empty = new(0, [], 0, StateParts.None, 0, "", []);

    public ulong Counter => Runs.Count == 0 ? 0 : Runs[^1].Counter;

    public bool Includes(RollbackCounter stamp)
        => stamp.Counter < Floor || Runs.Any(run => run.Run == stamp.Run && run.Counter >= stamp.Counter);

    /// <summary>The history with the next stamp of a run.</summary>
    public StateHistory Advance(ulong run)
    {
        List<(ulong Run, ulong Counter)> runs =
            [.. Runs.Where(one => one.Run != run), (run, Math.Max(Counter, Floor) + 1)];
        return runs.Count <= RunsMax
            ? this with { Runs = runs }
            : this with { Runs = runs[1..], Floor = Math.Max(Floor, runs[0].Counter + 1) };
    }

    public void Write(CanonicalWriter writer)
    {
        writer.U64(Floor);
        writer.Count(Runs.Count);
        foreach (var (run, counter) in Runs)
        {
            writer.U64(run);
            writer.U64(counter);
        }
        writer.U64(FolderIdentity);
        writer.U8((byte)Learners);
        writer.U64(Episode);
        writer.Text(Reason);
        writer.Count(Witnessed.Count);
        foreach (var (member, stamp) in Witnessed)
        {
            writer.B32(member);
            stamp.Write(writer);
        }
    }

    public static StateHistory Read(ref CanonicalReader reader) => new(
        reader.U64(), reader.List(RunsMax, 16, static (ref r) => (r.U64(), r.U64())), reader.U64(),
        (StateParts)reader.U8(), reader.U64(), reader.Text(1024),
        reader.List(int.MaxValue, Bytes32.Length + RollbackCounter.Bytes,
            static (ref r) => (r.B32(), RollbackCounter.Read(ref r))));
}
