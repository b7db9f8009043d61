using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Joining;

/// <summary>A new server presents its token. Its key is that of the connection.</summary>
/// <param name="IsClaim">False only asks whether the token is valid, and for the time.</param>
/// <param name="Addresses">Where the server will listen, for those that join after it.</param>
sealed record JoinRequest(byte[] Token, bool IsClaim, IReadOnlyList<Multiaddr> Addresses) : ICanonical<JoinRequest>
{
    public const string ProtocolId = "/quilactors/join/1";
    public const int BytesMax = 2 * JoinToken.BytesMax, ResponseBytesMax = 1 << 20;

    /// <summary>The response is a refusal, or the JSON of a <see cref="JoinGrant"/>.</summary>
    public static byte[] EncodeResponse(Answer answer) => Fields.Join(answer.Write);

    public static Answer? DecodeResponse(ReadOnlyMemory<byte> bytes)
    {
        var reader = new CanonicalReader(bytes.Span);
        var answer = Answer.Read(ref reader);
        return reader.Complete ? answer : null;
    }

    public void Write(CanonicalWriter writer)
    {
        writer.Bytes(Token);
        writer.Flag(IsClaim);
        AddressList.Write(writer, Addresses);
    }

    public static JoinRequest Read(ref CanonicalReader reader)
        => new(reader.Bytes(JoinToken.BytesMax).ToArray(), reader.Flag(), AddressList.Read(ref reader));
}

/// <summary>What a member gives to a new server. Without a claim, it has only the time and the genesis.</summary>
/// <param name="Now">The agreed time, in milliseconds since 1970.</param>
/// <param name="Servers">Including the new one.</param>
/// <param name="Files">The settings and secrets that all servers share.</param>
sealed record JoinGrant(long Now, IReadOnlyList<ServerRow> Servers, byte[] Files)
{
    /// <summary>The genesis file, for which the server checks its machine; null in the answer to a claim.</summary>
    public string? Genesis { get; init; }

    /// <summary>It is newer than whatever the server's own journal says.</summary>
    public MemberDirectory DirectoryOf(Bytes32 filter) => new(filter, ulong.MaxValue, IsMarketOpen: false,
        [.. Servers.Select(static one => new DirectoryEntry(one.PublicKey(), IsActive: true, one.Addresses))]);
}

/// <summary>The addresses of one server.</summary>
static class AddressList
{
    const int CountMax = 4;

    /// <summary>Those that reach farthest. Loopback counts only if there is nothing else.</summary>
    public static Multiaddr[] Best(IEnumerable<Multiaddr> addresses)
    {
        var isLoopback = addresses.Distinct().ToLookup(static one => one.IsLoopback);
        return [.. isLoopback[!isLoopback.Contains(false)].OrderByDescending(static one => one.Reach)
            .ThenBy(static one => one.Kind).Take(CountMax)];
    }

    public static void Write(CanonicalWriter writer, IReadOnlyList<Multiaddr> addresses)
    {
        writer.Count(addresses.Count);
        foreach (var address in addresses)
            writer.Bytes(address.Encode());
    }

    public static Multiaddr[] Read(ref CanonicalReader reader) => reader.List(CountMax, sizeof(uint), static (ref r) =>
    {
        if (!Multiaddr.TryDecode(r.Bytes(Multiaddr.BytesMax), out var address))
            r.Fail();
        return address!;
    });
}
