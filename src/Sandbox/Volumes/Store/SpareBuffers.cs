using System.Runtime.CompilerServices;

namespace QuilActors.Sandbox.Volumes;

/// <summary>Holds the large buffers that their owners reuse, so that a helper can release them after a burst. Any call
/// may return a new one, so an owner keeps its own reference for as long as it needs the content.</summary>
static class SpareBuffers
{
    /// <summary>A removed entry would keep its value alive for further collections, hence the boxes.</summary>
    static readonly ConditionalWeakTable<object, StrongBox<object?>> Boxes = [];

    /// <param name="owner">It has one buffer, always of the same type.</param>
    public static T Of<T>(object owner) where T : class, new() => (T)(BoxOf(owner).Value ??= new T());

    public static byte[] ChunkOf(object owner) => (byte[])(BoxOf(owner).Value ??= NewChunk());

    /// <summary>Its pages take memory only once they are written.</summary>
    public static byte[] NewChunk() => GC.AllocateUninitializedArray<byte>(RecordChunk.BytesMax);

    /// <summary>Any thread may call this at any time.</summary>
    public static void ReleaseAll()
    {
        foreach (var (_, box) in Boxes)
            box.Value = null;
    }

    static StrongBox<object?> BoxOf(object owner) => Boxes.GetValue(owner, static _ => new());
}
