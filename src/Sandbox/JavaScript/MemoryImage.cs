namespace QuilActors.Sandbox;

/// <summary>The memory of QuickJS after an app's top-level code has run.</summary>
/// <param name="Start">The address of <paramref name="Bytes"/>. Below it is the stack, unused between calls.</param>
sealed record MemoryImage(int Start, byte[] Bytes, int[] SideModuleAddresses, PreludeHandles Prelude)
{
    const int PageBytes = 4_096;

    public int End => Start + Bytes.Length;

    /// <summary>Writes only the pages that differ, so that the others need no physical memory.</summary>
    public void Restore(QuickJs js)
    {
        var memory = js.Memory.GetSpan(Start, Bytes.Length);
        for (var offset = 0; offset < Bytes.Length; offset += PageBytes)
        {
            var page = Bytes.AsSpan(offset, PageBytes);
            if (!memory[offset..].StartsWith(page))
                page.CopyTo(memory[offset..]);
        }
    }
}
