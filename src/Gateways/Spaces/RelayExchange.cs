using System.Globalization;
using System.Net;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Files.Spaces;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Spaces;

namespace QuilActors.Gateways.Spaces;

/// <summary>One request to a relay and its response, within the limits of the client's address.</summary>
/// <param name="limits">Shared by all requests, which lock it.</param>
sealed class RelayExchange(HttpContext http, AddressLimits limits, TimeProvider time) : IDisposable
{
    /// <summary>Every box is padded. Smaller objects would take more space than the quota counts.</summary>
    public const int BoxBytesMin = Padme.BytesMin + Seal.WrapBytes;

    AddressLimits.Client? _client;
    AddressLimits.Target? _target;
    TimeSpan _retryAfter = TimeSpan.FromSeconds(1);
    long _held;

    public HttpContext Http => http;

    TimeSpan Now => time.GetElapsedTime(0);

    /// <summary>A parameter of the query; empty if it is absent.</summary>
    public string Item(string name) => http.Request.Query[name].ToString();

    /// <exception cref="Refusal">The client is over a limit, as in the methods below.</exception>
    public void Open(IPAddress? address)
    {
        lock (limits)
        {
            var client = limits.ClientOf(address, Now);
            Require(limits.TryOpen(client, Now), "too many requests");
            _client = client;
        }
    }

    public void Enter(AddressLimits.Target target)
    {
        lock (limits)
            Require(limits.TryEnter(_client!, target), "too many requests to this space");
        _target = target;
    }

    public void CountCreation(string bucket, int perHour)
    {
        lock (limits)
            Require(AddressLimits.TryCreate(_client!, bucket, perHour, Now), "too many new spaces");
    }

    /// <summary>The announced length of the body.</summary>
    public int Length(int least, int most) => http.Request.ContentLength switch
    {
        null => throw new Refusal(RelayCodes.BadRequest, "the request needs a Content-Length"),
        var length when length > most => throw new Refusal(RelayCodes.TooLarge, $"the body has more than {most} bytes"),
        var length when length < least
            => throw new Refusal(RelayCodes.BadRequest, $"the body has fewer than {least} bytes"),
        var length => (int)length,
    };

    public async Task<byte[]> ReceiveAsync(int length)
    {
        Hold(length, isUpload: true);
        var body = new byte[length];
        await TransferAsync(length, cancel => http.Request.Body.ReadExactlyAsync(body, cancel));
        return body;
    }

    public Task SendAsync(byte[] body)
    {
        Hold(body.Length, isUpload: false);
        (http.Response.ContentType, http.Response.ContentLength) = ("application/octet-stream", body.Length);
        return TransferAsync(body.Length, cancel => http.Response.Body.WriteAsync(body, cancel));
    }

    public async Task RefuseAsync(string code, string message)
    {
        var seconds = Math.Ceiling(_retryAfter.TotalSeconds);
        if (code == RelayCodes.Limited)
            http.Response.Headers.RetryAfter = seconds.ToString(CultureInfo.InvariantCulture);
        if (!http.RequestAborted.IsCancellationRequested)
            await AdminReply.ErrorAsync(http, new(RelayCodes.StatusOf(code), code, message, HintOf(code)));
    }

    public void Dispose()
    {
        lock (limits)
        {
            if (_target is { } target)
                limits.Leave(_client!, target);
            if (_client is not null)
                limits.Close(_client, _held);
            (_client, _target) = (null, null);
        }
    }

    static string HintOf(string code) => code switch
    {
        RelayCodes.NotEnabled => "check the relay's URL; its administrator enables it with `quil private enable`",
        RelayCodes.Denied => "a new space needs a fresh presigned URL for a PUT, from the app's login service",
        RelayCodes.StaleKey or RelayCodes.Conflict => "read the space to its end, and try again",
        RelayCodes.MissingPart => "upload the parts again",
        RelayCodes.NoWelcome or RelayCodes.Claimed => "ask for a new link",
        RelayCodes.Limited or RelayCodes.Unavailable => "try again later",
        RelayCodes.Full
            => "ask the relay's administrator for more room, or continue in a new space if only this one is full",
        _ => "",
    };

    void Hold(int bytes, bool isUpload)
    {
        lock (limits)
            Require(limits.TryHold(_client!, bytes, isUpload, Now), "too much data");
        _held += bytes;
    }

    void Require(TimeSpan? wait, string what)
    {
        if (wait is null)
            return;
        _retryAfter = wait.Value;
        throw new Refusal(RelayCodes.Limited, $"{what} from this address, or for this server");
    }

    async Task TransferAsync(int bytes, Func<CancellationToken, ValueTask> transfer)
    {
        using var limit = new CancellationTokenSource(AddressLimits.TransferMax(bytes), time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, http.RequestAborted);
        await transfer(either.Token);
    }
}
