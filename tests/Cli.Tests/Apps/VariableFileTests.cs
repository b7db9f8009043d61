using QuilActors.Cli.Apps;
using QuilActors.Cli.Shell;

namespace QuilActors.Cli.Tests.Apps;

public sealed class VariableFileTests : ProjectFolderTest
{
    [Theory]
    [InlineData("A='k7$Qm2xVb9' # a comment", "k7$Qm2xVb9")]
    [InlineData("A=\"k7\\$Qm2xVb9\"  \r\nB=1", "k7$Qm2xVb9")]
    [InlineData("A=5$ or $6 # in $HOME", "5$ or $6")]
    [InlineData("B=db\nA=pg://${B}${HOME}${C:-/shop}", "pg://db/home/shop")]
    public void A_value_arrives_as_it_was_meant(string text, string value) => Assert.Equal(value, Read(text)["A"]);

    [Theory]
    [InlineData("k7$Qm2xVb9")]
    [InlineData("$2b$10$Qm2xVb9")]
    [InlineData("\"k7$Qm2xVb9\"")]
    [InlineData("pa$$Qm2xVb9")]
    [InlineData("k7$HOME")]
    [InlineData("k7${Qm2xVb9}")]
    [InlineData("\"one\"Qm2xVb9")]
    [InlineData("'one' Qm2xVb9")]
    public void A_line_that_would_lose_or_gain_characters_is_refused_without_showing_them(string value)
    {
        var refusal = Assert.Throws<CliException>(() => Read($"B=1\nA={value}\n"));
        Assert.Matches("vars:2: .*single quotes", $"{refusal.Message} {refusal.Hint}");
        Assert.DoesNotContain("Qm2", refusal.Message);
    }

    [Fact]
    public void The_file_of_a_Compose_project_keeps_the_rules_of_Compose()
        => Assert.Equal("pa$word/home", Read("A=pa$$word$HOME", isForCompose: true)["A"]);

    [Fact]
    public void A_file_far_beyond_the_limit_is_not_read_to_its_end()
    {
        using (var sparse = File.Create($"{Folder}/large"))
            sparse.SetLength(1L << 33);
        Assert.Equal("TooLarge", Assert.Throws<CliException>(() => ReadFile("large", isForCompose: false)).Code);
    }

    Dictionary<string, string> Read(string text, bool isForCompose = false)
    {
        Write($"vars|{text}");
        return ReadFile("vars", isForCompose);
    }

    Dictionary<string, string> ReadFile(string name, bool isForCompose) => SourceVerbs.ReadVariables(
        new(TextWriter.Null, TextWriter.Null, variable => variable == "HOME" ? "/home" : null),
        [$"{Folder}/{name}"], isForCompose);
}
