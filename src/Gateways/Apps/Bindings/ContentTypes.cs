using Microsoft.AspNetCore.StaticFiles;

namespace QuilActors.Gateways.Apps;

/// <summary>Media types by file extension.</summary>
static class ContentTypes
{
    public const string Binary = "application/octet-stream";

    static readonly FileExtensionContentTypeProvider Known = new()
    {
        Mappings =
        {
            [".cjs"] = "text/javascript",
            [".flac"] = "audio/flac",
            [".geojson"] = "application/geo+json",
            [".jsonld"] = "application/ld+json",
            [".m3u8"] = "application/vnd.apple.mpegurl",
            [".m4s"] = "video/iso.segment",
            [".map"] = "application/json",
            [".opus"] = "audio/ogg",
            [".vtt"] = "text/vtt",
            [".yaml"] = "application/yaml",
            [".yml"] = "application/yaml",
        },
    };

    /// <summary>Text is declared as UTF-8. Browsers let a byte order mark override that.</summary>
    public static string Of(string path) => !Known.TryGetContentType(path, out var type) ? Binary
        : type.StartsWith("text/", StringComparison.Ordinal) ? type + "; charset=utf-8"
        : type;
}
