using System.Globalization;
using System.Text.Json;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>A guest's HTTP response, reduced to what the node may send to a client.</summary>
sealed class GuestResponse
{
    /// <param name="isHead">Whether the request's method was HEAD.</param>
    /// <exception cref="Refusal">The output is not a valid response.</exception>
    public GuestResponse(GuestMessage output, bool isHead)
    {
        using var document = HeaderRules.ParseHead(output);
        try
        {
            (Status, Headers) = (StatusOf(document.RootElement), HeaderRules.Read(document.RootElement));
        }
        catch (InvalidOperationException)
        {
            throw Input.Wrong("the first line", "valid Unicode");
        }
        if (Status is not (204 or 205 or 304))
        {
            var body = output.Body;
            Body = isHead ? default : body;
            ContentLength = isHead && body.IsEmpty ? DeclaredLength() : body.Length;
        }
        Headers.RemoveAll(static header => header.Name == "content-length" || ProxyHeaders.IsOfNode(header.Name));
    }

    public int Status { get; }

    /// <summary>Names are in lower case. A repeated header stays repeated.</summary>
    public List<(string Name, string Value)> Headers { get; }

    public long? ContentLength { get; }

    public ReadOnlyMemory<byte> Body { get; }

    static int StatusOf(JsonElement head)
        => head.TryGetProperty("status"u8, out var given) && given.ValueKind == JsonValueKind.Number
            && given.TryGetInt32(out var status) && status is >= 200 and <= 599
            ? status : throw Input.Wrong($"the status '{given}'", "a number from 200 to 599");

    long? DeclaredLength() => long.TryParse(Headers.Find(static header => header.Name == "content-length").Value,
        NumberStyles.None, CultureInfo.InvariantCulture, out var length) ? length : null;
}
