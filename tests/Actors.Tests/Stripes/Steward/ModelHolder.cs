using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;
using QuilActors.TestKit;

namespace QuilActors.Actors.Tests.Stripes;

/// <summary>The production holder core on a disk in memory.</summary>
sealed class ModelHolder
{
    readonly Dictionary<Type, byte[]> _lastAnswers = [];

    public ModelHolder(HolderRecord record, HolderOptions options)
    {
        (Record, Options) = (record, options);
        Core = new HolderCore(options, Disk);
    }

    public HolderRecord Record { get; }

    public HolderOptions Options { get; }

    public MemoryHolderDisk Disk { get; private set; } = new();

    public HolderCore Core { get; private set; }

    public PieceList Pieces => Core.Log.Deal.Pieces;

    public bool IsDown { get; set; }

    /// <summary>It alters every piece and proof that it sends.</summary>
    public bool Lies { get; set; }

    /// <summary>It answers reads and audits with an earlier answer, and reports no damage.</summary>
    public bool Replays { get; set; }

    public double DelaySeconds { get; set; }

    /// <summary>Bytes of requests and responses that carried a piece.</summary>
    public long Transferred { get; private set; }

    public void Restart(MemoryHolderDisk? disk = null) => Core = new HolderCore(Options, Disk = disk ?? Disk);

    public void Damage(Bytes32 root) => Disk.Pieces[root] = [];

    public bool Has(Bytes32 root) => Disk.Pieces.GetValueOrDefault(root) is [_, ..] && Pieces.Contains(root);

    public static HolderRequest RequestIn(byte[] message)
    {
        var reader = new CanonicalReader(message);
        HolderCredential.Read(ref reader);
        return HolderRequest.Decode(message.AsMemory(message.Length - reader.Remaining))!;
    }

    public byte[] Serve(Bytes32 member, byte[] message, Instant now)
    {
        var request = RequestIn(message);
        if (Replays && request is HolderRequest.Get or HolderRequest.Audit)
            return _lastAnswers[request.GetType()];
        var response = _lastAnswers[request.GetType()] = Core.Serve(member, message, now).ToArray();
        if (!Replays)
            Core.Maintain(now);
        Transferred += request is HolderRequest.Get get ? get.Length : request.Body.Length;
        if (Lies && request is HolderRequest.Get or HolderRequest.Audit && response.Length > 8)
            response[8] ^= 1;
        return response;
    }
}
