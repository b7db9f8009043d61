using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Chat;

/// <summary>A chat archive: the key and page numbering of a history's older messages.</summary>
/// <param name="First">Number of the first line of page 1.</param>
sealed record ChatArchive(ReadOnlyMemory<byte> Key, long First)
{
    public const int PageLines = 32;

    /// <summary>Distinguishes its pages from those of a cleared or lost history.</summary>
    public string Name => Convert.ToHexStringLower(Kdf.Mac(Key.Span, "qa/chat/shelf/v1\0"u8, 8));

    public long PageOf(long line) => (line - First) / PageLines + 1;

    public EncryptedEvent Close(IReadOnlyList<ChatLine> lines, Entropy entropy) => new(Seal.Wrap(
        Key.Span, Fields.Join(writer => Canonical.WriteList(writer, lines)),
            PlaceOf(PageOf(lines[0].Number)), entropy));

    /// <summary>Null when it is damaged.</summary>
    public IReadOnlyList<ChatLine>? Open(long page, ReadOnlySpan<byte> box)
        => Seal.Unwrap(Key.Span, box, PlaceOf(page)) is { } plain
            ? Fields.Split(plain, static (ref reader) => Canonical.ReadList<ChatLine>(ref reader, PageLines, 1))
            : null;

    static byte[] PlaceOf(long page) => Fields.Join(writer => writer.I64(page));
}

/// <summary>A conversation's messages. Only the newest are part of its state; older ones are archived in pages, so a
/// long history costs neither memory nor start-up time.</summary>
sealed class History
{
    const string ArchivePart = "shelf", LinePart = "line";

    readonly IParts _notes;
    readonly Entropy _entropy;
    readonly List<ChatLine> _recent;

    internal History(IReadOnlyDictionary<string, byte[]> parts, IParts notes, Entropy entropy)
    {
        (_notes, _entropy) = (notes, entropy);
        _recent = [.. parts.Numbered(LinePart).Select(static part => Fields.Split(part.Value, ChatLine.Read))];
        Archive = parts.TryGetValue(ArchivePart, out var shelf)
            ? Fields.Split(
                shelf, static (ref reader) => new ChatArchive(reader.Raw(Kdf.KeyBytes).ToArray(), reader.I64()))
            : NewArchive(1);
    }

    public ChatArchive Archive { get; private set; }

    public IReadOnlyList<ChatLine> Recent => _recent;

    /// <summary>The number of the newest message, even if it was cleared.</summary>
    public long Last => _recent.Count > 0 ? _recent[^1].Number : Archive.First - 1;

    /// <summary>The next page to archive; null while there are too few messages.</summary>
    public IReadOnlyList<ChatLine>? FullPage
        => _recent.Count >= 2 * ChatArchive.PageLines ? _recent[..ChatArchive.PageLines] : null;

    /// <summary>The messages up to this number have been archived.</summary>
    public void OnShelved(long last)
    {
        foreach (var line in _recent.TakeWhile(line => line.Number <= last))
            _notes.Erase(PartNames.Of(LinePart, line.Number));
        _recent.RemoveAll(line => line.Number <= last);
    }

    internal ChatLine Add(LineKind kind, Route route, Instant at, string from, string text)
    {
        var line = new ChatLine(Last + 1, kind, route, at, from, text);
        _recent.Add(line);
        _notes.Put(PartNames.Of(LinePart, line.Number), Fields.Join(line.Write));
        return line;
    }

    /// <summary>Replaces the archive's key, which makes its pages unreadable in every copy of the journal.</summary>
    internal void Clear()
    {
        Archive = NewArchive(Last + 1);
        OnShelved(Last);
    }

    ChatArchive NewArchive(long first)
    {
        var key = _entropy(Kdf.KeyBytes);
        _notes.Put(ArchivePart, [.. key, .. Fields.Join(writer => writer.I64(first))]);
        return new ChatArchive(key, first);
    }
}
