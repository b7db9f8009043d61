using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Resharding;
using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>Turns the contents of a recovery point into the journal events of a new member, as if it had written them.
/// </summary>
sealed class RecoveryImport(RecoveryHeader header, Account account, IOpSigner member, Instant now, Entropy random)
{
    const int AtomsPerBatch = 64, BatchBytes = 512 << 10;

    readonly ShardPlacement _placement = header.Genesis.Placement;
    readonly Dictionary<uint, LogEnd> _ends = [];
    readonly HybridClock _clock = new();
    readonly TableLog _table = new(account.JournalKey(), random);

    public static OpBody[] OpsOf(Stripe stripe)
        => [StorageAtoms.AddStripe(stripe), StorageAtoms.SetHolders(stripe.Id, stripe.Holders!)];

    /// <summary>The code, the holders, and a pin that keeps this recovery point until there are newer ones.</summary>
    public IEnumerable<OpBody[]> StorageOps(IEnumerable<HolderRecord> holders)
    {
        var pin = new StoragePin(new Bytes32(random(Bytes32.Length)), header.Point.Number);
        return holders.SelectMany(StorageAtoms.SetHolder).Concat(StorageAtoms.SetCode(header.Code))
            .Append(StorageAtoms.AddPin(pin)).Append(StorageAtoms.CompletePin(pin.Id, header.Point.Time))
            .Select(static op => new[] { op });
    }

    /// <summary>An atom's ops share a batch, so no replica sees a block without its striped mark.</summary>
    public IEnumerable<Batch> BatchesOf(IEnumerable<OpBody[]> atoms)
        => atoms.GroupBy(atom => _placement.ShardOf(atom[0].Key.Id.Data))
            .SelectMany(shard => Parts(shard).Select(ops => Sign(shard.Key, ops)));

    /// <summary>The rows keep their term, so that the first leader has a later one and restarts their timers.</summary>
    public IReadOnlyList<TableEvent> EventsOf(IReadOnlyList<Row> rows)
    {
        if (rows.Count == 0)
            return [];
        _table.SaveTermAndVote(header.TableTerm, Bytes32.Zero);
        for (var done = 0; done < rows.Count;)
        {
            var part = TableLimits.OnePart(rows.Skip(done), static row => row.Bytes);
            // Only the events are needed, so the rows are not kept in memory.
            _table.Append(new RaftEntry(_table.Position, header.TableTerm, part), result: Rows.Empty);
            done += part.Count;
        }
        var events = _table.TakeWrite();
        _table.OnWritten();
        return events;
    }

    static IEnumerable<List<OpBody>> Parts(IEnumerable<OpBody[]> atoms)
    {
        var (part, count, bytes) = (new List<OpBody>(), 0, 0L);
        foreach (var atom in atoms)
        {
            part.AddRange(atom);
            if (++count < AtomsPerBatch && (bytes += atom.Sum(static op => op.Size)) < BatchBytes)
                continue;
            yield return part;
            (part, count, bytes) = ([], 0, 0);
        }
        if (count > 0)
            yield return part;
    }

    Batch Sign(uint shard, List<OpBody> bodies)
    {
        var end = _ends.GetValueOrDefault(shard);
        var ops = bodies.ConvertAll(body => Op.Cover(body, _clock.Next(now), member.PublicKey));
        var batch = Batch.Sign(new ShardName(_placement.App, shard), end.Sequence + 1, end.Hash, ops,
            ops.Select(static op => ReshardingRules.BlobOf(op, AccountAtoms.Rules)).OfType<BlobRef>(), member);
        _ends[shard] = new LogEnd(member.PublicKey, batch.Sequence, batch.Hash);
        return batch;
    }
}
