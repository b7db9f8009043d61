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
    public async Task A_value_arrives_as_it_was_meant(string text, string value)
        => Assert.Equal(value, (await ReadAsync(text))["A"]);

    [Theory]
    [InlineData("k7$Qm2xVb9")]
    [InlineData("$2b$10$Qm2xVb9")]
    [InlineData("\"k7$Qm2xVb9\"")]
    [InlineData("pa$$Qm2xVb9")]
    [InlineData("k7$HOME")]
    [InlineData("k7${Qm2xVb9}")]
    [InlineData("\"one\"Qm2xVb9")]
    [InlineData("'one' Qm2xVb9")]
    public async Task A_line_that_would_lose_or_gain_characters_is_refused_without_showing_them(string value)
    {
        var refusal = await Assert.ThrowsAsync<CliException>(() => ReadAsync($"B=1\nA={value}\n"));
        Assert.Matches("vars:2: .*single quotes", $"{refusal.Message} {refusal.Hint}");
        Assert.DoesNotContain("Qm2", refusal.Message);
    }

    [Fact]
    public async Task The_file_of_a_Compose_project_keeps_the_rules_of_Compose()
        => Assert.Equal("pa$word/home", (await ReadAsync("A=pa$$word$HOME", isForCompose: true))["A"]);

    [Fact]
    public async Task A_file_far_beyond_the_limit_is_not_read_to_its_end()
    {
        await using (var sparse = File.Create($"{Folder}/large"))
            sparse.SetLength(1L << 33);
        var refusal = await Assert.ThrowsAsync<CliException>(() => ReadFileAsync("large", isForCompose: false));
        Assert.Equal("TooLarge", refusal.Code);
    }

    Task<Dictionary<string, string>> ReadAsync(string text, bool isForCompose = false)
    {
        Write($"vars|{text}");
        return ReadFileAsync("vars", isForCompose);
    }

    Task<Dictionary<string, string>> ReadFileAsync(string name, bool isForCompose) => SourceVerbs.ReadVariablesAsync(
        new(TextWriter.Null, TextWriter.Null, variable => variable == "HOME" ? "/home" : null),
        [$"{Folder}/{name}"], default, isForCompose);
}
