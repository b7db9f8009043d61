using System.CommandLine;
using QuilActors.Cli.Shell;

namespace QuilActors.Cli.Tests.Shell;

public sealed class UsageErrorsTests
{
    /// <summary>Whatever kind of value an option of any verb has.</summary>
    [Fact]
    public void What_an_option_takes_is_said_in_words()
    {
        Assert.Equal("--o takes a whole number up to 2147483647, such as 3, not 'x'", Fault<int>());
        Assert.Equal("--o takes a whole number up to 2147483647, such as 3, not 'x'", Fault<int?>());
        Assert.Equal("--o takes a whole number up to 2147483647, such as 3, not 'x'", Fault<int[]>());
        Assert.Equal("--o takes a whole number, such as 3, not 'x'", Fault<long>());
        Assert.Equal("--o takes a whole number from 0 to 4294967295, such as 3, not 'x'", Fault<uint>());
        Assert.Equal("--o takes a whole number from 0 upwards, such as 3, not 'x'", Fault<ulong?>());
        Assert.Equal("--o takes a number, such as 2.5, not 'x'", Fault<double>());
        Assert.Equal("--o takes a time in hours, minutes and seconds, such as 0:01:30, not 'x'", Fault<TimeSpan?>());
        Assert.Equal("--o takes a value of DateTime, not 'x'", Fault<DateTime>());
    }

    static string Fault<T>()
    {
        var root = new RootCommand { new Option<T>("--o") };
        return Assert.Single(UsageErrors.Of(root.Parse(["--o", "x"])));
    }
}
