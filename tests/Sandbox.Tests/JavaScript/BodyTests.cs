using static QuilActors.Sandbox.Tests.JavaScript.Guests;

namespace QuilActors.Sandbox.Tests.JavaScript;

public sealed class BodyTests
{
    [JavaScriptFact]
    public async Task The_largest_upload_is_parsed_within_the_default_limits()
    {
        var file = new byte[AppLimits.MessageBytesMax - 1024];
        new Random(1).NextBytes(file);
        using var form = new MultipartFormDataContent(new string('-', 30)) { { new ByteArrayContent(file), "f", "a" } };
        var head = Parse(Post($"multipart/form-data; boundary={new string('-', 30)}"));
        var result = await Fetch("return new Response((await request.formData()).get('f'));")
            .RunAsync(new((byte[])[.. head.Bytes.ToArray(), .. await form.ReadAsByteArrayAsync()]));
        Assert.True(result.Output.Body.Span.SequenceEqual(file), result.Detail);
    }

    [JavaScriptFact]
    public async Task JSON_may_start_with_a_byte_order_mark() => Assert.Equal(
        "[1]", await Fetch("return Response.json(await request.json());").BodyAsync(Post("a/b") + "|\uFEFF[1]"));

    [JavaScriptFact]
    public async Task Passing_a_body_on_does_not_create_a_stream()
    {
        var passed = await Fetch("return new Response(request.body);").SendAsync(Post("a/b") + "|abc");
        var streamed = await Fetch("return new Response(request.body.tee()[0]);").SendAsync(Post("a/b") + "|abc");
        Assert.Equal(streamed.Output.Show(), passed.Output.Show());
        Assert.InRange(passed.FuelUsed, 1, streamed.FuelUsed / 10);
    }

    static string Post(string type)
        => $"{{'kind':'http','method':'POST','url':'http://test.localhost/','headers':[['content-type','{type}']]}}";
}
