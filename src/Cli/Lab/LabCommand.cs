using System.Net;
using QuilActors.Cli.Up;
using QuilActors.Host.Setup;

namespace QuilActors.Cli.Lab;

/// <summary><c>quil lab</c> injects faults into a running local network; <c>quil stop</c> stops the network.</summary>
static class LabCommand
{
    public static Command Build(CliContext context) => Verb.Group("lab", "Inject faults into the local network",
        Order(context, "kill", "Kill a node immediately, like kill -9"),
        Order(context, "restart", "Start a node, killing it first if it is running"),
        Partition(context), Delay(context), Drop(context),
        Verb.Plain("heal", "Remove all injected partitions, delays and packet loss", (parsed, cancel)
            => LinkAsync(context, parsed, "", "all links between the nodes are restored", cancel)));

    static Command Partition(CliContext context)
    {
        var sides = new Argument<string>("sides")
        { Description = "groups of nodes that name each node once, like \"n1,n2|n3\"" };
        return Verb.Plain("partition", "Split the network into groups that cannot reach each other", (parsed, cancel)
            => LinkAsync(context, parsed, "?sides=" + Uri.EscapeDataString(parsed.GetValue(sides)!),
                $"partitioned into {parsed.GetValue(sides)}; `quil status` shows which nodes make progress", cancel),
            sides);
    }

    static Command Delay(CliContext context)
    {
        var time = new Argument<int>("milliseconds") { Description = "one-way delay, 0 to 5,000" }.Between(0, 5_000);
        return Verb.Plain("delay", "Delay all traffic between the nodes", (parsed, cancel)
            => LinkAsync(context, parsed, Invariant($"?delay={parsed.GetValue(time)}"),
                Invariant($"traffic is delayed by {parsed.GetValue(time)} ms"), cancel), time);
    }

    static Command Drop(CliContext context)
    {
        var share = new Argument<int>("percent") { Description = "share of packets to lose, 0 to 90" }.Between(0, 90);
        return Verb.Plain("drop", "Simulate packet loss, with TCP retransmission after 200 ms", (parsed, cancel)
            => LinkAsync(context, parsed, Invariant($"?loss={parsed.GetValue(share)}"),
                Invariant($"{parsed.GetValue(share)} % of packets are lost"), cancel), share);
    }

    static Argument<int> Between(this Argument<int> argument, int least, int most)
    {
        argument.Validators.Add(result =>
        {
            if (result.Tokens.Count > 0 && (!int.TryParse(result.Tokens[0].Value, out var value)
                || value < least || value > most))
                result.AddError(Invariant($"'{result.Tokens[0].Value}' is not an integer from {least} to {most}"));
        });
        return argument;
    }

    static async Task<int> LinkAsync(
        CliContext context, ParseResult parsed, string query, string done, CancellationToken cancel)
    {
        await SendAsync(context.HomeOf(parsed), "/links" + query, "", cancel);
        context.Say(parsed, done);
        return ExitCode.Ok;
    }

    static string Invariant(FormattableString text) => FormattableString.Invariant(text);

    public static Command BuildStop(CliContext context)
        => Verb.Plain("stop", "Stop the local network", async (parsed, cancel) =>
        {
            await SendAsync(context.HomeOf(parsed), "/stop", "", cancel);
            return ExitCode.Ok;
        });

    static Command Order(CliContext context, string verb, string description)
    {
        var node = new Argument<string>("node") { Description = "node name, such as n2" };
        return Verb.Plain(verb, description, async (parsed, cancel) =>
        {
            var name = parsed.GetValue(node)!;
            await SendAsync(context.HomeOf(parsed), $"/{verb}/{Uri.EscapeDataString(name)}", name, cancel);
            context.Say(parsed, verb == "kill" ? $"{name} is down" : $"{name} was started");
            return ExitCode.Ok;
        }, node);
    }

    static async Task SendAsync(string home, string order, string node, CancellationToken cancel)
    {
        using var control = new ControlClient(DevnetLayout.ControlSocketOf(home));
        switch (await control.SendAsync(order, cancel))
        {
            case HttpStatusCode.NoContent:
                return;
            case HttpStatusCode.NotFound:
                throw new CliException(ExitCode.NotFound, "NoNode", $"the network has no node {node}",
                    "its nodes are n1, n2, ...; `quil env -o json` lists them");
            case HttpStatusCode.Conflict:
                throw new CliException(ExitCode.Conflict, "Down", $"{node} is down already",
                    $"start it with `quil lab restart {node}`");
            case null:
                throw new CliException(ExitCode.Unavailable, "NoNetwork",
                    $"no local network runs in {home}",
                    "start one with `quil up`, or name the folder of the running one with --home");
            case { } status:
                throw new CliException(ExitCode.Failed, "Failed", $"quil up answered {(int)status}", "see its output");
        }
    }
}
