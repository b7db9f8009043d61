using QuilActors.Crypto.ClassGroup;

namespace QuilActors.Protocols.Vdf;

/// <summary>Computes a Wesolowski proof in small steps, between which the caller can pause or cancel: discriminant,
/// squarings with checkpoints, proof, self-verification. It never returns a wrong proof: the form is checked against D
/// every 2^16 squarings, and the result is verified.</summary>
sealed class ProverRun : IDisposable
{
    /// <summary>Failed self-checks after which the run fails.</summary>
    public const int FailuresMax = 3;

    const uint CheckEvery = 1 << 16;

    readonly VdfProfile _profile;
    readonly VdfArithmetic _arithmetic;
    readonly DiscriminantDerivation _derivation;
    readonly int _width;
    readonly int _workers;
    readonly long _formsBytesMax;
    readonly HashSet<ProofShare> _lent = [];
    Discriminant? _discriminant;
    StrideForms? _strides;
    FormTable? _current;
    ProverCheckpoint? _resuming;
    int _resumeBlock;
    int _resumeTo;
    uint _checkedPosition;
    List<ProofShare> _own = [];
    List<ProofShare> _shares = [];
    QuadraticForm _product;
    byte[]? _proof;

    /// <param name="profile">The chain's VDF profile.</param>
    /// <param name="challenge">What the discriminant is derived from.</param>
    /// <param name="difficulty">T.</param>
    /// <param name="arithmetic">The calling thread's arithmetic.</param>
    /// <param name="options">Null for the defaults.</param>
    /// <param name="resumeTo">The block at which the checkpoints of an earlier run with the same width end; 0 for none.
    /// The run requests them through <see cref="Wanted"/> and resumes after the last valid one.</param>
    /// <exception cref="ArgumentException">The profile does not accept the challenge or the difficulty.</exception>
    public ProverRun(
        VdfProfile profile, ReadOnlySpan<byte> challenge, uint difficulty, VdfArithmetic arithmetic,
        ProverOptions? options = null, int resumeTo = 0)
    {
        ArgumentNullException.ThrowIfNull(profile);
        ArgumentNullException.ThrowIfNull(arithmetic);
        if (!profile.Accepts(difficulty))
            throw new ArgumentOutOfRangeException(
                nameof(difficulty), difficulty, $"the difficulty must be 1 to {profile.DifficultyMax}");
        _profile = profile;
        _arithmetic = arithmetic;
        Difficulty = difficulty;
        _workers = options?.Workers ?? 1;
        if (_workers is < 1 or > ProverOptions.WorkersMax)
            throw new ArgumentOutOfRangeException(
                nameof(options), _workers, $"there must be 1 to {ProverOptions.WorkersMax} workers");
        _width = options?.Width ?? ProverOptions.CheapestWidth(difficulty, _workers);
        if (_width is < 1 or > ProofDigits.WidthMax)
            throw new ArgumentOutOfRangeException(
                nameof(options), _width, $"the width must be 1 to {ProofDigits.WidthMax}");
        _formsBytesMax = options?.FormsBytesMax ?? ProverOptions.FormsBytesDefault;
        _resumeTo = resumeTo;
        _derivation = new(profile, challenge);
    }

    public uint Difficulty { get; }

    /// <summary>The position restored from checkpoints; 0 for a fresh run.</summary>
    public uint ResumedAt { get; private set; }

    public VdfStage Stage { get; private set; }

    /// <summary>Squarings done.</summary>
    public uint Position { get; private set; }

    public int SelfCheckFailures { get; private set; }

    public bool IsEnded => Stage is VdfStage.Done or VdfStage.Failed;

    /// <summary>form(y) || form(pi), verified.</summary>
    /// <exception cref="InvalidOperationException">The stage is not Done.</exception>
    public ReadOnlyMemory<byte> Proof => _proof ?? throw new InvalidOperationException("there is no proof yet");

    /// <summary>form(y), which is known before its proof; null until the squarings are done.</summary>
    internal byte[]? Output
        => Stage is VdfStage.Prove or VdfStage.Verify or VdfStage.Done ? Encode(_current![0].Load()) : null;

    /// <summary>The run is blocked until it receives forms, or other threads return their shares.</summary>
    public bool IsWaiting => Wanted is not null || (Stage == VdfStage.Prove && _own.Count == 0 && _lent.Count != 0);

