using Microsoft.Win32.SafeHandles;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Storage.Databases;

/// <summary>Writes restored pages to an empty file, which it closes. It does not sync the file.</summary>
sealed class PageWriter(SafeFileHandle file) : IPageWriter
{
    readonly byte[] _pages = GC.AllocateUninitializedArray<byte>(DatabaseLimits.ChunkBytes);

    public PageHashes Hashes { get; } = new();

    public DatabaseImage Image => Hashes.Image;

    public Task WriteAsync(DatabaseImage image, ReadOnlyMemory<byte> chunk) => Task.Run(async () =>
    {
        Resize(image);
        if (chunk.IsEmpty)
            return;
        var (numbers, size) = (PageChunk.Decode(chunk.Span, image, _pages), image.PageSize);
        var writing = Task.Run(() => Write(numbers, size));
        for (var index = 0; index < numbers.Length; index++)
            Hashes.Update(numbers[index], _pages.AsSpan(index * size, size));
        await writing;
    });

    public void Dispose() => file.Dispose();

    void Resize(DatabaseImage image)
    {
        if ((image.PageSize, image.PageCount) == (Image.PageSize, Image.PageCount))
            return;
        if (image.PageSize != Image.PageSize && Image.PageCount > 0)
            RandomAccess.SetLength(file, 0);
        RandomAccess.SetLength(file, image.Bytes);
        Hashes.Resize(image.PageSize, image.PageCount);
    }

    /// <summary>Makes one system call for each run of consecutive pages.</summary>
    void Write(int[] numbers, int size)
    {
        for (int start = 0, end = 1; end <= numbers.Length; end++)
        {
            if (end < numbers.Length && numbers[end] == numbers[end - 1] + 1)
                continue;
            RandomAccess.Write(file, _pages.AsSpan(start * size, (end - start) * size), (numbers[start] - 1L) * size);
            start = end;
        }
    }
}
