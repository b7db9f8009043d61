using System.Diagnostics.CodeAnalysis;
using System.Numerics;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Oblivious;

/// <summary>The result of a lookup. Ok without a record means that the key does not exist.</summary>
public readonly record struct LookupResult(ObliviousStatus Status, byte[]? Record = null);

/// <summary>One lookup's request and reply decoder. Decode replies only after all requests are sent, and send nothing
/// in reaction; otherwise later traffic or its timing could reveal the outcome.</summary>
public sealed record PendingLookup(byte[] Request, Func<byte[], LookupResult> Open);

/// <summary>A keyword PIR client: the server learns neither the key nor whether it exists. An initial exchange fetches
/// the data common to all keys; after that, each lookup is one request.</summary>
[Experimental(Experiments.Diagnostic)]
public sealed class KeyedClient(KeyRange range, Entropy entropy) : IObliviousTalk
{
    Manifest? _main;
    Manifest? _stash;
    byte[] _stashMatrix = [];
    byte[] _download = [];
    int _fetched;

    public byte[]? Request { get; private set; }
        = Exchange.Request(RequestKind.Hello, 0, default, [(byte)range.Bits, .. Slots.InputOf(range.First)]);

    /// <summary>The table shows the data as of the start of its build, because too much changed meanwhile.</summary>
    public bool IsBehind { get; private set; }

    /// <summary>A cached <see cref="NewHint"/>, or any bytes. If its digest matches, the download is skipped.</summary>
    public Func<byte[]> KeptHint { get; init; } = static () => [];

    /// <summary>After the initial exchange: the hint of a scanned table, if it had to be downloaded.</summary>
    public byte[]? NewHint { get; private set; }

    Manifest Main => _main ?? throw new InvalidOperationException("the table has not been fetched yet");

    int PartBytes => Math.Min(Exchange.PartBytes, _download.Length - _fetched);

    int ReplyBytes => Voprf.ElementBytes + Voprf.ProofBytes + Main.Layout.AnswerBytes;

    public ObliviousStatus Take(ReadOnlySpan<byte> reply)
    {
        var status = Exchange.StatusOf(reply, _main is null ? null : PartBytes);
        if (status == ObliviousStatus.Ok)
            status = _main is null ? TakeManifests(reply[1..]) : TakePart(reply[1..]);
        if (status == ObliviousStatus.Ok)
        {
            Request = PartBytes == 0 ? null : Exchange.Request(
                RequestKind.Fetch, PartBytes, Main.Layout.Id, Fields.Join(writer => writer.U32((uint)_fetched)));
        }
        return status;
    }

    /// <summary>Lookups for these keys in order, padded with dummy lookups to a power of two.</summary>
    public IReadOnlyList<PendingLookup> Ask(IReadOnlyList<ulong> keys)
        => [.. Enumerable.Range(0, (int)BitOperations.RoundUpToPowerOf2((uint)keys.Count))
            .Select(i => Ask(i < keys.Count ? keys[i] : range.First))];

    public PendingLookup Ask(ulong key)
    {
        Invariant.Require(Request is null && range.Has(key), "the table of the key is fetched");
        var (layout, blind) = (Main.Layout, Voprf.RandomScalar(entropy));
        var blinded = Voprf.Blind(Slots.InputOf(key), blind);
        var (query, secret) = layout.IsScanned ? layout.Pir().Ask(layout.ColumnOf(key), entropy) : ([], []);
        return new PendingLookup(Exchange.Request(RequestKind.Lookup, ReplyBytes, layout.Id, [.. blinded, .. query]),
            reply => Open(key, blind, blinded, secret, reply));
    }

    ObliviousStatus TakeManifests(ReadOnlySpan<byte> body)
    {
        var reader = new CanonicalReader(body);
        var (isBehind, main, stash) = (reader.Flag(), Manifest.Read(ref reader), Manifest.Read(ref reader));
        var matrix = reader.Raw((int)stash.Layout.DownloadBytes);
        if (!reader.Complete || stash.Layout.IsScanned)
            return ObliviousStatus.Malformed;
        if (Manifest.DigestOf(matrix) != stash.Digest || !stash.PublicKey.SequenceEqual(main.PublicKey))
            return ObliviousStatus.CheckFailed;
        (IsBehind, _main, _stash, _stashMatrix) = (isBehind, main, stash, matrix.ToArray());
        var kept = main.Layout.IsScanned ? KeptHint() : [];
        (_download, _fetched) = kept.Length == main.Layout.DownloadBytes && Manifest.DigestOf(kept) == main.Digest
            ? (kept, kept.Length)
            : (new byte[main.Layout.DownloadBytes], 0);
        return ObliviousStatus.Ok;
    }

    ObliviousStatus TakePart(ReadOnlySpan<byte> part)
    {
        part.CopyTo(_download.AsSpan(_fetched));
        _fetched += part.Length;
        NewHint = Main.Layout.IsScanned ? _download : null;
        return PartBytes > 0 || Manifest.DigestOf(_download) == Main.Digest
            ? ObliviousStatus.Ok
            : ObliviousStatus.CheckFailed;
    }

    LookupResult Open(ulong key, byte[] blind, byte[] blinded, uint[] secret, byte[] reply)
    {
        if (Exchange.StatusOf(reply, ReplyBytes) is not ObliviousStatus.Ok and var refused)
            return new(refused);
        var (layout, stash) = (Main.Layout, _stash!.Layout);
        var reader = new CanonicalReader(reply.AsSpan(1));
        var (evaluated, proof) = (reader.Raw(Voprf.ElementBytes).ToArray(), reader.Raw(Voprf.ProofBytes).ToArray());
        var column = layout.IsScanned
            ? layout.Pir().Open(_download, secret, reader.Raw(layout.AnswerBytes))
            : layout.ColumnIn(_download, key);
        if (!Voprf.Verify(Main.PublicKey, [blinded], [evaluated], proof)
            || Manifest.DigestOf(column) != Main.ColumnDigests[layout.ColumnOf(key)])
            return new(ObliviousStatus.CheckFailed);
        var output = Voprf.Unblind(Slots.InputOf(key), blind, evaluated);
        return Slots.TryOpen(layout.Id, output, column, out var built)
            && Slots.TryOpen(stash.Id, output, stash.ColumnIn(_stashMatrix, key), out var changed)
            ? new(ObliviousStatus.Ok, (changed ?? built) is { Length: > 0 } record ? record : null)
            : new(ObliviousStatus.CheckFailed);
    }
}
