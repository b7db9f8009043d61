using System.Net.Sockets;
using System.Text;
using QuilActors.Tests.Shared;

namespace QuilActors.Gateways.Tests.Fakes;

/// <summary>One connection for several requests, as it looks on the wire.</summary>
sealed class KeptConnection : IDisposable
{
    readonly CancellationTokenSource _limit = new(Hang.Limit);
    readonly RawClient _signer;
    readonly TcpClient _client = new();
    readonly Uri _url;
    Stream _stream = Stream.Null;

    public KeptConnection(Uri url) => (_url, _signer) = (url, new RawClient(url));

    /// <summary>Sends the head of a signed request that asks to go on before its body.</summary>
    public Task ExpectAsync(string method, string target, string body)
        => WriteAsync(Head(method, target, body).Replace("\r\nHost:", "\r\nExpect: 100-continue\r\nHost:"));

    /// <summary>Sends a signed request at once and reads its answer.</summary>
    public async Task<string> SendAsync(string method, string target, string body)
    {
        await WriteAsync(Head(method, target, body) + body);
        return await ReadAsync();
    }

    public string Head(string method, string target, string body)
        => _signer.Head(method, target, body, body.Length).Replace("Connection: close\r\n", "");

    public async Task WriteAsync(string text)
    {
        if (!_client.Connected)
        {
            await _client.ConnectAsync(_url.Host, _url.Port, _limit.Token);
            _stream = _client.GetStream();
        }
        await _stream.WriteAsync(Encoding.Latin1.GetBytes(text), _limit.Token);
    }

    /// <summary>The head of the next answer; its body is read too.</summary>
    public async Task<string> ReadAsync()
    {
        var head = new StringBuilder();
        while (!head.ToString().EndsWith("\r\n\r\n", StringComparison.Ordinal))
            head.Append(await ByteAsync() ?? throw new IOException($"the connection closed after '{head}'"));
        if (head.ToString().Contains("Transfer-Encoding: chunked", StringComparison.Ordinal))
        {
            var chunks = new StringBuilder();
            while (!chunks.ToString().EndsWith("\r\n0\r\n\r\n", StringComparison.Ordinal))
                chunks.Append(await ByteAsync());
            return head.ToString();
        }
        const string Length = "Content-Length: ";
        var at = head.ToString().IndexOf(Length, StringComparison.Ordinal);
        var length = at < 0 ? 0 : int.Parse(head.ToString()[(at + Length.Length)..].Split('\r')[0]);
        var body = new byte[length];
        await _stream.ReadExactlyAsync(body, _limit.Token);
        Body = Encoding.UTF8.GetString(body);
        return head.ToString();
    }

    /// <summary>Of the last answer that had a length.</summary>
    public string Body { get; private set; } = "";

    /// <summary>Whether the server closes without another byte.</summary>
    public async Task<bool> IsClosedAsync() => await ByteAsync() is null;

    public void Dispose()
    {
        _client.Dispose();
        _signer.Dispose();
        _limit.Dispose();
    }

    async Task<char?> ByteAsync()
    {
        var one = new byte[1];
        return await _stream.ReadAsync(one, _limit.Token) == 0 ? null : (char)one[0];
    }
}
