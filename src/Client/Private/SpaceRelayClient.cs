using System.Text.Json;
using QuilActors.Protocols.Spaces;
using QuilActors.Protocols.Wire;

namespace QuilActors.Client.Private;

/// <summary>The requests of one space to its relay. All of them can be repeated, which it does after a failure.
/// A refusal is a <see cref="PrivateException"/> with the relay's code.</summary>
sealed class SpaceRelayClient(Uri relay, DeviceClock clock, SpaceId id, PrivateOptions options) : IDisposable
{
    const int AttemptsMax = 6, RefusalBytesMax = 4_096, SlowestBytesPerSecond = 8_192;

    static readonly ExponentialBackoff Pauses = new(TimeSpan.FromMilliseconds(200), TimeSpan.FromSeconds(15));

    readonly Uri _root = RelayAddress.RootOf(relay);
    readonly HttpMessageInvoker _http = new(
        options.Handler ?? RelayAddress.CreateHandler(relay), disposeHandler: options.Handler is null);

    /// <summary>Null if the relay has no such space.</summary>
    public async Task<RelayPage?> ReadAsync(long from, TimeSpan wait, CancellationToken cancel)
    {
        try
        {
            var path = $"{id}?from={from}&wait={(int)wait.TotalSeconds}";
            return RelayPage.Decode(await CallAsync(new(HttpMethod.Get, path) { Wait = wait }, cancel))
                ?? throw new PrivateException(PrivateError.Invalid, $"{relay} has sent a malformed page")
                { Position = from };
        }
        catch (PrivateException e) when (e.RelayCode == RelayCodes.NoSpace)
        {
            return null;
        }
    }

    /// <param name="onDoubt">Called after each attempt that may have stored the entry.</param>
    /// <param name="isRepair">Whether a full space should take it.</param>
    public async Task AppendAsync(SpaceEntry entry, Action? onDoubt, bool isRepair, CancellationToken cancel)
    {
        var query = entry.Position == 0 && options.Grant is { } ask
            ? $"?grant={Uri.EscapeDataString((await ask($"{id}/0", cancel)).OriginalString)}"
            : isRepair ? "?repair=true" : "";
        await CallAsync(new(HttpMethod.Post, $"{id}{query}", entry.Bytes) { OnDoubt = onDoubt }, cancel);
    }

    public Task DeleteAsync(SpaceState state, CancellationToken cancel) => CallAsync(
        new(HttpMethod.Delete, $"{id}?{Signature(state.Keys, RelayAction.DeleteSpace, state.Previous)}"), cancel);

    public Task StorePartAsync(EpochKeys keys, Bytes32 hash, byte[] part, CancellationToken cancel) => CallAsync(
        new(HttpMethod.Put, $"{id}/parts/{hash}?{Signature(keys, RelayAction.StorePart, hash)}", part), cancel);

    public Task<byte[]> GetPartAsync(Bytes32 hash, CancellationToken cancel)
        => CallAsync(new(HttpMethod.Get, $"{id}/parts/{hash}"), cancel);

    public Task StoreWelcomeAsync(EpochKeys keys, Bytes32 name, byte[] box, bool isPermanent, CancellationToken cancel)
    {
        var hash = RelayRules.HashOfWelcome(box);
        var query = isPermanent ? $"{Signature(keys, RelayAction.StorePermanentWelcome, name, hash)}&permanent=true"
            : Signature(keys, RelayAction.StoreWelcome, name, hash);
        return CallAsync(new(HttpMethod.Put, $"{id}/welcomes/{name}?hash={hash}&{query}", box), cancel);
    }

    public Task DeleteWelcomeAsync(EpochKeys keys, Bytes32 name, CancellationToken cancel) => CallAsync(
        new(HttpMethod.Delete, $"{id}/welcomes/{name}?{Signature(keys, RelayAction.DeleteWelcome, name)}"), cancel);

    public Task<byte[]> ClaimAsync(Bytes32 name, byte[] claim, CancellationToken cancel)
        => CallAsync(new(HttpMethod.Post, $"welcomes/{name}", claim), cancel);

    public void Dispose() => _http.Dispose();

    string Signature(EpochKeys keys, RelayAction action, Bytes32 subject, Bytes32 detail = default)
        => $"signature={Convert.ToHexStringLower(RelayRules.Sign(keys, id, action, subject, detail))}";

    async Task<byte[]> CallAsync(Call call, CancellationToken cancel)
    {
        var started = options.Time.GetTimestamp();
        for (var attempt = 1; ; attempt++)
        {
            var (body, failure, retryAfter) = await AttemptAsync(call, cancel);
            if (failure is null)
                return body;
            if (failure.Error == PrivateError.Unavailable)
                call.OnDoubt?.Invoke();
            var pause = retryAfter is { Ticks: > 0 } asked ? asked : Pauses.At(attempt - 1);
            if (failure.Error is not (PrivateError.Unavailable or PrivateError.Limited) || attempt == AttemptsMax
                || pause > Pauses.Max || options.Time.GetElapsedTime(started) > options.Timeout)
            {
                throw failure;
            }
            await options.Pause(pause, cancel);
        }
    }

