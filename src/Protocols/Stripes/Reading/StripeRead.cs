using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>The state machine that reads one block from a stripe. It first requests only the block's ranges of the data
/// pieces. If one fails or is late, it decodes from the same range of any k pieces. If the result has the wrong hash,
/// it fetches whole pieces, whose roots show which are wrong.</summary>
sealed class StripeRead
{
    readonly Stripe _stripe;
    readonly PieceMask _mask;
    readonly Bytes32 _hash;
    readonly Memory<byte> _block;
    readonly HolderRank[] _ranks;
    readonly PieceRange[] _parts;
    readonly List<PieceRange> _open = [], _late = [];
    readonly List<Answer> _answers = [], _suspects = [];
    readonly SortedSet<int> _wrong = [], _lost = [];
    bool _checksRoots;

    /// <param name="hash">A block that the stripe lists.</param>
    /// <param name="block">Receives it, and has its length.</param>
    /// <param name="ranks">Of each piece's holder.</param>
    public StripeRead(Stripe stripe, PieceMask mask, Bytes32 hash, Memory<byte> block, IEnumerable<HolderRank> ranks)
    {
        var (start, length) = stripe.Locate(hash) ?? (0, -1);
        Invariant.Require(length == block.Length, "the stripe lists a block of this hash and size");
        (_stripe, _mask, _hash, _block, _ranks) = (stripe, mask, hash, block, [.. ranks]);
        _parts = [.. StripeCodec.RangesOf(stripe.PieceLength, start, length)];
    }

    /// <summary>For a caller that authenticates the block itself, and repeats the read if that fails.</summary>
    public bool SkipsHash { get; init; }

    /// <summary>Whether the destination has the block.</summary>
    public bool IsComplete { get; private set; }

    /// <summary>After <see cref="Advance"/>: whether the read has neither completed nor failed.</summary>
    public bool IsWaiting => !IsComplete && _open.Count + _late.Count > 0;

    /// <summary>Whether the block would stay unreadable even if every holder that has failed to answer returned.
    /// </summary>
    public bool IsLost => !IsComplete && _ranks.Length - _lost.Count < _stripe.K
        && _parts.Any(part => _lost.Contains(part.Piece));

    /// <summary>The pieces whose holders provably sent other bytes.</summary>
    public IReadOnlyCollection<int> WrongPieces => _wrong;

    /// <summary>The pieces whose answers are overdue.</summary>
    public IEnumerable<int> LatePieces => _late.Select(static range => range.Piece).Distinct();

    /// <summary>Call this first, and after each event.</summary>
    /// <returns>The requests to send.</returns>
    public IReadOnlyList<PieceRange> Advance()
    {
        if (!_checksRoots && TryAssemble())
        {
            if (IsComplete = SkipsHash || HasHash())
                return [];
            BeginCheckingRoots();
        }
        var requests = Plan();
        _open.AddRange(requests);
        // With fewer than k pieces the block may be known already, but not who lied.
        if (_checksRoots && (Sources().Count == _stripe.K || _open.Count == 0) && TryAssemble())
        {
            IsComplete = HasHash();
            if (IsComplete)
                JudgeSuspects();
        }
        return requests;
    }

    /// <param name="bytes">Masked. They must stay unchanged until the read ends.</param>
    public void OnAnswer(PieceRange range, ReadOnlyMemory<byte> bytes)
    {
        Close(range);
        if (bytes.Length != range.Length) Convict(range.Piece);
        else Accept(new Answer(range, bytes));
    }

    public void OnFailure(PieceRange range)
    {
        Close(range);
        _ranks[range.Piece] = HolderRank.Excluded;
    }

    /// <summary>Its holder has answered without the right bytes, or no longer belongs to the account.</summary>
    public void OnLost(int piece)
    {
        _lost.Add(piece);
        _ranks[piece] = HolderRank.Excluded;
    }

