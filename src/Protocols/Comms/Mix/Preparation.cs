using System.Security.Cryptography;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Mix;

/// <summary>A mixer's preprocessing phase: dealing, the joint coin toss, the sketches, and a dispute if they are
/// inconsistent.</summary>
/// <param name="ownCoin">The coin contribution that this node's ticket committed to.</param>
/// <param name="seed">The seed of this node's dealing, if it deals.</param>
sealed class Preparation(BatchContext table, byte[] ownCoin, byte[] seed)
{
    readonly BatchMessenger _post = table.Post;
    readonly MixRules _rules = table.Rules;
    readonly int[] _mixers = table.Mixers;
    readonly int[] _dealers = table.Mixers[..table.Rules.Dealers];
    readonly List<LayerShares> _shares = [];
    byte[] _coin = [];

    /// <summary>By dealer and layer.</summary>
    public LayerShares[][] Dealt => [.. _shares.Chunk(_rules.Layers)];

    public IEnumerable<Step> Run(DealLayer deal) => Deal(deal).Concat(TossCoin()).Concat(Check());

    public void Wipe()
    {
        CryptographicOperations.ZeroMemory(seed);
        _shares.ForEach(static layer => layer.Wipe());
        _shares.Clear();
    }

    IEnumerable<Step> Deal(DealLayer deal)
    {
        yield return new Step.Enter(MixPhase.Dealing);
        if (_dealers.Contains(_post.Self))
            HandOut(DealingOf(deal, seed));
        while (table.Await(LetterKind.Commitment, _dealers) is { } wait)
            yield return wait;
        foreach (var dealer in _dealers)
        {
            for (var layer = 0; layer < _rules.Layers; layer++)
            {
                while (table.Await(LetterKind.Deal, [dealer], layer) is { } wait)
                    yield return wait;
                if (!TryTake(dealer, layer))
                    yield return table.Convict([dealer], MixOffence.BadDealing)!;
            }
        }
    }

    /// <summary>Reveals the coin contribution only after all shares arrived, with the commitments they match.</summary>
    IEnumerable<Step> TossCoin()
    {
        byte[] seen = [.. _dealers.SelectMany(one => _post.Find(LetterKind.Commitment, one)!.Head.Digest.ToArray())];
        _post.Send(_mixers, LetterKind.Coin, (byte[])[.. ownCoin, .. seen]);
        yield return new Step.Enter(MixPhase.Sketching);
        while (table.Await(LetterKind.Coin, _mixers) is { } wait)
            yield return wait;
        var coins = Array.ConvertAll(_mixers, mixer => table.Body(LetterKind.Coin, mixer));
        var breakers = _mixers.Where((_, place) => coins[place].Length != ownCoin.Length + seen.Length
            || Ticket.PledgeOf(coins[place].Span[..ownCoin.Length]) != table.Roster.PledgeAt(place));
        if (table.Convict(breakers, MixOffence.Malformed) is { } end)
            yield return end;
        if (!coins.All(coin => coin.Span.EndsWith(seen)))
            yield return new Step.Fail(MixAbort.Disagreement);
        _coin = Kdf.Hash("qa/mix/coin/v1\0"u8, [.. coins.SelectMany(static coin => coin.ToArray())]).ToArray();
    }

    IEnumerable<Step> Check()
    {
        _post.Send(_mixers, LetterKind.Sketch,
            F61.ToBytes([.. Dealt.SelectMany(one => Sketch.Of(_rules, one, _coin))]));
        while (table.Await(LetterKind.Sketch, _mixers) is { } wait)
            yield return wait;
        var garbled = _mixers.Where(
            mixer => !F61.AreElements(table.Body(LetterKind.Sketch, mixer).Span, _dealers.Length * Sketch.Elements));
        if (table.Convict(garbled, MixOffence.Malformed) is { } malformed)
            yield return malformed;
        var verdicts = _dealers.ToLookup(dealer => Sketch.Judge(_rules, SketchesOf(dealer)));
        if (table.Convict(verdicts[SketchVerdict.Unsound], MixOffence.BadDealing) is { } unsound)
            yield return unsound;
        foreach (var step in verdicts[SketchVerdict.Disputed].Take(1).SelectMany(Dispute))
            yield return step;
    }

    /// <summary>The dealer reveals its seed, and everyone recomputes the dealing. This exposes no input: the dealer
    /// will not vouch in this batch, and without its voucher no layer is opened.</summary>
    IEnumerable<Step> Dispute(int dealer)
    {
        yield return new Step.Enter(MixPhase.Dispute);
        _post.Show(LetterKind.Exhibit);
        if (dealer == _post.Self)
            _post.Send(_mixers, LetterKind.Defence, seed.ToArray());
        while (table.Await(LetterKind.Defence, [dealer]) is { } wait)
            yield return wait;
        var shown = table.Body(LetterKind.Defence, dealer);
        var layers = shown.Length == SeedStream.SeedBytes ? DealingOf(Dealing.Deal, shown) : [];
        if (!table.Body(LetterKind.Commitment, dealer).Span.SequenceEqual(Dealing.CommitmentOf(layers)))
            yield return table.Convict([dealer], MixOffence.BadDealing)!;
        var told = SketchesOf(dealer);
        var liars = _mixers.Where((_, place) => !told[place].SequenceEqual(
            Sketch.Of(_rules, layers.Select(parts => Dealing.Read(_rules, place, parts[place])!), _coin)));
        yield return table.Convict(liars, MixOffence.FalseSketch) ?? new Step.Fail(MixAbort.Cheating);
    }

    byte[][][] DealingOf(DealLayer deal, ReadOnlyMemory<byte> from)
        => [.. Enumerable.Range(0, _rules.Layers).Select(layer => deal(_rules, _mixers.Length, from, layer))];

    void HandOut(byte[][][] layers)
    {
        _post.Send(_mixers, LetterKind.Commitment, Dealing.CommitmentOf(layers));
        foreach (var (layer, parts) in layers.Index())
        {
            foreach (var (mixer, part) in _mixers.Zip(parts))
                _post.Send([mixer], LetterKind.Deal, part, layer);
        }
    }

    bool TryTake(int dealer, int layer)
    {
        var part = _post.Find(LetterKind.Deal, dealer, layer)!;
        _post.Drop(LetterKind.Deal, dealer, layer);
        var digests = table.Body(LetterKind.Commitment, dealer).Span;
        if (digests.Length != _rules.Layers * _mixers.Length * Bytes32.Length
            || !digests[((layer * _mixers.Length + table.Place) * Bytes32.Length)..]
                .StartsWith(part.Head.Digest.ToArray())
            || Dealing.Read(_rules, table.Place, part.Body) is not { } shares)
            return false;
        _shares.Add(shares);
        return true;
    }

    ulong[][] SketchesOf(int dealer) => Array.ConvertAll(_mixers, mixer
        => F61.Elements(table.Body(LetterKind.Sketch, mixer).Span)
            .Slice(Array.IndexOf(_dealers, dealer) * Sketch.Elements, Sketch.Elements).ToArray());
}

/// <inheritdoc cref="Dealing.Deal"/>
delegate byte[][] DealLayer(MixRules rules, int mixers, ReadOnlyMemory<byte> seed, int layer);