    async Task<(byte[] Body, PrivateException? Failure, TimeSpan? RetryAfter)> AttemptAsync(
        Call call, CancellationToken cancel)
    {
        using var silence = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        silence.CancelAfter(
            options.Timeout + call.Wait + TimeSpan.FromSeconds((call.Body?.Length ?? 0) / SlowestBytesPerSecond));
        using var request = new HttpRequestMessage(call.Method, new Uri(_root, call.Path));
        request.Content = call.Body is null ? null : new ByteArrayContent(call.Body);
        try
        {
            using var response = await _http.SendAsync(request, silence.Token);
            var isSuccess = (int)response.StatusCode is 200 or 204;
            if (isSuccess && response.Headers.Date is { } date)
                clock.Hear(date);
            var body = await ReadBodyAsync(response, isSuccess ? SpaceLimits.PageBytesMax : RefusalBytesMax, silence);
            var retryAfter = response.Headers.RetryAfter?.Delta;
            return (body, isSuccess ? null : RefusalOf((int)response.StatusCode, body, retryAfter), retryAfter);
        }
        catch (Exception e) when (e is HttpRequestException or IOException or OperationCanceledException)
        {
            cancel.ThrowIfCancellationRequested();
            var cause = e is OperationCanceledException ? "it stays silent" : e.GetBaseException().Message;
            return ([], new(PrivateError.Unavailable, $"{relay} cannot be reached: {cause}",
                "check the URL and the connection, and try again"), null);
        }
    }

    /// <summary>Stops soon after the limit, and leaves it to the decoder to reject such a body.</summary>
    async Task<byte[]> ReadBodyAsync(HttpResponseMessage response, int bytesMax, CancellationTokenSource silence)
    {
        await using var stream = await response.Content.ReadAsStreamAsync(silence.Token);
        using var body = new MemoryStream();
        var buffer = new byte[Math.Clamp(response.Content.Headers.ContentLength ?? int.MaxValue, 1, 64 << 10)];
        while (body.Length <= bytesMax && await stream.ReadAsync(buffer, silence.Token) is > 0 and var count)
        {
            await body.WriteAsync(buffer.AsMemory(0, count), silence.Token);
            silence.CancelAfter(options.Timeout);
        }
        return body.ToArray();
    }

    PrivateException RefusalOf(int status, byte[] body, TimeSpan? retryAfter)
    {
        var (code, message, hint) = FieldsOf(body);
        if (code is null && status == 413)
        {
            return new(PrivateError.TooLarge, $"a proxy in front of {relay} refuses a request of this size",
                "its operator must allow bodies of 2 MiB, in nginx with client_max_body_size");
        }
        var (error, remedy) = code switch
        {
            RelayCodes.Denied => (PrivateError.Denied, "this relay needs a grant for each new space"),
            RelayCodes.NotEnabled => (PrivateError.NotFound, "check the URL"),
            RelayCodes.NoWelcome => (PrivateError.NotFound, "the link was used, cancelled or has expired"),
            RelayCodes.NoSpace => (PrivateError.NotFound, null),
            RelayCodes.NoPart => (PrivateError.Trimmed, "try again"),
            RelayCodes.Claimed => (PrivateError.Conflict, "tell the inviter that somebody else has used the link"),
            RelayCodes.Conflict or RelayCodes.StaleKey or RelayCodes.MissingPart
                => (PrivateError.Conflict, "try again"),
            RelayCodes.Deleted => (PrivateError.Deleted, "`quil private leave NAME` erases your copies"),
            RelayCodes.Full => (PrivateError.Full, null),
            _ when status == 413 => (PrivateError.TooLarge, null),
            _ when status == 429 => (PrivateError.Limited, $"try again in {retryAfter?.TotalSeconds ?? 60:0} s"),
            _ when status is >= 500 or 408 => (PrivateError.Unavailable, "try again"),
            null => (PrivateError.NotFound, "check that the URL names the S3 endpoint and the bucket of a relay"),
            _ => (PrivateError.Invalid, (string?)null),
        };
        return new(error, $"{relay} answers: {message ?? $"status {status}"}", hint ?? remedy) { RelayCode = code };
    }

    static (string? Code, string? Message, string? Hint) FieldsOf(byte[] body)
    {
        try
        {
            using var json = JsonDocument.Parse(body);
            var error = json.RootElement.GetProperty("error");
            return (Field("code"), Field("message"), Field("hint"));

            string? Field(string name)
                => error.TryGetProperty(name, out var value) && value.GetString() is [_, ..] text
                    ? text.ReplaceLineEndings(" ") : null;
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or KeyNotFoundException)
        {
            return default;
        }
    }

    sealed record Call(HttpMethod Method, string Path, byte[]? Body = null)
    {
        public TimeSpan Wait { get; init; }

        public Action? OnDoubt { get; init; }
    }
}