    /// <summary>Hedges a request. Its answer still counts if it comes.</summary>
    public void OnLate(PieceRange range)
    {
        if (!_open.Remove(range))
            return;
        _late.Add(range);
        if (_ranks[range.Piece] == HolderRank.Preferred)
            _ranks[range.Piece] = HolderRank.Avoided;
    }

    List<PieceRange> Plan()
    {
        if (!_checksRoots && _parts.All(part => _ranks[part.Piece] == HolderRank.Preferred))
            return [.. _parts.Where(part => !IsExpected(part))];
        var windows = Enumerable.Range(0, _ranks.Length).Select(WindowOf).ToLookup(IsExpected);
        return [.. windows[false].Where(window => _ranks[window.Piece] != HolderRank.Excluded).Except(_late)
            .OrderBy(window => (_ranks[window.Piece], !_parts.Any(part => part.Piece == window.Piece)))
            .Take(_stripe.K - windows[true].Count())];
    }

    // The range of a piece from which every part of the block can be decoded.
    PieceRange WindowOf(int piece) => _parts is [var only] && !_checksRoots
        ? only with { Piece = piece }
        : new PieceRange(piece, 0, _stripe.PieceLength);

    bool IsExpected(PieceRange range) => _open.Contains(range) || Find(range) is not null;

    Answer? Find(PieceRange range) => _answers.Find(answer => answer.Covers(range));

    List<Answer> Sources()
        => [.. Enumerable.Range(0, _ranks.Length).Select(WindowOf).Select(Find).OfType<Answer>().Take(_stripe.K)];

    bool IsKnown(PieceRange range) => Find(range) is not null || Sources().Count == _stripe.K;

    ReadOnlyMemory<byte> BytesOf(PieceRange range) => Find(range) is { } answer
        ? answer.Slice(range)
        : StripeCodec.Rebuild(_mask, [.. Sources().Select(source => (source.Range.Piece, source.Slice(range)))],
            [range.Piece], range.Offset)[0];

    bool TryAssemble()
    {
        if (!_parts.All(IsKnown))
            return false;
        var rest = _block.Span;
        foreach (var part in _parts)
        {
            _mask.Apply(part.Piece, part.Offset, BytesOf(part).Span, rest[..part.Length]);
            rest = rest[part.Length..];
        }
        return true;
    }

    bool HasHash() => Hashes.Sha256(_block.Span) == _hash;

    void BeginCheckingRoots()
    {
        var unverified = _answers.ToList();
        _answers.Clear();
        _checksRoots = true;
        unverified.ForEach(Accept);
    }

    void Accept(Answer answer)
    {
        var piece = answer.Range.Piece;
        if (_checksRoots && answer.Range.Length < _stripe.PieceLength) _suspects.Add(answer);
        else if (_checksRoots && StripeCodec.RootOf(answer.Bytes) != _stripe.Roots[piece]) Convict(piece);
        else _answers.Add(answer);
    }

    // A holder may lie about a range, and then send the right piece or none.
    void JudgeSuspects()
    {
        foreach (var (range, bytes) in _suspects)
        {
            if (IsKnown(range) && !BytesOf(range).Span.SequenceEqual(bytes.Span))
                Convict(range.Piece);
        }
    }

    void Convict(int piece)
    {
        _wrong.Add(piece);
        OnLost(piece);
    }

    void Close(PieceRange range)
        => Invariant.Require(_open.Remove(range) || _late.Remove(range), "each request ends once");

    sealed record Answer(PieceRange Range, ReadOnlyMemory<byte> Bytes)
    {
        public bool Covers(PieceRange other) => other.Piece == Range.Piece && other.Offset >= Range.Offset
            && other.Offset + other.Length <= Range.Offset + Range.Length;

        public ReadOnlyMemory<byte> Slice(PieceRange other) => Bytes.Slice(other.Offset - Range.Offset, other.Length);
    }
}
