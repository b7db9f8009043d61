using System.Text;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Storage.Encryption;

namespace QuilActors.Gateways.Sparql;

/// <summary>A fully buffered response, which spills to a file if it is large. A budget exceeded late can then still set
/// the status, and a slow client holds neither a query slot nor a snapshot.</summary>
sealed class BufferedResponse : MemoryStream
{
    const int MemoryBytesMax = 512 << 10;
    const long BytesMax = 1L << 30;

    readonly string _folder;
    readonly string _mediaType;
    TemporaryFile? _file;

    BufferedResponse(string folder, string mediaType) => (_folder, _mediaType) = (folder, mediaType);

    public static BufferedResponse Of(string folder, string mediaType, Action<TextWriter> write)
    {
        var answer = new BufferedResponse(folder, mediaType);
        try
        {
            using (var text = new StreamWriter(answer, new UTF8Encoding(false), 8192, leaveOpen: true))
                write(text);
            return answer;
        }
        catch
        {
            answer.Dispose();
            throw;
        }
    }

    public override void Write(byte[] buffer, int offset, int count)
    {
        base.Write(buffer, offset, count);
        if (Length < MemoryBytesMax)
            return;
        WriteTo(_file ??= new(_folder));
        SetLength(0);
        if (_file.Length > BytesMax)
            throw GraphException.Over("answer", $"{BytesMax} bytes", "ask in pages with LIMIT and OFFSET");
    }

    /// <summary>Sends the response and disposes it.</summary>
    public async Task SendAsync(HttpContext http)
    {
        await using var self = this;
        http.Response.ContentType = _mediaType + "; charset=utf-8";
        http.Response.ContentLength = (_file?.Length ?? 0) + Length;
        http.Response.Headers.CacheControl = "no-store";
        http.Response.Headers.Vary = "Accept";
        // A browser would take a predicate in the namespace of XHTML for an element of a page.
        http.Response.Headers.ContentSecurityPolicy
            = "default-src 'none'; frame-ancestors 'none'; sandbox allow-downloads";
        foreach (var part in _file is null ? [this] : (Stream[])[_file, this])
        {
            part.Position = 0;
            await part.CopyToAsync(http.Response.Body, http.RequestAborted);
        }
    }

    protected override void Dispose(bool disposing)
    {
        _file?.Dispose();
        base.Dispose(disposing);
    }
}