    /// <summary>The block whose stride form the run needs next. The owner must supply the checkpoint that contains
    /// it.</summary>
    public int? Wanted => Stage switch
    {
        VdfStage.Resume when _resuming is null && _strides!.Exported < _resumeTo => _strides.Exported,
        VdfStage.Prove when _own.Count != 0 => _own[0].Wanted,
        _ => null,
    };

    /// <summary>Supplies the checkpoint with the wanted block, or null if it is lost and the work must be
    /// redone.</summary>
    public void Give(ProverCheckpoint? checkpoint)
    {
        if (Wanted is null)
            return;
        if (Stage == VdfStage.Prove)
            _own[0].Give(checkpoint);
        else if (checkpoint is null || !_strides!.Fits(checkpoint))
            _resumeTo = 0;
        else
            (_resuming, _resumeBlock) = (checkpoint, checkpoint.BlockFrom);
    }

    /// <summary>The owner has stored a checkpoint: a long run forgets the forms that are in it.</summary>
    public void Stored(ProverCheckpoint checkpoint)
    {
        ArgumentNullException.ThrowIfNull(checkpoint);
        // The last checked form is what a failed self-check returns to.
        if (Stage == VdfStage.Square)
            _strides!.ReleaseBelow(Math.Min(checkpoint.BlockTo, (int)(_checkedPosition / (uint)_width)));
    }

    /// <summary>In the Prove stage, hands out all shares but the first for other threads. Each comes back through
    /// <see cref="Return(ProofShare)"/>. Shares that are not taken are computed by this run.</summary>
    public IReadOnlyList<ProofShare> TakeShares()
    {
        if (Stage != VdfStage.Prove || _own.Count <= 1)
            return [];
        ProofShare[] others = [.. _own.Skip(1)];
        _own.RemoveRange(1, others.Length);
        _lent.UnionWith(others);
        return others;
    }

    /// <summary>Takes a share back whose <see cref="ProofShare.Advance"/> has returned true. One of a proof that was
    /// begun again meanwhile is ignored.</summary>
    public void Return(ProofShare share)
    {
        ArgumentNullException.ThrowIfNull(share);
        if (!_lent.Remove(share))
            return;
        if (share.IsFaulty)
            Restart();
    }

