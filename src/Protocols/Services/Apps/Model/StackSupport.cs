namespace QuilActors.Protocols.Services.Apps;

/// <summary>Whether a member can run apps that keep folders.</summary>
/// <param name="HasVolumes">It runs process apps, and can mount their volumes.</param>
/// <param name="HasServices">It has the subordinate ids and the networks of stacks.</param>
sealed record StackSupport(bool HasVolumes, bool HasServices)
{
    /// <returns>Null if it is malformed.</returns>
    public static StackSupport? Decode(ReadOnlySpan<byte> bytes)
        => bytes is [var flags] ? new((flags & 1) != 0, (flags & 2) != 0) : null;

    public byte[] Encode() => [(byte)((HasVolumes ? 1 : 0) | (HasServices ? 2 : 0))];

    /// <param name="process">One with volumes.</param>
    public bool Suits(AppProcess process) => HasVolumes && (HasServices || process.Stack is null);
}
