using System.Diagnostics.CodeAnalysis;
using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Oblivious;

/// <summary>Reads one item of a list in three requests. The server learns the list's name, but neither the position nor
/// whether the list is that long; the client learns no other item.</summary>
[Experimental(Experiments.Diagnostic)]
public sealed class PositionalClient : IObliviousTalk
{
    readonly Entropy _entropy;
    readonly uint _position;
    readonly byte[] _secret;
    readonly Bytes32 _point;
    RequestKind _sent;
    int? _expectedBytes;
    int _levels;
    Bytes32 _session;
    Bytes32 _commitment;
    Bytes32 _pageKey;
    OtReceiver? _receiver;

    public PositionalClient(string list, uint position, Entropy entropy)
    {
        (_entropy, _position, _secret) = (entropy, position, Voprf.RandomScalar(entropy));
        _point = new Bytes32(Ristretto255.MultiplyBase(_secret));
        Send(RequestKind.OpenList, null, _point, Fields.Join(writer => writer.Text(list)));
    }

    public byte[]? Request { get; private set; }

    /// <summary>The item, once the exchange is complete; null if the list is too short.</summary>
    public byte[]? Item { get; private set; }

    // An out-of-range position fetches a dummy page.
    int Page => (int)(_position & ((1u << _levels) - 1));

    public ObliviousStatus Take(ReadOnlySpan<byte> reply) => Exchange.StatusOf(reply, _expectedBytes) switch
    {
        ObliviousStatus.Ok when _sent == RequestKind.OpenList => TakeOffer(reply[1..]),
        ObliviousStatus.Ok when _sent == RequestKind.Extend => TakeChallenge(reply[1..]),
        ObliviousStatus.Ok => TakePages(reply[1..]),
        var refusal => refusal,
    };

    ObliviousStatus TakeOffer(ReadOnlySpan<byte> body)
    {
        var reader = new CanonicalReader(body);
        _levels = reader.U8();
        if (_levels is 0 or > PositionalTable.LevelsMax)
            return ObliviousStatus.Malformed;
        var commitments = reader.Raw(Bytes32.Length << _levels);
        var pairs = reader.Raw(BaseOt.PairsBytes);
        _session = PositionalTable.SessionOf(_point, commitments);
        if (!reader.Complete || BaseOt.Both(_session, _secret, pairs) is not { } keys)
            return ObliviousStatus.Malformed;
        _commitment = new Bytes32(commitments.Slice(Page * Bytes32.Length, Bytes32.Length));
        var (trees, generators) = SeedTrees.Grow(_session, keys, _entropy);
        _receiver = new OtReceiver(_session, generators, OtExtension.CountStep);
        var corrections = new byte[_receiver.CorrectionsBytes];
        _receiver.Extend(corrections, _entropy);
        Send(RequestKind.Extend, OtExtension.ChallengeBytes, _session, [.. trees, .. corrections]);
        return ObliviousStatus.Ok;
    }

    ObliviousStatus TakeChallenge(ReadOnlySpan<byte> challenge)
    {
        var (response, keys, flips) = (_receiver!.Respond(challenge), new UInt128[OtExtension.CountStep], Page);
        _receiver.Keys(keys);
        _pageKey = keys[.._levels].Aggregate(_session, PositionalTable.Below);
        for (var level = 0; level < _levels; level++)
            flips ^= _receiver.ChoiceOf(level) << (_levels - 1 - level);
        Send(RequestKind.Transfer, PositionalTable.SealedBytes << _levels, _session,
            [.. response, (byte)(flips >> 8), (byte)flips]);
        return ObliviousStatus.Ok;
    }

    ObliviousStatus TakePages(ReadOnlySpan<byte> pages)
    {
        Request = null;
        var page = new byte[PositionalTable.PageBytes];
        var own = pages.Slice(Page * PositionalTable.SealedBytes, PositionalTable.SealedBytes);
        if (!Aead.TryDecrypt(_pageKey.ToArray(), new byte[Aead.NonceBytes], own, [], page)
            || PositionalTable.CommitmentOf(page) != _commitment || page[0] > PositionalTable.ItemBytesMax)
            return ObliviousStatus.CheckFailed;
        Item = Page == _position && page[0] > 0 ? page[1..(1 + page[0])] : null;
        return ObliviousStatus.Ok;
    }

    void Send(RequestKind kind, int? expectedBytes, Bytes32 subject, ReadOnlySpan<byte> body)
        => (_sent, _expectedBytes, Request)
            = (kind, expectedBytes, Exchange.Request(kind, expectedBytes ?? 0, subject, body));
}
