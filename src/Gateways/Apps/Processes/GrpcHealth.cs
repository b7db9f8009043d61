using QuilActors.Gateways.Http1;

namespace QuilActors.Gateways.Apps;

/// <summary>A server's answer to gRPC's standard health check. One without that service answers too, with an error.
/// </summary>
/// <param name="Code">The status of the call; null if the response has none.</param>
/// <param name="IsServing">Null unless it says SERVING or NOT_SERVING.</param>
sealed record GrpcHealth(int HttpStatus, string? Code, bool? IsServing)
{
    public const string Path = "/grpc.health.v1.Health/Check";

    /// <summary>Null if the server is healthy.</summary>
    public string? Problem => Code is null ? $"{Path} returned HTTP status {HttpStatus} without a gRPC status"
        : Code != "0" ? $"{Path} returned gRPC status {(int.TryParse(Code, out var number) ? number : "?")}"
        : IsServing == true ? null : $"{Path} did not return SERVING";

    /// <summary>Asks about the whole server.</summary>
    public static async Task<GrpcHealth> CheckAsync(GrpcClient client, string host, CancellationToken cancel)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, $"http://{host}{Path}")
        {
            // An empty message, after its flag of compression and its length.
            Content = new ByteArrayContent(new byte[5]) { Headers = { ContentType = new(Grpc.ContentType) } },
        };
        request.Headers.Add("User-Agent", InstanceLink.ProbeAgent);
        using var response = await client.SendAsync(request, cancel);
        var (body, message) = (await response.Content.ReadAsStreamAsync(cancel), new byte[64]);
        var length = await body.ReadAtLeastAsync(message, message.Length, throwOnEndOfStream: false, cancel);
        var fields = Grpc.IsTrailersOnly(response) ? response.Headers : response.TrailingHeaders;
        return new((int)response.StatusCode,
            fields.NonValidated.TryGetValues(Grpc.StatusHeader, out var code) ? code.ToString() : null,
            message[..length] is [0, _, _, _, _, 8, (1 or 2) and var status, ..] ? status == 1 : null);
    }
}
