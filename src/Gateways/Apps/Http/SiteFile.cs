using QuilActors.Gateways.S3;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.Apps;

/// <summary>A static file of a site.</summary>
/// <param name="Modified">Null for a deployed file: after a rollback, a date would validate the wrong content.</param>
/// <param name="SendAsync">Writes a range of the content to a response.</param>
sealed record SiteFile(
    ulong Size, string ETag, Instant? Modified, string ContentType, Func<HttpContext, ByteRange, Task> SendAsync)
{
    /// <summary>Stored headers, such as Cache-Control.</summary>
    public IEnumerable<(string Name, string Value)> Headers { get; init; } = [];
}

/// <summary>Finds the files of sites. Thread-safe.</summary>
interface ISiteFiles
{
    /// <param name="path">Relative to the site's folder or prefix.</param>
    Task<SiteFile?> FindAsync(DeployedApp app, string path, CancellationToken cancel);
}
