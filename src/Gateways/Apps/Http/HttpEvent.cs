using System.Buffers;
using System.Text.Json;
using QuilActors.Gateways.Http;
using QuilActors.Gateways.Http1;
using QuilActors.Gateways.S3;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Apps;

/// <summary>Turns an HTTP request into a guest's event.</summary>
static class HttpEvent
{
    const int FirstReadBytes = 16 << 10;

    static readonly TimeSpan UploadMax = TimeSpan.FromMinutes(5);

    // Reused, because a new writer allocates several kilobytes for each request.
    [ThreadStatic]
    static ArrayBufferWriter<byte>? _scratch;

    public static bool HasBody(HttpRequest request)
        => request.ContentLength > 0 || request.Headers.TransferEncoding.Count > 0;

    /// <param name="isPublic">If false, the Authorization header is meant for the node, and is left out.</param>
    /// <exception cref="AppHttpError">The body is too large or too slow, or the budget has no room.</exception>
    public static ValueTask<GuestMessage> ReadAsync(HttpContext http, bool isPublic, BodyBudget.Lease memory)
    {
        if (http.Request.ContentLength > AppLimits.MessageBytesMax)
            throw TooLarge();
        var head = HeadOf(http, isPublic);
        return !memory.TryAdd(head.Length) ? throw AppHttpError.Busy()
            : HasBody(http.Request) ? AppendBodyAsync(http.Request, head, memory)
            : ValueTask.FromResult(new GuestMessage(head));
    }

    static byte[] HeadOf(HttpContext http, bool isPublic)
    {
        var (request, buffer) = (http.Request, _scratch ??= new());
        var scheme = request.Headers["X-Forwarded-Proto"] == "https" ? "https" : "http";
        buffer.ResetWrittenCount();
        using (var json = new Utf8JsonWriter(buffer, Answer.Compact))
        {
            json.WriteStartObject();
            json.WriteString("kind"u8, "http"u8);
            json.WriteString("method"u8, request.Method);
            json.WriteString("url"u8, $"{scheme}://{request.Headers.Host.ToString()}{S3Request.TargetOf(http)}");
            if (ClientContext.PeerOf(http).SourceIp is { } address)
                json.WriteString("clientIp"u8, address);
            WriteHeaders(json, request.Headers, isPublic);
            json.WriteEndObject();
        }
        buffer.Write("\n"u8);
        return buffer.WrittenSpan.ToArray();
    }

    static void WriteHeaders(Utf8JsonWriter json, IHeaderDictionary headers, bool isPublic)
    {
        json.WriteStartArray("headers"u8);
        var traceParent = HttpSpans.TraceParent;
        foreach (var (key, values) in headers)
        {
            var name = key.ToLowerInvariant();
            if (HeaderRules.IsHopByHop(name) || (!isPublic && name is "authorization" or "x-amz-security-token")
                || (name == "traceparent" && traceParent is not null))
                continue;
            foreach (var value in values)
                WriteHeader(json, name, name == "cookie" ? CookieRules.ForGuest(value!) : value);
        }
        if (traceParent is not null)
            WriteHeader(json, "traceparent", traceParent);
        json.WriteEndArray();
    }

    static void WriteHeader(Utf8JsonWriter json, string name, string? value)
    {
        json.WriteStartArray();
        json.WriteStringValue(name);
        json.WriteStringValue(HeaderEncoding.ToText(value));
        json.WriteEndArray();
    }

    /// <summary>The buffer grows as data arrives, so a client cannot reserve memory by declaring a length.</summary>
    static async ValueTask<GuestMessage> AppendBodyAsync(HttpRequest request, byte[] buffer, BodyBudget.Lease memory)
    {
        var (start, length) = (buffer.Length, buffer.Length);
        var end = start + (int)(request.ContentLength ?? AppLimits.MessageBytesMax + 1);
        using var limit = new CancellationTokenSource(UploadMax);
        try
        {
            for (var count = 1; count > 0 && length < end; length += count)
            {
                if (length == buffer.Length)
                {
                    var more = Math.Min(Math.Max(length, FirstReadBytes), end - length);
                    Array.Resize(ref buffer, memory.TryAdd(more) ? length + more : throw AppHttpError.Busy());
                }
                count = await request.Body.ReadAsync(buffer.AsMemory(length), limit.Token);
            }
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested)
        {
            throw new BadHttpRequestException($"the request body took over {UploadMax.TotalMinutes} minutes", 408);
        }
        return length - start > AppLimits.MessageBytesMax ? throw TooLarge() : new(buffer.AsMemory(0, length));
    }

    public static AppHttpError TooLarge(string remedy = "upload larger files through S3") => new(413, "RequestTooLarge",
        $"a request body may have at most {AppLimits.MessageBytesMax >> 20} MiB; {remedy}");
}
