using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.Http;

/// <summary>Reads the declared body and parameters of an admin request.</summary>
static class AdminRequest
{
    /// <summary>Deserializes the body; null if it is not valid JSON of the declared type.</summary>
    /// <exception cref="AdminException">It is larger than the route allows.</exception>
    /// <param name="chain">If set, a body with an address of another chain is refused.</param>
    public static Task<T?> ReadAsync<T, TResponse>(
        this AdminRoute<T, TResponse> route, HttpContext http, ChainId? chain = null)
        where T : class
    {
        var bytesMax = (int)Math.Min(route.RequestBytesMax, http.Request.ContentLength ?? long.MaxValue);
        return ReadJsonAsync(
            http.Request.Body, route.Request, bytesMax, http.RequestAborted, AuditedRequest.Of(http), chain);
    }

    /// <inheritdoc cref="ReadAsync"/>
    public static async Task<T?> ReadJsonAsync<T>(
        Stream json, JsonTypeInfo<T> type, int bytesMax, CancellationToken cancel, AuditedRequest? audit = null,
        ChainId? chain = null)
        where T : class
    {
        var body = new byte[bytesMax + 1];
        var length = await json.ReadAtLeastAsync(body, body.Length, throwOnEndOfStream: false, cancel);
        if (length > bytesMax)
            throw AdminException.BadRequest($"the body has more than {bytesMax} bytes");
        audit?.Input = body.AsMemory(0, length);
        try
        {
            if (chain is { } own)
                RequireChain(body.AsSpan(0, length), own);
            return JsonSerializer.Deserialize(body.AsSpan(0, length), type);
        }
        catch (BadAddressException bad)
        {
            throw AdminException.BadRequest(bad.Message);
        }
        // The second is thrown for text that is not valid Unicode.
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    public static string PathValue(this HttpContext http, RouteParameter parameter)
        => $"{http.Request.RouteValues[parameter.Name]}";

    /// <summary>Null if the parameter is absent.</summary>
    public static string? Query(this HttpContext http, RouteParameter parameter) => http.Request.Query[parameter.Name];

    public static string[] Repeated(this HttpContext http, RouteParameter parameter)
        => [.. http.Request.Query[parameter.Name].OfType<string>()];

    /// <summary>Empty if the parameter is absent.</summary>
    public static string Text(this HttpContext http, RouteParameter parameter) => http.Query(parameter) ?? "";

    /// <summary>Null if the parameter is absent or empty.</summary>
    public static string? OptionalText(this HttpContext http, RouteParameter parameter)
        => http.Query(parameter) is { Length: > 0 } text ? text : null;

    /// <exception cref="AdminException">It is absent or empty.</exception>
    public static string RequiredText(this HttpContext http, RouteParameter parameter)
        => http.OptionalText(parameter) ?? throw Missing(parameter);

    public static bool Flag(this HttpContext http, FlagParameter parameter)
        => bool.TryParse(http.Query(parameter), out var isOn) && isOn;

    /// <exception cref="AdminException">It is out of range, or is absent and has no default.</exception>
    public static long Number(this HttpContext http, NumberParameter parameter)
        => http.OptionalNumber(parameter) ?? parameter.Default ?? throw Missing(parameter);

    /// <exception cref="AdminException">It is out of range.</exception>
    public static long? OptionalNumber(this HttpContext http, NumberParameter parameter)
    {
        if (http.OptionalText(parameter) is not { } text)
            return null;
        return long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var value)
            && value >= parameter.Min && value <= parameter.Max
            ? value
            : throw AdminException.BadRequest($"{parameter.Name} must be {parameter.Min} to {parameter.Max}");
    }

    /// <exception cref="AdminException">It is not a timestamp.</exception>
    public static Instant? OptionalTime(this HttpContext http, RouteParameter parameter)
        => http.OptionalText(parameter) is not { } text ? null
            : DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
                ? new Instant(time.UtcTicks)
                : throw AdminException.BadRequest($"{parameter.Name} must be a time like 2026-03-01T12:00:00Z");

    /// <summary>Null if the parameter is absent or empty.</summary>
    /// <exception cref="AdminException">It is not an address of this chain.</exception>
    public static Bytes32? Address(this HttpContext http, RouteParameter parameter, ChainId chain)
        => http.OptionalText(parameter) is not { } text ? null
            : CoinAddress.TryParse(text, chain, out var address, out var fault) ? address
            : throw AdminException.BadRequest(fault);

    /// <summary>The requests' records keep only the 32 bytes of an address, so its chain is checked in the text.
    /// </summary>
    static void RequireChain(ReadOnlySpan<byte> json, ChainId chain)
    {
        for (var reader = new Utf8JsonReader(json); reader.Read();)
        {
            if (reader.TokenType == JsonTokenType.String
                && CoinAddress.ChainFault(reader.GetString()!, chain) is { } why)
                throw AdminException.BadRequest(why);
        }
    }

    static AdminException Missing(RouteParameter parameter)
        => AdminException.BadRequest($"the query parameter '{parameter.Name}' is required");
}
