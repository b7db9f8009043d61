using System.Text.Json.Nodes;
using QuilActors.Cli.Shell;
using YamlDotNet.Serialization;

namespace QuilActors.Cli.Tests.Shell;

public sealed class YamlTests
{
    [Fact]
    public void Nested_objects_and_lists_are_blocks()
        => Assert.Equal("""
            name: n1
            number: 12
            empty: []
            nothing: null
            head:
              selector: "00ff"
              tags:
                - a
                - "true"
            items:
              - id: 1
                text: "two words: here"
              - id: 2
            """.ReplaceLineEndings("\n"),
            Yaml.Of(JsonNode.Parse("""
            {"name":"n1","number":12,"empty":[],"nothing":null,
             "head":{"selector":"00ff","tags":["a","true"]},
             "items":[{"id":1,"text":"two words: here"},{"id":2}]}
            """)));

    [Theory]
    [InlineData("a \U0001f600 b\u00e9", "\"a \\U0001F600 b\u00e9\"")]
    [InlineData("say \"hi\"\\\n\u0007", "\"say \\\"hi\\\"\\\\\\n\\a\"")]
    [InlineData("No", "\"No\"")]
    public void A_text_is_quoted_as_it_is_read(string text, string written)
    {
        Assert.Equal(written, Yaml.Of(JsonValue.Create(text)));
        Assert.Equal(text, new Deserializer().Deserialize<string>(written));
    }

    [Theory]
    [InlineData("[[1,2],[],{}]", "- - 1\n  - 2\n- []\n- {}")]
    [InlineData("[{\"a\":[-1.5]}]", "- a:\n    - -1.5")]
    [InlineData("[\"\"]", "- \"\"")]
    [InlineData("[]", "[]")]
    [InlineData("null", "null")]
    public void Any_value_can_be_the_document(string json, string written)
        => Assert.Equal(written, Yaml.Of(JsonNode.Parse(json)));

    [Fact]
    public void A_long_text_stays_on_its_line()
        => Assert.DoesNotContain('\n', Yaml.Of(new JsonObject { ["a"] = string.Join(' ', Enumerable.Range(0, 999)) }));
}
