using System.Text;
using QuilActors.Cli.Tests.Reference;
using QuilActors.Host.Apps;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Tests.Apps;

public sealed class AppConfTests
{
    const string Minimal = "name = shop\nmain = index.js\n";

    static AppManifest Parse(string text, AppManifest? defaults = null)
        => AppConf.Parse(Encoding.UTF8.GetBytes(text), defaults);

    static string ErrorOf(string text) => Assert.Throws<Refusal>(() => Parse(text)).Message;

    [Fact]
    public void The_example_of_the_manual_is_read_completely()
    {
        var page = File.ReadAllText(Checkout.PathOf("docs/guides/apps/deploy.md"));
        var app = Parse(page.Split("```hocon")[1].Split("```")[0]);
        Assert.Equal(("shop", "src/index.ts", "public"), (app.Name, app.Main, app.Site!.Folder));
        Assert.Equal((true, "/api/*", "EUR"), (app.Http.IsPublic, app.Http.Routes.Single(), app.Vars["CURRENCY"]));
        Assert.Equal(
            [new("PHOTOS", BindingKind.Bucket, "photos", "shop/", true), new("ORDERS", BindingKind.Queue, "orders")],
            app.Bindings);
        Assert.Equal([new(TriggerKind.Queue, "orders"), new(TriggerKind.Schedule, "0 3 * * *")], app.Triggers);
        Assert.Equal(AppLimits.Default with { MemoryBytes = 256 << 20, Time = TimeSpan.FromSeconds(10) }, app.Limits);
    }

    [Theory]
    [InlineData("tcp { ssh = 22 }", "tcp.ssh: must be a port")]
    [InlineData("tcp { 2222 = git }", "a service and its port")]
    [InlineData("tcp { 2222 = \"git:22\" }", "service of tcp.2222")]
    [InlineData("triggers = [{ schedule = \"0 3 * * *\", command = x, timeout = 8 days }]", "1 s to 7 days")]
    [InlineData("triggers = [{ schedule = \"0 3 * * *\", path = \"/a\", timeout = 1h }]", "only with a command")]
    public void A_wrong_port_or_scheduled_command_is_named_with_its_line(string setting, string error)
    {
        var defaults = new AppManifest { Name = "shop", Process = new() { Web = "serve" } };
        Assert.Matches($"^app.conf:2.*{error}", Assert.Throws<Refusal>(() => Parse($"\n{setting}", defaults)).Message);
    }

    [Fact]
    public void Redirects_claim_their_hosts_and_the_settings_of_the_proxy_are_read()
    {
        var http = Parse("http { redirects { \"WWW.a.example\" = A.example }, hosts = [\"*.a.example\", a.example] }\n"
            + "http { affinity = on, compress = off }",
            new() { Name = "shop", Process = new() { Web = "serve" } }).Http;
        Assert.Equal(["*.a.example", "a.example", "www.a.example"], http.Hosts);
        Assert.Equal(new("www.a.example", "a.example"), Assert.Single(http.Redirects!));
        Assert.Equal((AffinityKind.Cookie, true), (http.Affinity, http.IsUncompressed));
    }

    [Fact]
    public void An_app_is_private_by_default() => Assert.False(Parse(Minimal + "http.hosts = a.example").Http.IsPublic);

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    public void A_file_from_Windows_is_normalized(string encodingName)
    {
        var text = "\uFEFFname = Shop \r\nmain = \".\\\\src\\\\app.js\"\r\nsite.folder = ./public/\r\n"
            + "http.hosts = [Shop.Example]\r\nvars { CITY = Zürich, ZIP = 0810 }\r\n";
        var app = AppConf.Parse(Encoding.GetEncoding(encodingName).GetBytes(text));
        Assert.Equal(("shop", "src/app.js", "public"), (app.Name, app.Main, app.Site!.Folder));
        Assert.Equal(("shop.example", "Zürich", "0810"), (app.Http.Hosts[0], app.Vars["CITY"], app.Vars["ZIP"]));
    }

    [Theory]
    [InlineData("http.redirects { www.a.example = a.example }", "with quotes")]
    [InlineData("http.redirects { \"a.example\" = a.example }", "form a loop")]
    [InlineData("http.affinity = sticky", "cookie, address")]
    [InlineData("http.affinity = cookie", "no web process")]
    [InlineData("trigers = []", "did you mean \"triggers\"?")]
    [InlineData("public = true", "did you mean \"http.public\"?")]
    [InlineData("bindings.A { bucket = photos, wirte = true }", "did you mean \"write\"?")]
    [InlineData("bindings.A { bucket = photos, queue = orders }", "exactly one of bucket, queue")]
    [InlineData("bindings.A { queue = orders, write = false }", "only buckets and graphs")]
    [InlineData("bindings.A { topic = news, prefix = a }", "only buckets have a prefix")]
    [InlineData("bindings.A { bucket = quil-apps }", "reserved")]
    [InlineData("triggers = [{ queue = orders, batch-size = 11 }]", "1 to 10")]
    [InlineData("triggers = [{ schedule = \"61 * * * *\" }]", "between 0 and 59")]
    [InlineData("limits.time = 30", "needs a unit")]
    [InlineData("limits.memory = 2 GiB", "1024 MiB")]
    [InlineData("vars.A = [1]", "must be a string")]
    [InlineData("vars.my-name = 1", "my-name")]
    [InlineData("main = ../index.js", "relative path")]
    [InlineData("name = my_shop", "my_shop")]
    [InlineData("vars.A = ${PATH}", "not allowed")]
    [InlineData("vars.A = ${?PATH}", "not allowed")]
    [InlineData("include \"other.conf\"", "not allowed")]
    public void An_error_names_its_line_and_the_rule(string line, string rule)
    {
        var error = ErrorOf($"{Minimal}{line}\nreceipts = on");
        Assert.StartsWith("app.conf:3:", error);
        Assert.Contains(rule, error);
    }

    [Fact]
    public void Name_and_main_are_optional_only_with_defaults()
    {
        Assert.Contains("name: is missing", ErrorOf("main = index.js"));
        Assert.Contains("needs main or site", ErrorOf("name = shop"));
        var app = Parse("vars.B = 2\nlimits.fuel = 7", Parse(Minimal + "vars.A = 1\nlimits.time = 3 s"));
        Assert.Equal(("shop", "index.js", 2), (app.Name, app.Main, app.Vars.Count));
        Assert.Equal((7, 3), (app.Limits.Fuel, app.Limits.Time.Seconds));
    }

    [Fact]
    public void Size_is_bounded()
    {
        Assert.Contains("larger than 64 KiB", ErrorOf(Minimal + new string(' ', 64 << 10)));
        var vars = string.Concat(Enumerable.Range(0, 257).Select(i => $"vars.V{i} = 1\n"));
        Assert.Contains("at most 256", ErrorOf(Minimal + vars));
    }
}
