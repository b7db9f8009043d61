using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Mix;

/// <summary>The messaging layer of one batch: signs outgoing messages, verifies and stores incoming ones, tracks
/// members that have left, and detects equivocation.</summary>
sealed class BatchMessenger(BatchPlan plan, LetterSigner signer, Queue<BatchEffect> effects)
{
    const int ExhibitsMax = 512;

    readonly MixEpoch _epoch = plan.Epoch;
    readonly Dictionary<(LetterKind Kind, int Layer, int Author, int From), Letter> _letters = [];
    readonly Dictionary<(LetterKind Kind, int Layer, int Author, Bytes32 Context), LetterHead> _heads = [];
    readonly List<LetterHead> _witnessed = [];
    readonly Dictionary<int, Bytes32> _rosterIds = [];
    readonly HashSet<int> _lost = [], _left = [], _blamed = [], _equivocators = [];

    public int Self { get; } = plan.Epoch.IndexOf(signer.Key);

    /// <summary>Zero until there is a roster.</summary>
    public Bytes32 RosterId { get; set; }

    /// <summary>Committee members talk to everyone; other members talk only to the committee.</summary>
    public int[] Audience => field ??= _epoch.Committee.Contains(Self)
        ? [.. Enumerable.Range(0, _epoch.Keys.Count)]
        : [.. _epoch.Committee, Self];

    public void On(BatchInput input)
    {
        switch (input)
        {
            case LetterCame came when _epoch.IndexOf(came.From) is >= 0 and var from:
                Take(from, came.Letter);
                break;
            case MemberLost lost:
                _lost.Add(_epoch.IndexOf(lost.Key));
                break;
            case MemberMovedOn moved:
                _left.Add(_epoch.IndexOf(moved.Key));
                break;
        }
    }

    public void Send(int[] to, LetterKind kind, ReadOnlyMemory<byte> body, int layer = 0)
    {
        var letter = signer.Sign(new(kind, layer, plan.Number, Self, ContextOf(kind), default, default), body);
        if (to.Contains(Self))
            _letters[(kind, layer, Self, Self)] = letter;
        foreach (var member in to.Where(member => member != Self))
            Pass(member, letter);
    }

    public void Pass(int to, Letter letter) => effects.Enqueue(new SendLetter(_epoch.Keys[to], letter));

    /// <summary>Broadcasts the signed headers that this node received, so that others can detect
    /// equivocation.</summary>
    /// <param name="kind">Exhibit, or Leave.</param>
    public void Show(LetterKind kind) => Send(Audience, kind, Fields.Join(
        writer => Canonical.WriteList<LetterHead>(writer, [.. _witnessed.TakeLast(ExhibitsMax)])));

    /// <param name="from">Who passed it on, if not its author.</param>
    public Letter? Find(LetterKind kind, int author, int layer = 0, int? from = null)
        => _letters.TryGetValue((kind, layer, author, from ?? author), out var letter)
            && letter.Head.Context == ContextOf(kind) ? letter : null;

    /// <summary>Frees a large message after use.</summary>
    public void Drop(LetterKind kind, int author, int layer) => _letters.Remove((kind, layer, author, author));

    public void DropAll() => _letters.Clear();

    public bool IsGone(int member) => _lost.Contains(member) || HasLeft(member) || HasOtherRoster(member);

    public bool HasLeft(int member) => _left.Contains(member);

    public bool HasOtherRoster(int member)
        => !RosterId.IsZero && _rosterIds.TryGetValue(member, out var id) && id != RosterId;

    public bool HasEquivocated(int member) => _equivocators.Contains(member);

    /// <returns>False if the member was already blamed.</returns>
    public bool Blame(int member, MixOffence offence)
    {
        if (!_blamed.Add(member))
            return false;
        effects.Enqueue(new MemberBlamed(plan.Number, _epoch.Keys[member], offence));
        return true;
    }

    void Take(int from, Letter letter)
    {
        var head = letter.Head;
        if (!NeedsRoster(head.Kind) && head.Context != _epoch.Id)
        {
            // It has other settings, or sees other members.
            _left.Add(from);
            return;
        }
        if (head.Author != from && head.Kind != LetterKind.Input || !IsSigned(head)
            || head.Digest != Letter.DigestOf(letter.Body.Span))
            return;
        // A member that has only just connected missed our ticket.
        if (_lost.Remove(from) && head.Kind == LetterKind.Ticket && Find(LetterKind.Ticket, Self) is { } own)
            Pass(from, own);
        if (head.Kind is LetterKind.Exhibit or LetterKind.Leave)
        {
            TakeExhibits(from, letter);
            return;
        }
        if (NeedsRoster(head.Kind))
            _rosterIds.TryAdd(from, head.Context);
        if (_letters.TryAdd((head.Kind, head.Layer, head.Author, from), letter) && IsForAll(head.Kind))
            _witnessed.Add(head);
        Compare(head);
    }

    void TakeExhibits(int from, Letter letter)
    {
        if (letter.Head.Kind == LetterKind.Leave)
            _left.Add(from);
        var reader = new CanonicalReader(letter.Body.Span);
        var heads = Canonical.ReadList<LetterHead>(ref reader, ExhibitsMax, LetterHead.Bytes);
        foreach (var head in reader.Complete ? heads : [])
        {
            if (head.Context != ContextOf(head.Kind) || _heads.GetValueOrDefault(TopicOf(head))?.Digest == head.Digest
                || HasEquivocated(head.Author) || !IsForAll(head.Kind))
                continue;
            if (!IsSigned(head))
                return;
            Compare(head);
        }
    }

    void Compare(LetterHead head)
    {
        if (!IsForAll(head.Kind) || _heads.TryAdd(TopicOf(head), head) || _heads[TopicOf(head)].Digest == head.Digest)
            return;
        _equivocators.Add(head.Author);
        if (!Blame(head.Author, MixOffence.Equivocation))
            return;
        _witnessed.AddRange(_heads[TopicOf(head)], head);
        Show(LetterKind.Exhibit);
    }

    bool IsSigned(LetterHead head)
        => head.Batch == plan.Number && head.Author < _epoch.Keys.Count
            && head.Layer < (head.Kind is LetterKind.Deal or LetterKind.Layer ? _epoch.Rules.Layers : 1)
            && signer.Verify(_epoch.Keys[head.Author], head);

    Bytes32 ContextOf(LetterKind kind) => NeedsRoster(kind) ? RosterId : _epoch.Id;

    static (LetterKind, int, int, Bytes32) TopicOf(LetterHead head)
        => (head.Kind, head.Layer, head.Author, head.Context);

    static bool NeedsRoster(LetterKind kind) => kind is >= LetterKind.Commitment and <= LetterKind.Output;

    /// <summary>Whether an honest node sends the same message of this kind to every recipient.</summary>
    static bool IsForAll(LetterKind kind)
        => kind is >= LetterKind.Roster and <= LetterKind.Layer and not (LetterKind.Deal or LetterKind.Mask);
}
