using System.Diagnostics.Metrics;
using System.Globalization;
using System.Net;
using QuilActors.Actors.Ports;
using QuilActors.Actors.Spaces;
using QuilActors.Gateways.Files;
using QuilActors.Gateways.Http;
using QuilActors.Gateways.Metrics;
using QuilActors.Gateways.S3;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Files.Spaces;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Spaces;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.Spaces;

/// <summary>Why a presigned URL does not allow a PUT of an object; null if it does.</summary>
delegate Task<string?> GrantCheck(HttpContext http, string url, string bucket, string key);

/// <summary>The HTTP interface of private spaces, as in docs/reference/spaces.md. Its URLs are capabilities, so it
/// writes no audit record, access log or span.</summary>
/// <param name="networkTime">Devices compare it with their own clocks before they delete anything.</param>
sealed class RelayGateway(
    FilesClient files, GrantCheck checkGrant, GatewayMetrics metrics, TimeProvider time, Func<Instant> networkTime)
{
    readonly AddressLimits _limits = new();

    /// <summary>Middleware for the apps' ports, so that a site finds the relay at its own origin.</summary>
    public RequestDelegate Before(RequestDelegate next) => http
        => http.Request.Path.StartsWithSegments(S3Gateway.SpacesPath, StringComparison.Ordinal) ? HandleAsync(http)
            : next(http);

    public void Measure(Meter meter, AdminFeed feed)
    {
        meter.CreateObservableGauge("quil_relay_requests_open", () => _limits.Open,
            description: "Open requests for private spaces, most of which are waiting reads.");
        Gauge("quil_relay_used_bytes", static relay => relay.UsedBytes, "What a bucket of private spaces stores.");
        Gauge("quil_relay_quota_bytes", static relay => relay.QuotaBytes, "The quota of that bucket.");

        void Gauge(string name, Func<RelayView, long> value, string description) => meter.CreateObservableGauge(name,
            () => feed.Relays.Select(relay
                => new Measurement<long>(value(relay), new KeyValuePair<string, object?>("bucket", relay.Bucket))),
            description: description);
    }

    public async Task HandleAsync(HttpContext http)
    {
        var started = time.GetTimestamp();
        var headers = http.Response.Headers;
        (headers.AccessControlAllowOrigin, headers.AccessControlExposeHeaders) = ("*", "Date, Retry-After");
        http.Response.OnStarting(() =>
        {
            http.Response.GetTypedHeaders().Date = new DateTimeOffset(networkTime().Ticks, TimeSpan.Zero);
            return Task.CompletedTask;
        });
        // Anybody can upload a part, so no browser may run one under an app's origin.
        (headers.CacheControl, headers.XContentTypeOptions, headers.ContentSecurityPolicy) =
            ("no-store", "nosniff", "sandbox");
        var address = IPAddress.TryParse(ClientContext.PeerOf(http).SourceIp, out var parsed) ? parsed : null;
        using var exchange = new RelayExchange(http, _limits, time);
        var (operation, serve) = Route(exchange);
        try
        {
            exchange.Open(address);
            await serve();
        }
        catch (Exception gone) when (gone is OperationCanceledException or IOException)
        {
            operation = "Aborted";
            http.Abort();
        }
        catch (Refusal refusal)
        {
            await exchange.RefuseAsync(refusal.Code == Refusal.Unavailable ? RelayCodes.Unavailable : refusal.Code,
                refusal.Message);
        }
        catch (Exception late) when (late is TimeoutException or FilesException)
        {
            await exchange.RefuseAsync(RelayCodes.Unavailable, "the relay has not answered in time");
        }
        metrics.Request("spaces", operation, http.Response.StatusCode, time.GetElapsedTime(started).TotalSeconds);
    }

    static Refusal Malformed(string message) => new(RelayCodes.BadRequest, message);

    static SpaceId IdOf(string text) => SpaceId.TryParse(text, out var id) ? id
        : throw Malformed("a space's id has 32 lower-case hexadecimal digits");

    static byte[] BytesOf(string what, string text, int bytes)
        => text.Length == 2 * bytes && text.All(char.IsAsciiHexDigitLower) ? Convert.FromHexString(text)
            : throw Malformed($"{what} must have {2 * bytes} lower-case hexadecimal digits");

    static Bytes32 HashOf(string text) => new(BytesOf("a hash or a name", text, Bytes32.Length));

    static byte[] SignatureOf(RelayExchange exchange)
        => BytesOf("the signature", exchange.Item("signature"), Crypto.Sodium.Ed25519.SignatureBytes);

    static long NumberOf(RelayExchange exchange, string name) => exchange.Item(name) is not { Length: > 0 } text ? 0
        : long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number
        : throw Malformed($"the parameter '{name}' must be a whole number");

    static Task PreflightAsync(HttpResponse response)
    {
        response.StatusCode = StatusCodes.Status204NoContent;
        response.Headers.AccessControlAllowMethods = "GET, POST, PUT, DELETE";
        (response.Headers.AccessControlAllowHeaders, response.Headers.AccessControlMaxAge) = ("*", "86400");
        return Task.CompletedTask;
    }

    (string Operation, Func<Task> Serve) Route(RelayExchange exchange)
    {
        var request = exchange.Http.Request;
        if (request.Method == "OPTIONS")
            return ("Preflight", () => PreflightAsync(exchange.Http.Response));
        if (request.Path.Value![S3Gateway.SpacesPath.Length..].Split('/') is not ["", var bucket, .. var rest]
            || !ObjectRules.IsBucketName(bucket))
            return ("Unknown", static () => throw RelayBucket.NotEnabled());
        (string Operation, Func<Task> Serve) route = (request.Method, rest) switch
        {
            ("GET", [var id]) => ("Read", () => ReadAsync(exchange, bucket, IdOf(id))),
            ("POST", [var id]) => ("Append", () => AppendAsync(exchange, bucket, IdOf(id))),
            ("DELETE", [var id]) => ("DeleteSpace",
                () => ChangeAsync(exchange, new DeleteSpace(bucket, IdOf(id), SignatureOf(exchange)))),
            ("POST", ["welcomes", var name]) => ("ClaimWelcome", () => ClaimAsync(exchange, bucket, HashOf(name))),
            ("GET", [var id, "parts", var hash]) => ("GetPart", async ()
                => await exchange.SendAsync(await AskAsync(new ReadPart(bucket, IdOf(id), HashOf(hash))))),
            ("PUT", [var id, "parts", var hash]) => ("PutPart", () => UploadAsync(exchange, new(
                bucket, IdOf(id), RelayAction.StorePart, HashOf(hash), default, SignatureOf(exchange),
                exchange.Length(RelayExchange.BoxBytesMin, SpaceLimits.PartBytesMax)))),
            ("PUT", [var id, "welcomes", var name]) => ("PutWelcome", () => UploadAsync(exchange, new(bucket, IdOf(id),
                exchange.Item("permanent") == "true" ? RelayAction.StorePermanentWelcome : RelayAction.StoreWelcome,
                HashOf(name), HashOf(exchange.Item("hash")), SignatureOf(exchange),
                exchange.Length(RelayExchange.BoxBytesMin, SpaceLimits.WelcomeBytesMax)))),
            ("DELETE", [var id, "welcomes", var name]) => ("DeleteWelcome",
                () => ChangeAsync(exchange, new DeleteWelcome(bucket, IdOf(id), HashOf(name), SignatureOf(exchange)))),
            _ => ("Unknown", static () => throw Malformed("the relay has no such request")),
        };
        var target = rest is ["welcomes", var welcome] ? welcome : rest.FirstOrDefault("");
        var isWaiting = route.Operation == "Read" && exchange.Item("wait") is not ("" or "0");
        return (route.Operation, EnterAsync);

        Task EnterAsync()
        {
            exchange.Enter(new(bucket, target, isWaiting));
            return route.Serve();
        }
    }

    async Task ReadAsync(RelayExchange exchange, string bucket, SpaceId id)
    {
        var seconds = Math.Min(NumberOf(exchange, "wait"), SpaceLimits.WaitMax.TotalSeconds);
        var read = new ReadSpace(bucket, id, NumberOf(exchange, "from"), TimeSpan.FromSeconds(seconds));
        var page = AskAsync(read);
        try
        {
            await page.WaitAsync(exchange.Http.RequestAborted);
        }
        catch (OperationCanceledException)
        {
            await AskAsync(new StopWaiting(read));
        }
        await exchange.SendAsync((await page).Encode());
    }

    async Task AppendAsync(RelayExchange exchange, string bucket, SpaceId id)
    {
        var length = exchange.Length(RelayExchange.BoxBytesMin, SpaceLimits.EntryBytesMax);
        var relay = await AskAsync(new FindRelay(bucket));
        var entry = SpaceEntry.Decode(await exchange.ReceiveAsync(length)) ?? throw Malformed("the entry is malformed");
        var grant = entry.Position == 0 ? exchange.Item("grant") : "";
        var flaw = grant.Length > 0 ? await checkGrant(exchange.Http, grant, bucket, $"{id}/0") : null;
        var mayCreate = grant.Length > 0 && flaw is null;
        if (entry.Position == 0 && !mayCreate && relay.IsOpen)
        {
            exchange.CountCreation(bucket, relay.CreationsPerHour);
            mayCreate = true;
        }
        try
        {
            await ChangeAsync(
                exchange, new AppendEntry(bucket, id, entry, mayCreate, exchange.Item("repair") == "true"));
        }
        catch (Refusal denied) when (denied.Code == RelayCodes.Denied && flaw is not null)
        {
            throw new Refusal(RelayCodes.Denied, $"the grant was refused: {flaw}");
        }
    }

    /// <summary>The signature and the room are checked before the body is received.</summary>
    async Task UploadAsync(RelayExchange exchange, StoreUpload upload)
    {
        await AskAsync(upload);
        await ChangeAsync(exchange, upload with { Content = await exchange.ReceiveAsync(upload.Bytes) });
    }

    async Task ClaimAsync(RelayExchange exchange, string bucket, Bytes32 name)
    {
        var length = exchange.Length(SpaceLimits.ClaimBytes, SpaceLimits.ClaimBytes);
        await AskAsync(new FindRelay(bucket));
        var claim = await exchange.ReceiveAsync(length);
        await exchange.SendAsync(await AskAsync(new ClaimWelcome(bucket, name, claim)));
    }

    async Task ChangeAsync(RelayExchange exchange, RelayRequest<RelayDone> change)
    {
        await AskAsync(change);
        exchange.Http.Response.StatusCode = StatusCodes.Status204NoContent;
    }

    /// <summary>It is not cancelled, so that a client cannot escape its limits by disconnecting.</summary>
    Task<T> AskAsync<T>(RelayRequest<T> request) => files.AskRelayAsync(request, CancellationToken.None);
}
