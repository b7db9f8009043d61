using QuilActors.Actors.Chain;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Ledger;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Events;

namespace QuilActors.Actors.Tests.Chain;

/// <summary>Writes what a node stored as the first release would have: all events of its chain have other numbers then,
/// since it told each change of the head by an event of its own, and stored frames that it made twice.</summary>
sealed class FirstRelease
{
    readonly WatchedJournal _from;
    readonly WatchedJournal _to = new();

    /// <summary>New numbers of the chain's events by their old ones: of those with a frame, and of all.</summary>
    readonly Dictionary<long, long> _frameRows = [], _lastRows = [];
    readonly Dictionary<(ulong Number, Bytes32 Parent), Frame> _own = [];

    FirstRelease(WatchedJournal from) => _from = from;

    /// <returns>The journal; the snapshots are changed where they are.</returns>
    public static WatchedJournal Rewrite(WatchedJournal journal, WatchedSnapshots snapshots, string filter)
    {
        var release = new FirstRelease(journal);
        release.Copy($"chain/{filter}", release.OfChain);
        snapshots.Change($"chain/{filter}", row =>
        {
            var codec = new ChainSnapshotCodec();
            var snapshot = (ChainSnapshot)codec.Decode(row.Snapshot);
            return row with
            {
                SequenceNumber = release._lastRows[row.SequenceNumber],
                Snapshot = codec.Encode(snapshot with { Row = release._frameRows[snapshot.Row] }),
            };
        });
        release.Copy($"branch/{filter}", row => [("qa.branch.part/1", release.OfPart(Read<BranchPart>(row)))]);
        release.Copy($"master/{filter}", row => [(row.Manifest, row.Message)]);
        release.Copy($"ledger/{filter}", row => row.Manifest switch
        {
            "qa.frame.paid/1" => [("qa.emission.computed/2", Canonical.ToArray(Unpack<FramePaid>(row).Emission))],
            // Nobody claimed: the last four bytes are the count of that.
            "qa.rewards.confirmed/2" => [("qa.rewards.confirmed/1", row.Message[..^4])],
            _ => [(row.Manifest, row.Message)],
        });
        release.Copy($"scores/{filter}", row => [(row.Manifest.Replace("closed/2", "closed/1",
            StringComparison.Ordinal), row.Manifest == "qa.scores.closed/2"
                ? Canonical.ToArray(Unpack<ScoresClosed>(row)) : row.Message)]);
        snapshots.Change($"scores/{filter}", row => row with
        {
            Manifest = "qa.scores.snapshot/1",
            Snapshot = Canonical.ToArray(Read<ScoresSnapshot>(row.Snapshot).Last),
        });
        return release._to;
    }

    static T Read<T>(ReadOnlySpan<byte> bytes) where T : class, ICanonical<T>
        => Canonical.TryRead<T>(bytes, out var record) ? record : throw new InvalidDataException(typeof(T).Name);

    static T Read<T>(JournalRow row) where T : class, ICanonical<T> => Read<T>(row.Message);

    static T Unpack<T>(JournalRow row) where T : class, ICanonical<T>
        => (T)new CompressedCodec<T>(row.Manifest).Decode(row.Message);

    void Copy(string id, Func<JournalRow, IEnumerable<(string Manifest, byte[] Message)>> rewrite)
    {
        var rows = new List<JournalRow>();
        foreach (var row in _from.Replay(id, 1, long.MaxValue, long.MaxValue).ToBlockingEnumerable())
        {
            foreach (var (manifest, message) in rewrite(row))
                rows.Add(row with { SequenceNumber = rows.Count + 1, Manifest = manifest, Message = message });
            _lastRows[row.SequenceNumber] = rows.Count;
        }
        var result = _to.Write([new StoredWrite(id, [.. rows], null, 0)]).AsTask().Result;
        Assert.Equal(WriteOutcome.Stored, Assert.Single(result).Outcome);
    }

    /// <summary>Called in the order of the events, of the chain first.</summary>
    IEnumerable<(string, byte[])> OfChain(JournalRow row)
    {
        var next = _lastRows.GetValueOrDefault(row.SequenceNumber - 1) + 1;
        switch (row.Manifest)
        {
            case "qa.frame.proposed/2":
                var proposed = Unpack<FrameProposed>(row);
                _own[(proposed.Frame.Header.Number, proposed.Frame.Header.ParentSelector)] = proposed.Frame;
                yield return ("qa.frame.proposed/1", Canonical.ToArray(proposed));
                break;
            case "qa.frame.appended/3":
                var appended = Unpack<FrameAppended>(row);
                _frameRows[row.SequenceNumber] = next;
                foreach (var one in Appended(appended.Frame, appended.Pulses, appended.IsHead))
                    yield return one;
                break;
            case "qa.proposal.appended/1":
                var own = Read<ProposalAppended>(row);
                _frameRows[own.Row] = next;
                foreach (var one in Appended(
                    _own.Single(pair => pair.Key.Parent == own.Parent).Value, own.Pulses, own.IsHead))
                    yield return one;
                break;
            default:
                yield return (row.Manifest, row.Message);
                break;
        }
    }

    static IEnumerable<(string, byte[])> Appended(
        Frame frame, Protocols.Consensus.FramePulses pulses, bool isHead)
    {
        yield return ("qa.frame.appended/2", [.. Canonical.ToArray(frame), .. Canonical.ToArray(pulses)]);
        var selector = frame.Header.Selector();
        if (isHead)
            yield return ("qa.head.moved/1", Canonical.ToArray(new HeadChangeStored(selector, [], [selector])));
    }

    byte[] OfPart(BranchPart part)
    {
        var output = new System.Buffers.ArrayBufferWriter<byte>();
        var writer = new CanonicalWriter(output);
        writer.U64(part.First);
        writer.Count(part.Entries.Count);
        foreach (var entry in part.Entries)
            (entry with { Row = entry.Row == 0 ? 0 : _frameRows[entry.Row] }).Write(writer);
        return output.WrittenSpan.ToArray();
    }
}
