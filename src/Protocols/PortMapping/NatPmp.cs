using System.Net;
using static System.Buffers.Binary.BinaryPrimitives;

namespace QuilActors.Protocols.PortMapping;

/// <summary>The NAT Port Mapping Protocol (RFC 6886), for one TCP port.</summary>
static class NatPmp
{
    const byte Version = 0, GetAddress = 0, MapTcp = 2, Response = 0x80;

    public static byte[] AddressRequest => [Version, GetAddress];

    /// <param name="seconds">Zero removes the mapping.</param>
    public static byte[] Request(ushort port, ushort suggested, uint seconds)
    {
        byte[] bytes = [Version, MapTcp, .. new byte[10]];
        WriteUInt16BigEndian(bytes.AsSpan(4), port);
        WriteUInt16BigEndian(bytes.AsSpan(6), suggested);
        WriteUInt32BigEndian(bytes.AsSpan(8), seconds);
        return bytes;
    }

    /// <returns>A grant without a port, or a failure; null if it does not answer <see cref="AddressRequest"/>.
    /// </returns>
    public static MappingOutcome? ReadAddress(ReadOnlySpan<byte> answer) => answer switch
    {
        [Version, Response | GetAddress, 0, 0, ..] when answer.Length >= 12
            => new MappingGrant(MappingProtocol.NatPmp, new IPAddress(answer[8..12]), 0, 0),
        _ => ReadFailure(answer, GetAddress),
    };

    /// <returns>Null if it does not answer a request for this port.</returns>
    public static MappingOutcome? Read(ReadOnlySpan<byte> answer, ushort port, IPAddress outside) => answer switch
    {
        [Version, Response | MapTcp, 0, 0, ..] when answer.Length >= 16 && ReadUInt16BigEndian(answer[8..]) == port
            => new MappingGrant(MappingProtocol.NatPmp, outside, ReadUInt16BigEndian(answer[10..]),
                ReadUInt32BigEndian(answer[12..])),
        _ => ReadFailure(answer, MapTcp),
    };

    static MappingFailure? ReadFailure(ReadOnlySpan<byte> answer, byte operation)
        => answer is not [Version, var echoed, _, _, ..] || echoed != (Response | operation) ? null
            : ReadUInt16BigEndian(answer[2..]) switch
            {
                0 => null,
                1 or 5 => MappingFailure.Silent,
                3 => new(MappingFault.NoAddress),
                var result => new(result == 4 ? MappingFault.Taken : MappingFault.Refused, $"NAT-PMP error {result}"),
            };
}
