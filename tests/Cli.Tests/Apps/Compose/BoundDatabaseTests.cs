using QuilActors.Cli.Apps;

namespace QuilActors.Cli.Tests.Apps;

/// <summary>A developer's database must not replace the live one in a writable bind.</summary>
public sealed class BoundDatabaseTests : ComposeTest
{
    static readonly string Rows = "SQLite format 3".PadRight(1024, '\0');

    public BoundDatabaseTests() => Write($"shop/data/shop.db|{Rows}", "shop/data/shop.db-wal|a",
        $"shop/data/Orders [1]|{Rows}", "shop/data/zone.db|@ IN SOA", "shop/data/index.html|a");

    [Fact]
    public void It_is_neither_uploaded_nor_removed_from_the_volume()
    {
        var plan = Plan(App("volumes: ['./data:/data']"));

        Assert.Equal(["index.html", "zone.db"], Uploaded(plan));
        Assert.Contains("!data/shop.db", string.Concat(plan.Notes()));
        var ignored = new IgnoreRules(plan.Compose!.Ignored!.Split('\n'));
        Assert.All(["data/shop.db", "data/Orders [1]", "data/deleted.sqlite"],
            path => Assert.True(ignored.Covers(path, isFolder: false)));
    }

    [Fact]
    public void It_is_uploaded_on_request_or_if_the_app_cannot_change_it()
    {
        Assert.Equal(5, Uploaded(Plan(App("volumes: ['./data:/data:ro']"))).Count);
        Write("shop/.quilignore|!data/shop.db");
        Assert.Contains("shop.db", Uploaded(Plan(App("volumes: ['./data:/data']"))));
    }

    [Theory]
    [InlineData("data/shop.db", 0)]
    [InlineData("!data/shop.db", 1)]
    public void A_bind_of_the_file_alone_is_refused_until_the_user_decides(string line, int uploaded)
    {
        Assert.Contains("!data/shop.db", Refused(App("volumes: ['./data/shop.db:/shop.db']")));
        Write($"shop/.quilignore|{line}");
        Assert.Equal(uploaded, Uploaded(Plan()).Count);
    }

    static List<string> Uploaded(DeployPlan plan) =>
    [
        .. plan.Compose!.Services[0].Mounts[0].Files?.Entries.Where(one => !one.IsFolder).Select(one => one.Info.Name)
            ?? [],
    ];
}
