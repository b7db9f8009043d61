using QuilActors.Protocols.Files.Objects;

namespace QuilActors.Gateways.S3;

/// <summary>An object's storage class: a label in its system metadata. All classes are stored alike.</summary>
static class StorageClass
{
    public const string Header = "x-amz-storage-class";
    const string Note = ObjectRules.NotePrefix + "class", Standard = "STANDARD";

    static readonly string[] _archives = ["GLACIER", "DEEP_ARCHIVE"];

    static readonly string[] _all =
    [
        Standard, "REDUCED_REDUNDANCY", "STANDARD_IA", "ONEZONE_IA", "INTELLIGENT_TIERING", "GLACIER_IR", .. _archives,
    ];

    public static string Of(IReadOnlyDictionary<string, string> metadata) => Named(metadata) ?? Standard;

    /// <summary>Null if the upload named none. Such an object is STANDARD.</summary>
    public static string? Named(IReadOnlyDictionary<string, string> metadata) => metadata.GetValueOrDefault(Note);

    /// <summary>The spelling must be exact, since policies compare the header.</summary>
    public static IEnumerable<KeyValuePair<string, string>> Notes(S3Request request)
        => request.Signed.Header(Header) switch
        {
            "" => [],
            var name when _all.Contains(name) => [KeyValuePair.Create(Note, name)],
            var name => throw new S3Exception(new S3Error("InvalidStorageClass", 400,
                $"'{name}' is not a supported storage class; use one of {string.Join(", ", _all)}")),
        };

    public static void Write(HttpResponse response, IReadOnlyDictionary<string, string> metadata)
    {
        var name = Of(metadata);
        if (name == Standard)
            return;
        response.Headers[Header] = name;
        // Clients download an archived object only if it appears to be restored.
        if (_archives.Contains(name))
            response.Headers["x-amz-restore"] = "ongoing-request=\"false\"";
    }
}
