using QuilActors.Actors.Files;
using QuilActors.Gateways.Files;
using QuilActors.Gateways.Http;
using QuilActors.Gateways.SigV4;
using QuilActors.Protocols.Files.Objects;

namespace QuilActors.Gateways.S3;

/// <summary>Object and bucket tagging. Tags given at upload are stored in system metadata.</summary>
sealed class S3Tags(FilesClient files, S3Rights rights)
{
    public const string Header = "x-amz-tagging";

    /// <summary>The system metadata for a request's tagging header.</summary>
    public static IEnumerable<KeyValuePair<string, string>> Notes(S3Request request)
    {
        if (request.Signed.Header(Header) is not { Length: > 0 } header)
            return [];
        S3Rights.RequireNotDenied(request, "PutObjectTagging");
        var tags = AwsRequest.ReadQuery(header, twice: TwoOfOneKey)
            ?? throw InvalidTag($"{Header} must be UTF-8");
        return Notes(Checked([.. tags.OrderBy(tag => tag.Key, StringComparer.Ordinal)], TagList.ObjectTagsMax));
    }

    public static IEnumerable<KeyValuePair<string, string>> Notes(IEnumerable<KeyValuePair<string, string>> tags)
        => tags.Select((tag, i) => KeyValuePair.Create($"{TagList.Note}{i}", TagList.Write([tag])));

    public static IReadOnlyList<KeyValuePair<string, string>> Of(ObjectInfo info)
        => TagList.Of(info.Tags, info.Metadata);

    public static IReadOnlyList<KeyValuePair<string, string>> Read(System.Xml.XmlDocument document, int tagsMax)
    {
        if (document.DocumentElement is not { LocalName: "Tagging" } root || root.Child("TagSet") is not { } set)
            throw new S3Exception(S3Error.MalformedXml("Tagging with a TagSet is needed"));
        return ReadSet(set, tagsMax);
    }

    public static IReadOnlyList<KeyValuePair<string, string>> ReadSet(System.Xml.XmlElement set, int tagsMax)
        => Checked([.. set.Children("Tag").Select(
            tag => KeyValuePair.Create(tag.Text("Key") ?? "", tag.Text("Value") ?? ""))], tagsMax);

    public async Task GetAsync(S3Request request)
    {
        var info = await rights.FindAsync(request);
        S3Headers.WriteVersion(request.Http.Response, info.Version);
        await SendAsync(request, Of(info));
    }

    public async Task PutAsync(S3Request request, Authenticated signed)
        => await SetAsync(request, TagList.Write(await ReadAsync(request, signed, TagList.ObjectTagsMax)));

    public async Task DeleteAsync(S3Request request)
    {
        await SetAsync(request, "");
        request.Http.Response.StatusCode = 204;
    }

    public async Task GetOfBucketAsync(S3Request request)
    {
        var bucket = await files.AskAsync(new HeadBucket(request.Bucket), request.Aborted);
        await SendAsync(request, TagList.Read(bucket.Tags ?? throw new S3Exception(
            new S3Error("NoSuchTagSet", 404, "the bucket has no tags"))));
    }

    public async Task PutOfBucketAsync(S3Request request, Authenticated signed)
    {
        var tags = TagList.Write(await ReadAsync(request, signed, TagList.BucketTagsMax));
        await files.AskAsync(new SetBucket(request.Bucket, BucketSetting.Tags, tags), request.Aborted);
        request.Http.Response.StatusCode = 204;
    }

    public async Task DeleteOfBucketAsync(S3Request request)
    {
        await files.AskAsync(new SetBucket(request.Bucket, BucketSetting.Tags, null), request.Aborted);
        request.Http.Response.StatusCode = 204;
    }

    static async Task<IReadOnlyList<KeyValuePair<string, string>>> ReadAsync(
        S3Request request, Authenticated signed, int tagsMax)
    {
        using var body = S3Writes.OpenBody(request, signed);
        return Read(await S3Xml.ReadAsync(body, request.Aborted), tagsMax);
    }

    async Task SetAsync(S3Request request, string tags)
    {
        var set = await files.AskAsync(new SetTags(request.Bucket, request.Key, tags)
        {
            Version = request.Version(),
            Cause = request.Cause(),
        }, request.Aborted);
        S3Headers.WriteVersion(request.Http.Response, set.Version);
    }

    static KeyValuePair<string, string>[] Checked(KeyValuePair<string, string>[] tags, int tagsMax)
        => TagList.Problem(tags, tagsMax) is { } problem ? throw InvalidTag(problem) : tags;

    static void TwoOfOneKey(string key) => throw InvalidTag($"two tags have the key '{key}'");

    static S3Exception InvalidTag(string message) => new(new S3Error("InvalidTag", 400, message));

    public static Task SendAsync(
        S3Request request, IEnumerable<KeyValuePair<string, string>> tags, string root = "Tagging",
        string list = "TagSet")
        => S3Xml.SendAsync(request.Http, S3Xml.Build(root, xml =>
        {
            xml.WriteStartElement(list);
            foreach (var (key, value) in tags)
            {
                xml.WriteStartElement("Tag");
                xml.Element("Key", key);
                xml.Element("Value", value);
                xml.WriteEndElement();
            }
            xml.WriteEndElement();
        }));
}
