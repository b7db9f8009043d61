using QuilActors.Crypto.ClassGroup;

namespace QuilActors.Protocols.Vdf;

/// <summary>The intermediate forms at the start of each block of a run, with export to and import from checkpoints. If
/// they need more than <paramref name="bytesMax"/> bytes, only unsaved ones stay in memory.</summary>
sealed class StrideForms(VdfProfile profile, Discriminant discriminant, uint difficulty, int width, long bytesMax)
{
    /// <summary>Where exported and imported checkpoints end, after 0.</summary>
    readonly List<int> _cuts = [0];

    int _stored;

    public FormTable Table { get; } = new(discriminant, (int)((difficulty + width - 1) / width));

    /// <summary>The first block whose form is in memory.</summary>
    public int First { get; private set; }

    /// <summary>Blocks below were exported or imported.</summary>
    public int Exported => _cuts[^1];

    /// <summary>Frees the saved forms below a block. A checkpoint that extends beyond it keeps its forms, since it may
    /// be exported again.</summary>
    public void ReleaseBelow(int block)
    {
        if (Table.Bytes <= bytesMax)
            return;
        First = Math.Max(First, _cuts.FindLast(cut => cut <= block));
        Table.ReleaseBelow(First);
    }

    /// <summary>The form with which block <paramref name="block"/> begins.</summary>
    public void Store(int block, FormSlot form)
    {
        Table[block].Store(form);
        _stored = Math.Max(_stored, block + 1);
    }

    /// <summary>Rolls back to this block, invalidating the checkpoints that extend beyond it.</summary>
    public void ReturnTo(int block)
    {
        _stored = Math.Min(_stored, block);
        _cuts.RemoveAll(cut => cut > block);
        First = Math.Min(First, Exported);
    }

    /// <summary>What was stored since the last call, up to a number of forms; null if there is nothing or if the last
    /// form is damaged.</summary>
    public ProverCheckpoint? Export(int formsMax)
    {
        var from = Exported;
        var to = Math.Min(_stored - 1, from + formsMax);
        if (to <= from || !Table[to].IsOnDiscriminant())
            return null;
        var strides = new byte[(to - from) * profile.FormBytes];
        for (var block = from; block < to; block++)
            Encode(Table[block], strides.AsSpan((block - from) * profile.FormBytes, profile.FormBytes));
        var form = new byte[profile.FormBytes];
        Encode(Table[to], form);
        var checkpoint = new ProverCheckpoint((uint)to * (uint)width, from, to, form, strides);
        _cuts.Add(to);
        return checkpoint;
    }

    /// <summary>Whether a checkpoint follows the ones imported so far and has the right sizes.</summary>
    public bool Fits(ProverCheckpoint checkpoint)
        => checkpoint.BlockFrom == Exported && checkpoint.BlockTo > checkpoint.BlockFrom
            && checkpoint.BlockTo < Table.Count && checkpoint.Position == (uint)checkpoint.BlockTo * (uint)width
            && checkpoint.Form.Length == profile.FormBytes
            && checkpoint.Strides.Length
                == (long)(checkpoint.BlockTo - checkpoint.BlockFrom) * profile.FormBytes;

    /// <summary>Imports one block's form from a checkpoint that fits. Its end block is the checkpoint's current
    /// form.</summary>
    /// <returns>False if the bytes are not a reduced form of the discriminant.</returns>
    public bool TryImport(ProverCheckpoint checkpoint, int block)
    {
        var bytes = block == checkpoint.BlockTo
            ? checkpoint.Form.Span
            : checkpoint.Strides.Span.Slice((block - checkpoint.BlockFrom) * profile.FormBytes, profile.FormBytes);
        if (QuadraticForm.TryDecode(bytes, discriminant, out var form) != FormReject.None)
            return false;
        Table[block].Store(form);
        if (block != checkpoint.BlockTo)
            return true;
        _stored = block + 1;
        _cuts.Add(block);
        return true;
    }

    static void Encode(FormSlot slot, Span<byte> to) => slot.Load().Encode(to);
}
