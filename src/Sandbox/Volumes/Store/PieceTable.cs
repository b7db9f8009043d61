namespace QuilActors.Sandbox.Volumes;

/// <summary>The pieces of a store, and the moves of their content to and from the disk. Not thread-safe.</summary>
sealed class PieceTable(IVolumeContent content)
{
    readonly Dictionary<string, PieceObject> _objects = [];
    Piece? _buffered;
    long _uses;

    /// <summary>Reads an object, or throws <see cref="UnreadablePieceException"/>.</summary>
    public Func<string, ObjectWrites> Fetch { get; set; }
        = static key => throw new UnreadablePieceException(key, isDamage: false);

    /// <summary>Whether a piece should go to the disk when its object has been fetched.</summary>
    public Func<Piece, bool> ShouldCache { get; set; } = static _ => false;

    /// <summary>Looks elsewhere for a piece whose object is damaged, and reads it into a buffer.</summary>
    public Func<Piece, byte[], bool> TrySalvage { get; set; } = static (_, _) => false;

    /// <summary>The node's time at its last request, in seconds since 1970.</summary>
    public long Now { get; set; }

    /// <summary>Those that have pieces.</summary>
    public IReadOnlyDictionary<string, PieceObject> Objects => _objects;

    public long Count { get; private set; }

    public long PresentBlocks { get; private set; }

    public long AbsentBlocks { get; private set; }

    /// <inheritdoc cref="PieceUsage.Damaged"/>
    public int Damaged { get; private set; }

    byte[] Buffer => field ??= new byte[Piece.BytesMax];

    /// <summary>The first piece that ends after an offset.</summary>
    public static Piece? Next(Inode inode, long offset) => inode.Pieces?.ElementAtOrDefault(IndexOf(inode, offset));

    public static Piece[] Overlapping(Inode inode, long from, long to)
    {
        if (inode.Pieces is not { } pieces || from >= to)
            return [];
        var first = IndexOf(inode, from);
        var end = first;
        while (end < pieces.Count && pieces[end].From < to)
            end++;
        return end == first ? [] : [.. pieces[first..end]];
    }

    public static Piece[] Absent(Inode inode, long from, long to)
        => inode.AbsentBlocks == 0 ? [] : Array.FindAll(Overlapping(inode, from, to), static one => !one.IsPresent);

    /// <summary>The absent pieces of which a part remains if this range is cleared.</summary>
    public static Piece[] AbsentAtEdges(Inode inode, long from, long to)
        => Array.FindAll(Absent(inode, from, to), one => one.From < from || one.To > to);

    /// <summary>The instance that a new piece must name.</summary>
    public PieceObject Intern(PieceObject source) => _objects.GetValueOrDefault(source.Key, source);

    public void Add(Piece piece)
    {
        if (Next(piece.Inode, piece.From)?.From < piece.To)
            throw RecordReader.Malformed();
        (piece.Inode.Pieces ??= new(1)).Insert(IndexOf(piece.Inode, piece.From), piece);
        if (_objects.TryAdd(piece.Source.Key, piece.Source))
            piece.Source.Used = ++_uses;
        piece.Source.Pieces.Add(piece);
        Tally(piece, 1);
    }

    /// <summary>A present piece becomes dirty. For an absent one, the caller corrects the file's sum.</summary>
    public void Remove(Piece piece)
    {
        piece.Inode.Pieces!.RemoveAt(IndexOf(piece.Inode, piece.From));
        piece.Source.Pieces.Remove(piece);
        if (piece.Source.Pieces.Count == 0)
            _objects.Remove(piece.Source.Key);
        Tally(piece, -1);
    }

    /// <summary>An absent piece stays unless <paramref name="withAbsent"/> is set and the range covers it.</summary>
    public void Remove(Inode inode, long from, long to, bool withAbsent = true)
    {
        var pieces = Overlapping(inode, from, to);
        for (var index = pieces.Length - 1; index >= 0; index--)
        {
            if (pieces[index].IsPresent || (withAbsent && pieces[index].From >= from && pieces[index].To <= to))
                Remove(pieces[index]);
        }
    }

    public void NoteUse(Inode inode, long offset) => Next(inode, offset)?.Source.Used = ++_uses;

    public void NoteDamage(PieceObject source)
    {
        Damaged += source.IsLost ? 0 : 1;
        source.IsLost = true;
    }

    /// <summary>The verified content from its object, which is valid until the next call.</summary>
    public ReadOnlySpan<byte> Load(Piece piece)
    {
        if (_buffered == piece)
            return Buffer.AsSpan(0, piece.Length);
        try
        {
            var writes = Fetch(piece.Source.Key);
            piece.Source.Used = ++_uses;
            foreach (var other in ShouldCache(piece) ? piece.Source.Pieces : [])
            {
                if (!other.IsPresent && ShouldCache(other) && TryBuffer(other, writes))
                    Fill(other, Buffer);
            }
            if (!TryBuffer(piece, writes))
                throw new UnreadablePieceException(piece.Source.Key, isDamage: true);
            piece.Source.VerifiedAt = Now;
        }
        catch (UnreadablePieceException unreadable) when (unreadable.IsDamage)
        {
            NoteDamage(piece.Source);
            if ((_buffered = TrySalvage(piece, Buffer) ? piece : null) is null)
                throw;
        }
        return Buffer.AsSpan(0, piece.Length);
    }

    public void MakePresent(Piece[] pieces)
    {
        foreach (var piece in pieces)
        {
            if (!piece.IsPresent)
                Fill(piece, Load(piece));
        }
    }

    /// <param name="blocks">They begin with its verified content.</param>
    public void Fill(Piece piece, ReadOnlySpan<byte> blocks)
    {
        if (piece.IsPresent)
            return;
        content.BeforeCacheChange();
        if (piece.Inode.LocalBlocks == 0)
            content.Create(piece.Inode.Id);
        foreach (var (start, end) in BlockEditor.DataRuns(blocks[..piece.Length]))
            content.Write(piece.Inode.Id, piece.From + start, blocks[start..end]);
        SetPresent(piece, true);
    }

    /// <summary>Its object must have been verified.</summary>
    public void Evict(Piece piece)
    {
        content.BeforeCacheChange();
        SetPresent(piece, false);
        if (piece.Inode.LocalBlocks == 0)
            content.Delete(piece.Inode.Id);
        else
            content.PunchHole(piece.Inode.Id, piece.From, piece.Length);
    }

    /// <summary>It leaves the disk alone.</summary>
    public void SetPresent(Piece piece, bool isPresent)
    {
        Tally(piece, -1);
        piece.IsPresent = isPresent;
        Tally(piece, 1);
    }

    static int IndexOf(Inode inode, long offset)
    {
        var (low, high) = (0, inode.Pieces!.Count);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = inode.Pieces[middle].To <= offset ? (middle + 1, high) : (low, middle);
        }
        return low;
    }

    bool TryBuffer(Piece piece, ObjectWrites writes)
    {
        if (_buffered != piece)
            _buffered = writes.TryRead(piece, Buffer.AsSpan(0, piece.Length)) ? piece : null;
        return _buffered == piece;
    }

    void Tally(Piece piece, int sign)
    {
        var absent = piece.IsPresent ? 0 : sign * piece.Sum.Blocks;
        Count += sign;
        PresentBlocks += (sign * piece.Sum.Blocks) - absent;
        AbsentBlocks += absent;
        piece.Inode.AbsentBlocks += absent;
    }
}
