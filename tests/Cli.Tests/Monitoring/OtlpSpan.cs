using Google.Protobuf;

namespace QuilActors.Cli.Tests.Monitoring;

/// <summary>A span as a collector receives it. The field numbers are those of OTLP's trace.proto.</summary>
sealed record OtlpSpan(
    string Node, string Trace, string Id, string Parent, string Name, Dictionary<string, string> Attributes)
{
    public static IEnumerable<OtlpSpan> Read(ByteString request)
        => from resource in Fields(request, 1)
           let node = AttributesOf(Field(resource, 1), 1)["service.instance.id"]
           from scope in Fields(resource, 2)
           from span in Fields(scope, 2)
           select new OtlpSpan(
               node, Hex(span, 1), Hex(span, 2), Hex(span, 4), Field(span, 5).ToStringUtf8(), AttributesOf(span, 9));

    public static Dictionary<string, string> AttributesOf(ByteString message, int number) => Fields(message, number)
        .ToDictionary(pair => Field(pair, 1).ToStringUtf8(), pair => Field(Field(pair, 2), 1).ToStringUtf8());

    public static ByteString Field(ByteString message, int number)
        => Fields(message, number).SingleOrDefault(ByteString.Empty);

    public static IEnumerable<ByteString> Fields(ByteString message, int number)
    {
        using var input = message.CreateCodedInput();
        while (input.ReadTag() is var tag and not 0)
        {
            if (WireFormat.GetTagFieldNumber(tag) == number)
                yield return input.ReadBytes();
            else
                input.SkipLastField();
        }
    }

    static string Hex(ByteString message, int number) => Convert.ToHexStringLower(Field(message, number).Span);
}
