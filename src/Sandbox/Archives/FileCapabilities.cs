using System.Buffers.Binary;
using System.Globalization;

namespace QuilActors.Sandbox;

/// <summary>What <c>setcap</c> has given a program of an image.</summary>
/// <param name="Permitted">A bit for each capability, as the kernel numbers them.</param>
sealed record FileCapabilities(uint Permitted, bool IsEffective)
{
    public const string Name = "security.capability";

    /// <summary>CHOWN, DAC_OVERRIDE, FOWNER, FSETID, KILL, SETGID, SETUID, SETPCAP and SYS_CHROOT. No other helps a
    /// program in a container, and the kernel does not start one that asks for more than its container has.</summary>
    const uint Kept = 0x4_01FB;

    /// <param name="value">A <c>struct vfs_cap_data</c> of any revision.</param>
    public static FileCapabilities? FromAttribute(ReadOnlySpan<byte> value)
        => value.Length < 12 ? null : Of(BinaryPrimitives.ReadUInt32LittleEndian(value[4..]), (value[0] & 1) == 1);

    public static FileCapabilities? FromText(string? text) => text?.Split(':') is ["cap", var bits, var sets]
        && uint.TryParse(bits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var permitted)
            ? Of(permitted, sets == "ep") : null;

    /// <summary>A stored format: it takes the place of the group's name in an image's archives. System.Formats.Tar
    /// can neither read a binary attribute nor write a pax header reproducibly.</summary>
    public string ToText() => $"cap:{Permitted:x}:{(IsEffective ? "ep" : "p")}";

    /// <summary>Revision 3, which counts only in the user namespaces that have this root.</summary>
    public byte[] ToAttribute(int root)
    {
        var value = new byte[24];
        BinaryPrimitives.WriteInt32LittleEndian(value, IsEffective ? 0x300_0001 : 0x300_0000);
        BinaryPrimitives.WriteUInt32LittleEndian(value.AsSpan(4), Permitted);
        BinaryPrimitives.WriteInt32LittleEndian(value.AsSpan(20), root);
        return value;
    }

    static FileCapabilities? Of(uint bits, bool isEffective)
        => (bits & Kept) == 0 ? null : new(bits & Kept, isEffective);
}
