using System.Runtime.InteropServices;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>An immutable array in a page file, or in memory if it cannot be written. Any thread may read it.</summary>
readonly struct StoredArray<T> where T : unmanaged
{
    readonly object _content;

    public StoredArray(IPageFile? file, ReadOnlySpan<T> items)
    {
        Length = items.Length;
        _content = !items.IsEmpty && file?.TryWrite(MemoryMarshal.AsBytes(items)) is { } handle
            ? new Written(file, handle)
            : items.ToArray();
    }

    public int Length { get; }

    public bool IsInFile => _content is Written;

    /// <summary>The caller must not change the result.</summary>
    public T[] Read() => _content is Written written ? written.Read(Length) : (T[])_content;

    // Readers may keep an array indefinitely, so only the garbage collector knows when its space is free.
    sealed class Written(IPageFile file, int handle)
    {
        ~Written() => file.Free(handle);

        public T[] Read(int length)
        {
            var items = GC.AllocateUninitializedArray<T>(length);
            file.Read(handle, MemoryMarshal.AsBytes(items.AsSpan()));
            GC.KeepAlive(this);
            return items;
        }
    }
}
