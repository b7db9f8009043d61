namespace QuilActors.Cli.Node;

/// <summary><c>quil node</c>: what one node knows of itself and of its peers.</summary>
static class NodeCommand
{
    public static Command Build(CliContext context) => Verb.Group("node", "Inspect a node and its peers",
        Info(context), Peers(context), Score(context), Topics(context), ConfigCommand.Build(context));

    static Command Info(CliContext context)
        => Verb.Ask(context, "info", "Show the node's identity and version", async (_, admin, print, cancel) =>
        {
            var status = await admin.CallAsync(NodeRoutes.GetStatus, cancel);
            print.One(status, AdminJson.Default.NodeStatus, ("name", status.Name), ("peer id", status.PeerId),
                ("address", status.ShownAddress), ("in hex", status.Address.ToString()),
                ("version", status.Version));
        });

    static Command Peers(CliContext context)
        => Verb.Ask(context, "peers", "List connected peers", async (parsed, admin, print, cancel) =>
        {
            var peers = await admin.CallAsync(NodeRoutes.ListPeers, cancel);
            print.List(peers.Items, AdminJson.Default.PeerView,
                new("NAME", p => p.Name), new("PEER", p => p.Id, Short: p => $"..{p.Id[^Math.Min(8, p.Id.Length)..]}"),
                new("DIRECTION", p => p.Direction),
                new("SOURCE", p => p.Source),
                new("RTT", p => p.SilentSeconds is { } silent
                    ? string.Create(CultureInfo.InvariantCulture, $"silent {silent:0} s")
                    : p.RoundTripMilliseconds is { } rtt
                    ? string.Create(CultureInfo.InvariantCulture, $"{rtt:0.00} ms")
                    : "-", Right: true),
                new("SCORE", p => p.Score is { } score
                    ? string.Create(CultureInfo.InvariantCulture, $"{score:0.00}")
                    : "-", Right: true),
                new("AGENT", p => p.Agent),
                new("ADDRESSES", p => string.Join(' ', p.Addresses), WideOnly: true),
                new("PROTOCOLS", p => string.Join(' ', p.Protocols), WideOnly: true));
            var refused = (await admin.CallAsync(NodeRoutes.GetStatus, cancel)).InboundRefused;
            if (print.IsTable && refused.Count > 0)
            {
                context.Say(parsed, "inbound connections that failed: "
                    + string.Join(", ", refused.Select(r => $"{r.Key} ({r.Value})")));
            }
        });

    static Command Score(CliContext context)
    {
        var peer = new Argument<string?>("peer")
        {
            Description = "peer id or name; defaults to all peers",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var explain = new Option<bool>("--explain") { Description = "show every term with its cause, and by topic" };
        return Verb.Ask(context, "score", "Show the gossip scores of peers", async (parsed, admin, print, cancel) =>
        {
            var scores = (await admin.CallAsync(NodeRoutes.ListScores, cancel)).Items;
            if (parsed.GetValue(peer) is { } wanted)
            {
                scores = [.. scores.Where(s => s.Peer == wanted || s.Name == wanted)];
                if (scores.Count == 0)
                    throw new CliException(ExitCode.NotFound, "NoPeer", $"no score for peer '{wanted}'",
                        "see `quil node score`");
            }
            if (parsed.GetValue(explain) && print.IsTable)
            {
                foreach (var score in scores)
                    ScoreText.Explain(context.Output, score);
                return;
            }
            print.List(scores, AdminJson.Default.ScoreView,
                new("NAME", s => s.Name),
                new("PEER", s => s.Peer),
                new("SCORE", s => s.Total.ToString("0.00", CultureInfo.InvariantCulture), Right: true),
                new("STANDING", s => s.Standing),
                new("CONNECTED", s => s.Connected ? "yes" : "no"),
                new("WORST TERM", s => s.Parts.MinBy(p => p.Points) is { Points: < 0 } worst ? worst.Cause : "-"),
                new("TERMS", s => string.Join("  ", s.Parts.Select(p =>
                    string.Create(CultureInfo.InvariantCulture, $"{p.Name} {p.Points:0.00}"))), WideOnly: true));
        }, peer, explain);
    }

    static Command Topics(CliContext context)
        => Verb.Ask(context, "topics", "List gossip topics and their meshes", async (_, admin, print, cancel) =>
        {
            var topics = await admin.CallAsync(NodeRoutes.ListTopics, cancel);
            print.List(topics.Items, AdminJson.Default.TopicView,
                new("TOPIC", t => t.Topic), new("MESH", t => t.Mesh.Count.ToString(CultureInfo.InvariantCulture),
                    Right: true),
                new("SUBSCRIBERS", t => t.Subscribers.ToString(CultureInfo.InvariantCulture), Right: true),
                new("DELIVERED", t => t.Delivered.ToString(CultureInfo.InvariantCulture), Right: true),
                new("DUPLICATES", t => t.Duplicates.ToString(CultureInfo.InvariantCulture), Right: true),
                new("REJECTED", t => t.Rejected.ToString(CultureInfo.InvariantCulture), Right: true),
                new("PUBLISHED", t => t.Published.ToString(CultureInfo.InvariantCulture), Right: true));
        });
}
