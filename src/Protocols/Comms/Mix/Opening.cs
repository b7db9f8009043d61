namespace QuilActors.Protocols.Comms.Mix;

/// <summary>Robust reconstruction of many shared values. Once degree + 1 + t shares are consistent, the honest ones
/// among them determine the values. No others are awaited, and any share that differs, then or later, is a
/// lie.</summary>
/// <param name="fingerprint">Known to this node alone.</param>
sealed class Opening(int mixers, int values, int degree, int liarsMax, Fingerprint fingerprint)
{
    readonly ReadOnlyMemory<byte>[] _shares = new ReadOnlyMemory<byte>[mixers];
    readonly ulong[] _prints = new ulong[mixers];
    readonly bool[] _heard = new bool[mixers];
    readonly List<int> _unjudged = [];
    readonly Queue<int> _liars = [];
    int[]? _basis;

    /// <summary>Whether the shares received are inconsistent.</summary>
    public bool IsInconsistent => !Shamir.Fit([.. _unjudged], _prints, degree);

    public bool Has(int place) => _heard[place];

    public void Add(int place, ReadOnlyMemory<byte> shares)
    {
        _heard[place] = true;
        if (!F61.AreElements(shares.Span, values))
        {
            _liars.Enqueue(place);
            return;
        }
        _prints[place] = fingerprint.Of(F61.Elements(shares.Span));
        _unjudged.Add(place);
        if (_basis is null)
            _shares[place] = shares;
        else
            Judge(_basis);
    }

    /// <summary>Returns the values once; null while too few shares are consistent.</summary>
    public ulong[]? TryOpen()
    {
        if (Fitting([.. _unjudged], 0, liarsMax) is not { } fitting)
            return null;
        _basis = fitting[..(degree + 1)];
        Judge(_basis);
        return Join(_basis);
    }

    /// <summary>Reconstructs from too few shares to be sure of detecting a wrong one.</summary>
    public ulong[]? TryOpenUnchecked()
        => _unjudged.Count > degree && !IsInconsistent ? Join([.. _unjudged.Take(degree + 1)]) : null;

    public bool TryTakeLiar(out int place) => _liars.TryDequeue(out place);

    int[]? Fitting(int[] places, int from, int dropsMax)
    {
        if (places.Length <= degree + liarsMax)
            return null;
        if (Shamir.Fit(places, _prints, degree))
            return places;
        for (var drop = from; drop < places.Length && dropsMax > 0; drop++)
        {
            if (Fitting([.. places[..drop], .. places[(drop + 1)..]], drop, dropsMax - 1) is { } fitting)
                return fitting;
        }
        return null;
    }

    void Judge(int[] basis)
    {
        foreach (var place in _unjudged.Except(basis).Where(one => Shamir.At(basis, _prints, one) != _prints[one]))
            _liars.Enqueue(place);
        _unjudged.Clear();
    }

    ulong[] Join(int[] basis)
    {
        var opened = new ulong[values];
        foreach (var (place, weight) in basis.Zip(Shamir.Weights(basis, Shamir.Secret)))
            F61.AddTo(opened, F61.Elements(_shares[place].Span), weight);
        Array.Clear(_shares);
        return opened;
    }
}
