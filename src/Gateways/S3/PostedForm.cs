using System.Text;
using System.Text.Unicode;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Net.Http.Headers;

namespace QuilActors.Gateways.S3;

/// <summary>A form as a browser posts it, read up to the beginning of its file. What follows the file is left alone.
/// </summary>
/// <param name="Fields">By their names in lower case.</param>
/// <param name="FileName">Without folders.</param>
/// <param name="File">Its content; it throws where the body ends before the file does.</param>
sealed record PostedForm(IReadOnlyDictionary<string, string> Fields, string FileName, Stream File)
{
    /// <summary>The total size of field names and values, which are read before authentication.</summary>
    public const int FieldBytesMax = 20 << 10;

    const int FieldsMax = 100, BoundaryCharsMax = 128, HeadBytesMax = 4 << 10, BufferBytes = 32 << 10;

    /// <exception cref="S3Exception">The body is not a valid form.</exception>
    public static async Task<PostedForm> ReadAsync(HttpRequest request, CancellationToken cancel)
    {
        if (!MediaTypeHeaderValue.TryParse(request.ContentType, out var type)
            || !type.MediaType.Equals("multipart/form-data", StringComparison.OrdinalIgnoreCase))
            throw new S3Exception(S3Error.PreconditionFailed("a POST to a bucket must be multipart/form-data"));
        if (HeaderUtilities.RemoveQuotes(type.Boundary).Value is not { Length: > 0 and <= BoundaryCharsMax } boundary)
            throw Malformed();
        try
        {
            return await ReadAsync(
                new MultipartReader(boundary, request.Body, BufferBytes) { HeadersLengthLimit = HeadBytesMax }, cancel);
        }
        catch (Exception fault) when (IsFault(fault))
        {
            throw Malformed();
        }
    }

    /// <summary>Whether reading failed because the form is malformed.</summary>
    public static bool IsFault(Exception fault)
        => fault is InvalidDataException || fault.GetType() == typeof(IOException);

    public static S3Exception Malformed()
        => new(new S3Error("MalformedPOSTRequest", 400, "the body is not complete multipart/form-data in UTF-8"));

    public string Field(string name) => Fields.GetValueOrDefault(name, "");

    static async Task<PostedForm> ReadAsync(MultipartReader reader, CancellationToken cancel)
    {
        var fields = new Dictionary<string, string>(StringComparer.Ordinal);
        var (buffer, used) = (new byte[FieldBytesMax + 1], 0);
        for (var count = 1; await reader.ReadNextSectionAsync(cancel) is { } section; count++)
        {
            if (!ContentDispositionHeaderValue.TryParse(section.ContentDisposition, out var head)
                || HeaderUtilities.RemoveQuotes(head.Name).Value?.ToLowerInvariant() is not { Length: > 0 } name)
                throw Malformed();
            if (name == "file")
            {
                var path = head.FileNameStar.Value ?? HeaderUtilities.RemoveQuotes(head.FileName).Value ?? "";
                return new PostedForm(fields, path[(path.LastIndexOfAny(['/', '\\']) + 1)..], section.Body);
            }
            var room = buffer.AsMemory(Math.Min(used += name.Length, FieldBytesMax));
            var length = await section.Body.ReadAtLeastAsync(room, room.Length, throwOnEndOfStream: false, cancel);
            if ((used += length) > FieldBytesMax || count > FieldsMax)
                throw new S3Exception(new S3Error("MaxPostPreDataLengthExceededError", 400,
                    $"a form may have at most {FieldsMax} fields, 20 KiB in total, before its file"));
            var value = Utf8.IsValid(room.Span[..length]) ? Encoding.UTF8.GetString(room.Span[..length])
                : throw Malformed();
            fields[name] = fields.TryGetValue(name, out var before) ? $"{before},{value}" : value;
        }
        throw new S3Exception(S3Error.InvalidArgument("the form must have a field named file, after all others"));
    }
}
