using System.CommandLine;
using System.Net;
using System.Text.RegularExpressions;
using QuilActors.Actors.Admin.Journal;
using QuilActors.Actors.Comms.Chat;
using QuilActors.Actors.Files;
using QuilActors.Actors.Inspection;
using QuilActors.Cli.Shell;
using QuilActors.Protocols.Routes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Cli.Tests.Reference;

/// <summary>Compares the declarations of the admin routes with the server, the commands and the manual.</summary>
public sealed partial class AdminRouteTests
{
    [GeneratedRegex(@"quil ((?:[\w-]+ )*)([\w|]+)")]
    static partial Regex CommandNames { get; }

    [GeneratedRegex(@"\{\**(\w+)\}")]
    static partial Regex PathParameter { get; }

    [GeneratedRegex(@"(?s)(?:class|record) (\w+).*(?:\.RequireWrite\(|\.WriteDisabled\(|Request\.Query\b[\[.;])")]
    static partial Regex TypeWithOwnCheck { get; }

    [Fact]
    public async Task Every_route_is_declared_once_and_served()
    {
        await using var served = new ServedRoutes(allowWrite: false);
        var declared = ServedRoutes.Declared().Select(route => $"{route}").Order().ToList();
        Assert.Distinct(declared);
        Assert.Equal(declared, served.AtMember.Concat(ServedRoutes.AtHolder).Concat(ServedRoutes.AtHost)
            .Select(one => $"{one.Route}").Distinct().Order());
        Assert.All(ServedRoutes.AtHolder, one => Assert.DoesNotMatch(PathParameter,
            one.Route.Path.EndsWith("/{id}", StringComparison.Ordinal) ? one.Route.Path[..^4] : one.Route.Path));
        Assert.All(ServedRoutes.AtHolder, one => Assert.Null(one.Route.Right.GuardedChange));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Exactly_the_routes_that_are_listed_as_not_allowed_are_refused(bool allowWrite)
    {
        await using var served = new ServedRoutes(allowWrite);
        using var client = await served.StartAsync();
        var palettes = await client.GetFromJsonAsync(NodeRoutes.ListPalettes.Path, NodeRoutes.ListPalettes.Response);
        var listed = palettes!.Items.SelectMany(palette => palette.Commands).Where(one => !one.Allowed)
            .Select(one => $"{one.Method} {one.Route}").ToList();
        Assert.Equal(allowWrite, listed.Count == 0);
        foreach (var route in served.AtMember.Select(one => one.Route).Except([NodeRoutes.ListPalettes]))
        {
            var expected = listed.Contains($"{route}") ? HttpStatusCode.Forbidden : ServedRoutes.Admitted;
            Assert.Equal((route, expected), (route, await StatusAsync(client, route)));
        }
    }

    [Fact]
    public async Task Only_probes_sessions_and_mqtt_are_open_without_a_token()
    {
        AdminRoute[] open =
        [
            ProbeRoutes.Live, ProbeRoutes.Ready, ProbeRoutes.Health, ProbeRoutes.Metrics, SessionRoutes.Open,
            SessionRoutes.Get, SessionRoutes.Close, ServiceRoutes.OpenMqtt,
        ];
        Assert.Empty(ServedRoutes.Declared().Where(route => route.Right.IsAnonymous).Except(open));
        await using var served = new ServedRoutes(allowWrite: false);
        using var client = await served.StartAsync(withToken: false);
        foreach (var route in served.AtMember.Select(one => one.Route))
        {
            var expected = open.Contains(route) ? ServedRoutes.Admitted : HttpStatusCode.Unauthorized;
            Assert.Equal((route, expected), (route, await StatusAsync(client, route)));
        }
    }

    [Fact]
    public async Task A_node_without_a_cluster_says_so_instead_of_asking_for_allow_write()
    {
        await using var served = new ServedRoutes(allowWrite: false, hasCluster: false);
        using var client = await served.StartAsync();
        Assert.Equal(HttpStatusCode.Conflict, await StatusAsync(client, ClusterRoutes.Leave));
        Assert.Equal(HttpStatusCode.Conflict, await StatusAsync(client, ClusterRoutes.Down));
    }

    /// <summary>The context keeps its check only because that is public API.</summary>
    [Fact]
    public void No_handler_checks_allow_write_or_reads_the_query_itself() => Assert.Equal(
        ["AdminContext", "AdminPipeline"], Checkout.Search("src/Gateways/Admin", TypeWithOwnCheck).Order());

    [Fact]
    public void The_security_page_lists_the_commands_that_need_allow_write()
    {
        var list = File.ReadLines(Checkout.PathOf("docs/concepts/security.md"))
            .SkipWhile(line => line != "## What `--allow-write` guards").SkipWhile(line => !line.StartsWith('-'))
            .TakeWhile(line => line.Length > 0);
        var guarded = ServedRoutes.Declared().Where(route => route.Right.GuardedChange is not null);
        Assert.Equal(guarded.Select(route => route.Commands).Order(), list.SelectMany(CommandsIn).Order());
    }

    [Fact]
    public void Every_command_that_a_route_names_exists()
    {
        Command? root = CommandTree.Build(new CliContext(TextWriter.Null, TextWriter.Null, _ => null));
        Assert.All(ServedRoutes.Declared().SelectMany(route => CommandsIn(route.Commands)), name => Assert.NotNull(
            name.Split(' ')[1..].Aggregate<string, Command?>(root, (group, word)
                => group?.Subcommands.FirstOrDefault(one => one.Name == word || one.Aliases.Contains(word)))));
    }

    [Fact]
    public void The_declared_page_sizes_are_those_of_the_actors() => Assert.Equal<long>(
        [ActorQuery.LimitMax, JournalAdmin.PageMax, ReadLines.LimitMax, FilesLimits.ListItemsMax],
        [ActorRoutes.Limit.Max, JournalRoutes.Limit.Max, ChatRoutes.Limit.Max, ObjectRoutes.Max.Max]);

    [Fact]
    public void Arguments_are_escaped_and_must_be_declared()
    {
        var route = StorageRoutes.RemoveHolder.With(StorageRoutes.Holder, "a/b {force}?");
        Assert.Equal("/api/v1/storage/holders/a%2Fb%20%7Bforce%7D%3F?force=true",
            route.With(StorageRoutes.Force, true).Target());
        Assert.Equal(route.Target(), route.With(StorageRoutes.Force, false).Target());
        Assert.Equal("/api/v1/frames/18446744073709551615",
            ChainRoutes.GetFrame.With(ChainRoutes.Number, ulong.MaxValue).Target());
        Assert.Throws<InvariantBrokenException>(() => route.With(StorageRoutes.ReadAll, true));
        Assert.Throws<InvariantBrokenException>(() => StorageRoutes.RemoveHolder.Target());
    }

    static IEnumerable<string> CommandsIn(string text) => CommandNames.Matches(text)
        .SelectMany(match => match.Groups[2].Value.Split('|').Select(verb => $"quil {match.Groups[1]}{verb}"));

    /// <summary>Each parameter of the path has the value 1.</summary>
    internal static async Task<HttpStatusCode> StatusAsync(HttpClient client, AdminRoute route)
    {
        foreach (var name in PathParameter.Matches(route.Path).Select(match => match.Groups[1].Value))
            route = route.With(Assert.Single(route.Parameters, parameter => parameter.Name == name), "1");
        using var request = new HttpRequestMessage(HttpMethod.Parse(route.Method), route.Target());
        using var response = await client.SendAsync(request);
        return response.StatusCode;
    }
}
