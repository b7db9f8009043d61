using QuilActors.Gateways.S3;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.Apps;

/// <summary>A static file of a site.</summary>
/// <param name="Modified">Null for a deployed file: after a rollback, a date would validate the wrong content.</param>
/// <param name="CopyAsync">Writes a range of the content to a stream.</param>
sealed record SiteFile(
    ulong Size, string ETag, Instant? Modified, string ContentType,
    Func<Stream, ByteRange, CancellationToken, Task> CopyAsync)
{
    /// <summary>Stored headers, such as Cache-Control.</summary>
    public IEnumerable<(string Name, string Value)> Headers { get; init; } = [];

    /// <summary>Returns the whole content in a <see cref="ContentCoding"/> or in none; null if it must be streamed.
    /// </summary>
    public Func<string?, CancellationToken, ValueTask<byte[]?>> Cached { get; init; } = static (_, _) => default;
}

/// <summary>Finds the files of sites. Thread-safe.</summary>
interface ISiteFiles
{
    /// <param name="path">Relative to the site's folder or prefix.</param>
    Task<SiteFile?> FindAsync(DeployedApp app, string path, CancellationToken cancel);

    /// <summary>Looks for a fingerprinted asset in the app's <see cref="DeployedApp.EarlierSites"/>.</summary>
    Task<SiteFile?> FindEarlierAsync(DeployedApp app, string path, CancellationToken cancel);
}
