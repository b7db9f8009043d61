using System.Text;
using Microsoft.AspNetCore.WebUtilities;
using QuilActors.Gateways.SigV4;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Gateways.S3;

/// <summary>PostObject: an upload from an HTML form. Its fields replace headers, and a signed <see cref="FormPolicy"/>
/// replaces the request signature.</summary>
sealed class S3Forms(S3Writes writes)
{
    public const string Operation = "PostObject";

    static readonly string[] _headers =
    [
        "content-type", "content-md5", "cache-control", "content-disposition", "content-encoding", "content-language",
        "expires",
    ];

    /// <summary>The request that the form stands for.</summary>
    /// <param name="request">As it came.</param>
    /// <param name="form">Its body.</param>
    /// <param name="isSigned">True if its signature was verified; false if it has none.</param>
    /// <exception cref="S3Exception">The form violates its policy.</exception>
    public static S3Request Translate(S3Request request, PostedForm form, bool isSigned)
    {
        var fields = form.Fields.ToDictionary(StringComparer.Ordinal);
        var key = fields["key"] = form.Field("key").Replace("${filename}", form.FileName, StringComparison.Ordinal);
        if (key.Length == 0)
            throw new S3Exception(S3Error.InvalidArgument("the form must have a field named key, before its file"));
        fields["bucket"] = request.Bucket;
        var policy = isSigned ? FormPolicy.Parse(form.Field("policy")) : null;
        if (policy?.Denial(fields, request.Now) is { } denial)
            throw new S3Exception(S3Error.Denied(denial));
        var headers = fields.Where(field => _headers.Contains(field.Key)
            || field.Key.StartsWith("x-amz-", StringComparison.Ordinal)).ToDictionary(StringComparer.Ordinal);
        if (!headers.Keys.All(name => name.All(c => char.IsAsciiLetterOrDigit(c) || "-_.!#$%&'*+^`|~".Contains(c))))
            throw new S3Exception(S3Error.InvalidArgument("a form field's name is not a valid header name"));
        if (fields.TryGetValue("acl", out var acl))
            headers["x-amz-acl"] = acl;
        if (fields.TryGetValue("tagging", out var tagging))
            headers[S3Tags.Header] = TagsOf(tagging);
        return request with
        {
            Key = key,
            Signed = request.Signed with { Headers = headers },
            Query = new Dictionary<string, string>(),
            Form = (form, policy?.Size ?? (0, ulong.MaxValue)),
        };
    }

    public async Task PostAsync(S3Request request, Authenticated signed)
    {
        var (form, (least, most)) = request.Form!.Value;
        using var body = new SignedBody(form.File, signed, BodyPromise.Read(request.Signed, signed.Mode));
        var stored = await writes.StoreAsync(request, "Post", body, async (buffer, cancel) =>
        {
            try
            {
                var count = await body.ReadAsync(buffer, cancel);
                return body.Length > most ? throw WrongSize("EntityTooLarge", $"at most {most}")
                    : count == 0 && body.Length < least ? throw WrongSize("EntityTooSmall", $"at least {least}")
                    : count;
            }
            catch (Exception fault) when (PostedForm.IsFault(fault))
            {
                throw PostedForm.Malformed();
            }
        });
        await AnswerAsync(request, form, S3Headers.Quote(stored.ETag));
    }

    static S3Exception WrongSize(string code, string bytes)
        => new(new S3Error(code, 400, $"the form's policy requires a file of {bytes} bytes"));

    static string TagsOf(string xml)
    {
        var bytes = Encoding.UTF8.GetBytes(xml);
        return string.Join('&', S3Tags.Read(S3Xml.Parse(bytes, bytes.Length), TagList.ObjectTagsMax)
            .Select(tag => $"{Uri.EscapeDataString(tag.Key)}={Uri.EscapeDataString(tag.Value)}"));
    }

    static async Task AnswerAsync(S3Request request, PostedForm form, string etag)
    {
        var response = request.Http.Response;
        var next = form.Fields.GetValueOrDefault("success_action_redirect") ?? form.Field("redirect");
        if (Uri.TryCreate(next, UriKind.Absolute, out var page) && page.Scheme is "http" or "https")
        {
            response.StatusCode = StatusCodes.Status303SeeOther;
            response.Headers.Location = QueryHelpers.AddQueryString(page.AbsoluteUri,
                new KeyValuePair<string, string?>[]
                {
                    new("bucket", request.Bucket), new("key", request.Key), new("etag", etag),
                });
            return;
        }
        var location = request.Origin
            + $"{request.Signed.Path.TrimEnd('/')}/{PercentEncoding.Encode(request.Key, keepSlash: true)}";
        response.Headers.Location = location;
        response.StatusCode = form.Field("success_action_status") switch { "200" => 200, "201" => 201, _ => 204 };
        if (response.StatusCode != 201)
            return;
        await S3Xml.SendAsync(request.Http, S3Xml.Build("PostResponse", xml =>
        {
            xml.Element("Location", location);
            xml.Element("Bucket", request.Bucket);
            xml.Element("Key", request.Key);
            xml.Element("ETag", etag);
        }, inNamespace: false), 201);
    }
}
