using QuilActors.Gateways.Apps;

namespace QuilActors.Host.Apps;

/// <summary>The node's rules for uploads, for the command line, which does not reference the gateways.</summary>
static class AppUpload
{
    /// <inheritdoc cref="AppArchive.BytesMax"/>
    public const long BytesMax = AppArchive.BytesMax;

    /// <inheritdoc cref="AppArchive.IsCode"/>
    public static bool IsCode(string path) => AppArchive.IsCode(path);

    /// <inheritdoc cref="ContentTypes.Of"/>
    public static string ContentTypeOf(string path) => ContentTypes.Of(path);
}
