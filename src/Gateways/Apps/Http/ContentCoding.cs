using System.Collections.Frozen;
using System.IO.Compression;
using Microsoft.Net.Http.Headers;

namespace QuilActors.Gateways.Apps;

/// <summary>Chooses and applies the compression of a response (RFC 9110 section 12.5.3).</summary>
static class ContentCoding
{
    public const int FastLevel = 2;

    const string Brotli = "br", Gzip = "gzip";

    static readonly FrozenSet<string>.AlternateLookup<ReadOnlySpan<char>> CompressibleFormats = FrozenSet.Create(
        StringComparer.OrdinalIgnoreCase, "json", "xml", "javascript", "x-javascript", "ecmascript", "x-ndjson", "yaml",
        "x-yaml", "toml", "x-sh", "wasm", "ttf", "x-font-ttf", "otf", "x-icon", "vnd.microsoft.icon",
        "vnd.apple.mpegurl").GetAlternateLookup<ReadOnlySpan<char>>();

    public static bool AppliesTo(SiteFile file) => file.Size > 0 && IsCompressible(file.ContentType)
        && !file.Headers.Any(static header => header.Name == "content-encoding" || (header.Name == "cache-control"
            && header.Value.Contains("no-transform", StringComparison.OrdinalIgnoreCase)));

    /// <returns>Null for no compression.</returns>
    public static string? Choose(IHeaderDictionary request)
    {
        if (!StringWithQualityHeaderValue.TryParseList(request.AcceptEncoding, out var accepted))
            return null;
        var best = QualityOf(Brotli) >= QualityOf(Gzip) ? Brotli : Gzip;
        return QualityOf(best) > 0 && QualityOf(best) >= QualityOf("identity") ? best : null;

        double QualityOf(string coding) => (Find(coding) ?? Find("*")) is { } entry ? entry.Quality ?? 1 : 0;

        StringWithQualityHeaderValue? Find(string coding)
            => accepted.FirstOrDefault(one => one.Value.Equals(coding, StringComparison.OrdinalIgnoreCase));
    }

    /// <param name="level">Content that is compressed once and cached is worth the default.</param>
    public static byte[] Compress(string coding, ReadOnlySpan<byte> content, int level = 6)
    {
        using var output = new MemoryStream();
        using (var compressor = Open(coding, output, level))
            compressor.Write(content);
        return output.ToArray();
    }

    /// <param name="windowBits">Brotli takes a few times the memory of its window.</param>
    public static Stream Open(string coding, Stream output, int level = FastLevel, int windowBits = 22)
        => coding == Brotli
            ? new BrotliStream(
                output, new BrotliCompressionOptions { Quality = level, WindowLog2 = windowBits }, leaveOpen: true)
            : new GZipStream(output, new ZLibCompressionOptions { CompressionLevel = level }, leaveOpen: true);

    /// <summary>The parts of a media type, as in text, html.</summary>
    public static string[] PartsOf(string type) => type.Split(';')[0].Trim().ToLowerInvariant().Split('/', '+');

    public static bool IsCompressible(string type)
    {
        var media = type.AsSpan(0, type.IndexOf(';') is >= 0 and var end ? end : type.Length).Trim();
        return media.StartsWith("text/", StringComparison.OrdinalIgnoreCase)
            || CompressibleFormats.Contains(media[(media.LastIndexOfAny('/', '+') + 1)..]);
    }
}