    /// <summary>Exports an incremental checkpoint of at most this many forms; null if nothing is new.</summary>
    public ProverCheckpoint? TakeCheckpoint(int formsMax)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(formsMax, 1);
        var checkpoint = Stage == VdfStage.Square ? _strides!.Export(formsMax) : null;
        _checkedPosition = Math.Max(_checkedPosition, checkpoint?.Position ?? 0);
        return checkpoint;
    }

    /// <summary>Does work worth about this many squarings; true when the run has ended.</summary>
    public bool Advance(int squarings)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(squarings, 1);
        try
        {
            switch (Stage)
            {
                case VdfStage.Discriminant:
                    Derive(squarings);
                    break;
                case VdfStage.Resume:
                    Resume(squarings);
                    break;
                case VdfStage.Square:
                    Square(squarings);
                    break;
                case VdfStage.Prove:
                    Prove(squarings);
                    break;
                case VdfStage.Verify:
                    SelfVerify();
                    break;
                default:
                    break;
            }
        }
        catch (InvalidDiscriminantException)
        {
            // D is prime, so only damaged forms do this.
            Return();
        }
        return IsEnded;
    }

    public void Dispose() => _derivation.Dispose();

    /// <summary>The form being squared, for tests of the self-checks.</summary>
    internal FormSlot Current => _current![0];

    internal FormSlot Checkpoint(int block) => _strides!.Table[block];

    void Derive(int squarings)
    {
        // A test of L bits costs about L / 8 squarings.
        if (!_derivation.Advance((int)Math.Max(1, squarings * 8L / _profile.DiscriminantBits)))
            return;
        _discriminant = _derivation.Result.Value;
        _strides = new(_profile, _discriminant, Difficulty, _width, _formsBytesMax);
        _current = new(_discriminant, 1);
        _current[0].Store(QuadraticForm.Generator(_discriminant));
        Stage = VdfStage.Resume;
    }

    /// <summary>Imports checkpoints up to the first invalid one. Decoding a form costs about one squaring.</summary>
    void Resume(int forms)
    {
        for (; forms > 0 && _resuming is { } checkpoint; forms--)
        {
            if (!_strides!.TryImport(checkpoint, _resumeBlock))
                (_resuming, _resumeTo) = (null, 0);
            else if (_resumeBlock++ == checkpoint.BlockTo)
            {
                _resuming = null;
                _current![0].Store(_strides.Table[checkpoint.BlockTo]);
                Position = _checkedPosition = ResumedAt = checkpoint.Position;
                _strides.ReleaseBelow(checkpoint.BlockTo);
            }
        }
        if (_resuming is null && _strides!.Exported >= _resumeTo)
            Stage = VdfStage.Square;
    }

    void Square(int squarings)
    {
        var current = _current![0];
        while (squarings > 0 && Position < Difficulty)
        {
            var inBlock = (int)(Position % (uint)_width);
            if (inBlock == 0)
                _strides!.Store((int)(Position / (uint)_width), current);
            var count = (int)Math.Min(Math.Min(_width - inBlock, squarings), Difficulty - Position);
            _arithmetic.Group.Square(current, count);
            Position += (uint)count;
            squarings -= count;
        }
        if (Position < Difficulty && Position - _checkedPosition < CheckEvery)
            return;
        if (!current.IsOnDiscriminant())
        {
            Return();
            return;
        }
        // Only positions with a checkpoint can be returned to.
        _checkedPosition = Position / (uint)_width * (uint)_width;
        if (Position == Difficulty)
            BeginProof();
    }

    void BeginProof()
    {
        var x = Encode(QuadraticForm.Generator(_discriminant!));
        var y = Encode(_current![0].Load());
        var prime = HashToPrime.Derive(_profile, _discriminant!, x, y, Difficulty, out _);
        var digits = ProofDigits.Of(prime, Difficulty, _width, out _);
        var workers = Math.Min(_workers, digits.Length);
        _shares = [.. Enumerable.Range(0, workers).Select(worker =>
        {
            var first = (int)((long)digits.Length * worker / workers);
            var end = (int)((long)digits.Length * (worker + 1) / workers);
            return new ProofShare(_profile, _discriminant!, _strides!, digits.AsMemory(first..end), first, _width);
        })];
        _own = [.. _shares];
        Stage = VdfStage.Prove;
    }

    void Prove(int squarings)
    {
        if (_own.Count != 0)
        {
            if (!_own[0].Advance(_arithmetic, squarings))
                return;
            var done = _own[0];
            _own.RemoveAt(0);
            if (done.IsFaulty)
                Restart();
            return;
        }
        if (_lent.Count != 0)
            return;
        var table = new FormTable(_discriminant!, 2);
        table[0].Store(QuadraticForm.Identity(_discriminant!));
        foreach (var share in _shares)
        {
            table[1].Store(share.Product!.Value);
            _arithmetic.Group.Compose(table[0], table[1]);
        }
        _product = table[0].Load();
        Stage = VdfStage.Verify;
    }

    void SelfVerify()
    {
        if (!_product.IsReduced || !_product.IsOn(_discriminant!) || !IsValid(_product, out var proof))
        {
            Restart();
            return;
        }
        _proof = proof;
        _strides = null;
        _shares = [];
        Stage = VdfStage.Done;
    }

    /// <summary>Restarts the squarings. A stride form can be damaged yet keep its discriminant, or be lost on disk, so
    /// none is trusted and the new ones stay in memory. Other threads may still read the old table.</summary>
    void Restart()
    {
        _checkedPosition = 0;
        _strides = new(_profile, _discriminant!, Difficulty, _width, long.MaxValue);
        Return();
    }

    bool IsValid(in QuadraticForm product, out byte[] proof)
    {
        proof = [.. Encode(_current![0].Load()), .. Encode(product)];
        var verifier = new WesolowskiVerifier(_profile, _arithmetic, new(1));
        return verifier.Verify(_derivation.Result, Difficulty, proof).IsValid;
    }

    /// <summary>Rolls back to the last checked position.</summary>
    void Return()
    {
        if (++SelfCheckFailures > FailuresMax)
        {
            Stage = VdfStage.Failed;
            return;
        }
        _own = [];
        _shares = [];
        _lent.Clear();
        var block = (int)(_checkedPosition / (uint)_width);
        if (_checkedPosition == Difficulty || block >= _strides!.Table.Count || _strides.Table[block].IsEmpty
            || !_strides.Table[block].IsOnDiscriminant())
            (_checkedPosition, block) = (0, 0);
        if (block == 0)
            _current![0].Store(QuadraticForm.Generator(_discriminant!));
        else
            _current![0].Store(_strides!.Table[block]);
        _strides!.ReturnTo(block);
        Position = _checkedPosition;
        Stage = VdfStage.Square;
    }

    byte[] Encode(in QuadraticForm form)
    {
        var bytes = new byte[_profile.FormBytes];
        form.Encode(bytes);
        return bytes;
    }
}
