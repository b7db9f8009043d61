using QuilActors.Crypto.ClassGroup;

namespace QuilActors.Protocols.Vdf;

/// <summary>A contiguous range of a proof's blocks with buckets of its own, for one thread. The products of all shares
/// make the proof.</summary>
sealed class ProofShare
{
    readonly VdfProfile _profile;
    readonly Discriminant _discriminant;
    readonly FormTable _forms;
    readonly int _formsFrom;
    readonly ReadOnlyMemory<int> _digits;
    readonly int _first;
    readonly int _width;
    ProofBuckets? _buckets;
    ProverCheckpoint? _given;
    FormTable? _read;
    int _added;

    internal ProofShare(
        VdfProfile profile, Discriminant discriminant, StrideForms forms, ReadOnlyMemory<int> digits, int first,
        int width)
    {
        _profile = profile;
        _discriminant = discriminant;
        _forms = forms.Table;
        _formsFrom = forms.First;
        _digits = digits;
        _first = first;
        _width = width;
    }

    /// <summary>A form did not compose or was lost: the proof must be begun again.</summary>
    public bool IsFaulty { get; private set; }

    /// <summary>A block whose form is not in memory. The share waits for the checkpoint that contains it.</summary>
    public int? Wanted => IsDone || _added == _digits.Length || Has(_first + _added) ? null : _first + _added;

    /// <summary>Set once <see cref="Advance"/> returned true, unless it is faulty.</summary>
    internal QuadraticForm? Product { get; private set; }

    bool IsDone => Product is not null || IsFaulty;

    /// <summary>Gives the checkpoint with the wanted block; null if it is lost.</summary>
    public void Give(ProverCheckpoint? checkpoint)
    {
        if (Wanted is not { } block)
            return;
        _given = checkpoint;
        if (!Has(block) || checkpoint!.Strides.Length
            != (long)(checkpoint.BlockTo - checkpoint.BlockFrom) * _profile.FormBytes)
            IsFaulty = true;
    }

    /// <summary>Performs up to this many compositions; true when the share is finished.</summary>
    public bool Advance(VdfArithmetic arithmetic, int compositions)
    {
        ArgumentNullException.ThrowIfNull(arithmetic);
        if (IsDone)
            return true;
        try
        {
            _buckets ??= new(_discriminant, _width, arithmetic.Group);
            for (; compositions > 0 && _added < _digits.Length; compositions--, _added++)
            {
                if (!Has(_first + _added))
                    return false;
                if (_digits.Span[_added] is var digit and not 0)
                    _buckets.Add(digit, Form(_first + _added));
            }
            if (compositions > 0 && _buckets.Join(compositions))
                Product = _buckets.Product();
        }
        catch (InvalidDiscriminantException)
        {
            IsFaulty = true;
        }
        if (!IsDone)
            return false;
        _buckets = null;
        _given = null;
        return true;
    }

    bool Has(int block)
        => block >= _formsFrom || (_given is { } given && block >= given.BlockFrom && block < given.BlockTo);

    /// <exception cref="InvalidDiscriminantException">The checkpoint's bytes are not a valid form of the
    /// discriminant.</exception>
    FormSlot Form(int block)
    {
        if (block >= _formsFrom)
            return _forms[block];
        var bytes = _given!.Strides.Span.Slice((block - _given.BlockFrom) * _profile.FormBytes, _profile.FormBytes);
        if (QuadraticForm.TryDecode(bytes, _discriminant, out var form) != FormReject.None)
            throw new InvalidDiscriminantException("a stored form is not valid for the discriminant");
        var slot = (_read ??= new(_discriminant, 1))[0];
        slot.Store(form);
        return slot;
    }
}
