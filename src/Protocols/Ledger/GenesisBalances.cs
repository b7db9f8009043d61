using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text.Json;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Ledger;

/// <summary>What a peer had before the chain began.</summary>
/// <param name="Peer">Its id as a multihash of 34 bytes.</param>
/// <param name="Quil">Whole QUIL.</param>
sealed record GenesisBalance(ReadOnlyMemory<byte> Peer, ulong Quil)
{
    public UInt128 Units => (UInt128)Quil * Emission.UnitsPerQuil;

    /// <summary>The balance as a coin of the genesis, owned by the address of the peer's id.</summary>
    public Coin ToCoin() => Coin.Of(
        ChainHashes.Genesis.Of(Peer.Span), 0, Units, ChainHashes.Address.Of(Peer.Span), originFrame: 0);
}

/// <summary>A file of balances from before the chain, in one of the two forms that Quilibrium published:
/// <c>[{"peerId": base58, "reward": "123"}]</c> or <c>{"rewards": [{"peer_id": base64, "token_balance": 123}]}</c>.
/// </summary>
sealed class GenesisBalances
{
    /// <summary>Above any possible supply, yet small enough that a file's total cannot overflow.</summary>
    const ulong QuilMax = 1_000_000_000_000;

    const int MultihashBytes = 34;

    /// <summary>Frames that a prover with the largest reward took part in.</summary>
    const ulong SeniorityMax = 7_948_800;

    GenesisBalances(IReadOnlyList<GenesisBalance> items) => Items = items;

    /// <summary>In the order of the file, each peer once.</summary>
    public IReadOnlyList<GenesisBalance> Items { get; }

    public UInt128 Quil => Items.Aggregate(UInt128.Zero, static (sum, item) => sum + item.Quil);

    public ulong Least => Items.Min(static item => item.Quil);

    public ulong Most => Items.Max(static item => item.Quil);

    /// <summary>Sum of floor(7,948,800 / floor(largest reward / reward)).</summary>
    public UInt128 Seniority
    {
        get
        {
            var most = Most;
            return Items.Aggregate(UInt128.Zero, (sum, item) => sum + SeniorityMax / (most / item.Quil));
        }
    }

    public Bytes32 LedgerRoot => Coin.RootOf(Items.Select(static item => item.ToCoin()));

    /// <summary>Reads a whole file, or nothing.</summary>
    /// <param name="json">The text as UTF-8.</param>
    /// <param name="balances">Null when there is a fault.</param>
    /// <param name="fault">Line, field and what is wrong with it.</param>
    public static bool TryRead(
        ReadOnlySpan<byte> json, [NotNullWhen(true)] out GenesisBalances? balances,
        [NotNullWhen(false)] out string? fault)
    {
        balances = null;
        try
        {
            var items = new List<GenesisBalance>();
            var reader = new Utf8JsonReader(
                json, new JsonReaderOptions { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true });
            fault = Read(ref reader, json, items);
            while (fault is null && reader.Read())
            {
                // Read to the end, so that malformed trailing JSON throws.
            }
            fault ??= items.Count == 0 ? "the file contains no balances" : null;
            balances = fault is null ? new GenesisBalances(items) : null;
        }
        catch (JsonException e)
        {
            fault = string.Create(CultureInfo.InvariantCulture, $"line {e.LineNumber + 1}: not valid JSON");
        }
        return fault is null;
    }

    static string? Read(ref Utf8JsonReader reader, ReadOnlySpan<byte> json, List<GenesisBalance> items)
    {
        while (reader.Read() && reader.TokenType != JsonTokenType.StartArray)
        {
            // The older form has its list in an object.
        }
        var peers = new HashSet<string>();
        while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
        {
            var line = LineOf(json, reader.TokenStartIndex);
            if (reader.TokenType != JsonTokenType.StartObject)
                return $"line {line}: a balance must be an object with a peer and an amount";
            if (ReadOne(ref reader, out var balance) is { } fault)
                return $"line {line}: {fault}";
            if (!peers.Add(Convert.ToHexString(balance!.Peer.Span)))
                return $"line {line}: this peer already has a balance";
            items.Add(balance);
        }
        return null;
    }

    static string? ReadOne(ref Utf8JsonReader reader, out GenesisBalance? balance)
    {
        balance = null;
        byte[]? peer = null;
        ulong quil = 0;
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            var field = reader.GetString()!;
            reader.Read();
            switch (field)
            {
                case "peerId" or "peer_id":
                    peer = PeerOf(reader, isBase58: field == "peerId");
                    if (peer is null)
                        return $"{field} is not a valid peer id";
                    break;
                case "reward" or "token_balance":
                    quil = QuilOf(reader);
                    if (quil == 0)
                        return $"{field} must be a whole number of QUIL from 1 to {QuilMax}";
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }
        if (peer is null || quil == 0)
            return peer is null ? "the peer is missing (peerId or peer_id)" : "the amount is missing (reward)";
        balance = new GenesisBalance(peer, quil);
        return null;
    }

    static byte[]? PeerOf(in Utf8JsonReader reader, bool isBase58)
    {
        if (reader.TokenType != JsonTokenType.String)
            return null;
        byte[]? peer;
        if (isBase58) _ = Base58.TryDecode(reader.GetString(), out peer);
        else _ = reader.TryGetBytesFromBase64(out peer);
        // SHA-256 (0x12) of 32 bytes (0x20).
        return peer is [0x12, 0x20, ..] && peer.Length == MultihashBytes ? peer : null;
    }

    static ulong QuilOf(in Utf8JsonReader reader)
    {
        ulong quil = 0;
        _ = reader.TokenType switch
        {
            JsonTokenType.String => ulong.TryParse(
                reader.GetString()!.Trim(), NumberStyles.None, CultureInfo.InvariantCulture, out quil),
            JsonTokenType.Number => reader.TryGetUInt64(out quil),
            _ => false,
        };
        return quil <= QuilMax ? quil : 0;
    }

    static int LineOf(ReadOnlySpan<byte> json, long at) => json[..(int)at].Count((byte)'\n') + 1;
}
