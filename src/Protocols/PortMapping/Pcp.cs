using System.Net;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;
using static System.Buffers.Binary.BinaryPrimitives;

namespace QuilActors.Protocols.PortMapping;

/// <summary>The MAP operation of the Port Control Protocol (RFC 6887), for one TCP port.</summary>
static class Pcp
{
    /// <summary>NAT-PMP uses the same port.</summary>
    public const int ServerPort = 5351;

    const byte Version = 2, Map = 1, Response = 0x80, Tcp = 6;
    const int Bytes = 60, LifetimeAt = 4, ClientAt = 8, NonceAt = 24, NonceBytes = 12, ProtocolAt = 36,
        InsidePortAt = 40, OutsidePortAt = 42, OutsideAt = 44;

    static readonly TaggedHash NonceTag = new("qa/pcp/nonce");

    /// <summary>A router lets only the same nonce change a mapping, so it must survive a restart.</summary>
    public static Bytes32 NonceOf(ReadOnlySpan<byte> seed) => NonceTag.Of(seed);

    /// <param name="seconds">Zero removes the mapping.</param>
    public static byte[] Request(IPAddress local, Bytes32 nonce, ushort port, ushort suggested, uint seconds)
    {
        var bytes = new byte[Bytes];
        (bytes[0], bytes[1], bytes[ProtocolAt]) = (Version, Map, Tcp);
        WriteUInt32BigEndian(bytes.AsSpan(LifetimeAt), seconds);
        local.MapToIPv6().GetAddressBytes().CopyTo(bytes, ClientAt);
        nonce.ToArray().AsSpan(0, NonceBytes).CopyTo(bytes.AsSpan(NonceAt));
        WriteUInt16BigEndian(bytes.AsSpan(InsidePortAt), port);
        WriteUInt16BigEndian(bytes.AsSpan(OutsidePortAt), suggested);
        IPAddress.Any.MapToIPv6().GetAddressBytes().CopyTo(bytes, OutsideAt);
        return bytes;
    }

    /// <returns>Null if it does not answer this request. The outside address of a grant is not checked.</returns>
    public static MappingOutcome? Read(ReadOnlySpan<byte> request, ReadOnlySpan<byte> answer)
    {
        // The server supports only NAT-PMP, or a draft of PCP.
        if (answer is [< Version, _, _, 1, ..])
            return MappingFailure.Silent;
        if (answer is not [Version, Response | Map, _, var result, ..] || answer.Length < Bytes
            || !answer[NonceAt..(ProtocolAt + 1)].SequenceEqual(request[NonceAt..(ProtocolAt + 1)])
            || !answer[InsidePortAt..OutsidePortAt].SequenceEqual(request[InsidePortAt..OutsidePortAt]))
            return null;
        return result switch
        {
            0 => new MappingGrant(MappingProtocol.Pcp, IpReach.Plain(new IPAddress(answer[OutsideAt..Bytes])),
                ReadUInt16BigEndian(answer[OutsidePortAt..]), ReadUInt32BigEndian(answer[LifetimeAt..])),
            7 => new MappingFailure(MappingFault.NoAddress),
            _ => new MappingFailure(
                result is 8 or 10 or 11 ? MappingFault.Taken : MappingFault.Refused, $"PCP error {result}"),
        };
    }
}
