using QuilActors.Cli.Shell;

namespace QuilActors.Cli.Tests.Shell;

public sealed class CommandLineTests
{
    [Theory]
    [InlineData("@FILE", "one --two")]
    [InlineData("status @FILE", "status one --two")]
    [InlineData("app deploy @FILE", "app deploy @FILE")]
    [InlineData("fs cp @FILE b", "fs cp @FILE b")]
    [InlineData("fs cp a b @FILE", "fs cp a b one --two")]
    [InlineData("app deploy @missing", "app deploy @missing")]
    [InlineData("status --node @FILE", "status --node @FILE")]
    [InlineData("chat send n2 @FILE", "chat send n2 @FILE")]
    [InlineData("hg kv put @FILE @FILE", "hg kv put @FILE @FILE")]
    [InlineData("private invite club @FILE", "private invite club @FILE")]
    [InlineData("app run web -- cat @FILE", "app run web -- cat @FILE")]
    public void A_file_of_arguments_is_read_unless_its_name_may_be_a_users_text(string typed, string meant)
    {
        var file = Path.GetTempFileName();
        try
        {
            File.WriteAllText(file, "one --two");
            var root = CommandTree.Build(new CliContext(TextWriter.Null, TextWriter.Null, static _ => null));
            string[] Words(string line) => [.. line.Split(' ').Select(word => word.Replace("FILE", file))];

            Assert.Equal(Words(meant), CommandLine.WithResponseFiles(root, Words(typed)));
        }
        finally
        {
            File.Delete(file);
        }
    }
}
