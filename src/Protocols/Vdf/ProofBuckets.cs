using QuilActors.Crypto.ClassGroup;

namespace QuilActors.Protocols.Vdf;

/// <summary>Multi-exponentiation by the bucket method. Forms with the same small exponent share a bucket (inverted if
/// it is negative), and the buckets are combined by suffix products. It costs one composition per form and at most two
/// per bucket.</summary>
sealed class ProofBuckets
{
    readonly IClassGroupArithmetic _group;
    readonly FormTable _buckets;
    readonly FormTable _sums;
    readonly FormTable _inverse;
    int _next;

    /// <param name="d">The forms' discriminant.</param>
    /// <param name="width">k: exponents are those of <see cref="ProofDigits"/>.</param>
    /// <param name="group">The calling thread's arithmetic.</param>
    public ProofBuckets(Discriminant d, int width, IClassGroupArithmetic group)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(width, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(width, ProofDigits.WidthMax);
        _group = group;
        _buckets = new(d, (1 << (width - 1)) + 1);
        _sums = new(d, 2);
        _inverse = new(d, 1);
        _sums[1].Store(QuadraticForm.Identity(d));
        _next = _buckets.Count - 1;
    }

    /// <summary>Multiplies the product by form^digit. Digit 0 is skipped.</summary>
    public void Add(int digit, FormSlot form)
    {
        var greatest = _buckets.Count - 1;
        if (digit > greatest)
        {
            Multiply(_buckets[greatest], form);
            digit -= greatest;
        }
        if (digit > 0)
            Multiply(_buckets[digit], form);
        else if (digit < 0)
        {
            _inverse[0].StoreInverse(form);
            Multiply(_buckets[-digit], _inverse[0]);
        }
    }

    /// <summary>Joins up to <paramref name="buckets"/> more buckets, from the top; true when all are joined.</summary>
    public bool Join(int buckets)
    {
        for (; buckets > 0 && _next > 0; _next--, buckets--)
        {
            FormSlot run = _sums[0], total = _sums[1], bucket = _buckets[_next];
            if (!bucket.IsEmpty)
                Multiply(run, bucket);
            if (run.IsEmpty)
                continue;
            if (total.IsIdentity)
                total.Store(run);
            else
                _group.Compose(total, run);
        }
        return _next == 0;
    }

    /// <summary>The joined product.</summary>
    /// <exception cref="InvalidOperationException">Not all buckets are joined yet.</exception>
    public QuadraticForm Product()
        => _next == 0 ? _sums[1].Load() : throw new InvalidOperationException("not all buckets have been joined");

    void Multiply(FormSlot to, FormSlot form)
    {
        if (to.IsEmpty)
            to.Store(form);
        else
            _group.Compose(to, form);
    }
}
