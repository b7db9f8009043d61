using System.Text.Json;
using System.Text.Json.Serialization;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Admin;

/// <summary>An invalid address, with a message that can be shown to the user.</summary>
sealed class BadAddressException(string message) : JsonException(message);

/// <summary>Reads an address with a checksum or in hex, and writes hex. It is public so that other programs can
/// generate serializers for the requests.</summary>
sealed class AddressConverter : JsonConverter<Bytes32?>
{
    public override Bytes32? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        => reader.GetString() is not { } text ? null
            : CoinAddress.TryParse(text, out var address, out var fault) ? address
            : throw new BadAddressException(fault);

    public override void Write(Utf8JsonWriter writer, Bytes32? value, JsonSerializerOptions options)
        => writer.WriteStringValue(value?.ToString());
}
