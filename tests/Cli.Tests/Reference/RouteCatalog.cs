using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Os.Oblivious;
using static QuilActors.Cli.Tests.Reference.RouteBody;
using static QuilActors.Cli.Tests.Reference.RouteParameter;

namespace QuilActors.Cli.Tests.Reference;

/// <summary>Describes every route of the admin API. A test fails if this list and the gateway differ.</summary>
static class RouteCatalog
{
    static AdminJson Json => AdminJson.Default;

    public static RouteDescription[] All() =>
    [
        .. General(), .. Chain(), .. Membership(), .. Objects(), .. Graphs(), .. Services(), .. Coins(), .. Chat(),
        .. Identities(), .. Inspection(), .. Journal(), .. AppRouteCatalog.All(), .. StorageRouteCatalog.All(),
    ];

    public static RouteDescription Route(string route, string summary, params RouteBody[] responses)
        => new(route, summary, responses);

    static RouteParameter Limit(string name, int max, int absent, int min = 1)
        => Number(name, "The maximum number of items.", min, max, absent);

    static RouteDescription[] General() =>
    [
        Route("GET /livez", "Check that the process runs", "text/plain"),
        Route("GET /readyz", "Check that the node can serve", "text/plain").Status(200, 503)
            .Note("The body is `ok`, or one line per fault."),
        Route("GET /healthz", "Get faults and warnings with their remedies", Json.HealthView).Status(200, 503),
        Route("GET /metrics", "Get metrics in the Prometheus text format", "text/plain"),
        Route("GET palettes", "List the route groups and their commands", Json.Palettes),
        Route("POST session/token", "Create a single-use dashboard link, valid for 24 hours", Json.DashboardLinkView),
        Route("POST session", "Exchange a dashboard token for a 12-hour session cookie", Json.SessionView)
            .TakesJson(Json.SessionRequest, "token"),
        Route("GET session", "Get the caller's session", Json.SessionView).Note("Without one, `csrf` is empty."),
        Route("GET status", "Get the node's status", Json.NodeStatus),
        Route("GET config", "List the effective settings and their origins", Json.ConfigEntries),
        Route("GET peers", "List connected peers", Json.Peers),
        Route("GET mesh", "List gossip meshes", Json.Meshes),
        Route("GET scores", "List the gossip scores of peers", Json.Scores),
        Route("GET topics", "List gossip topics", Json.Topics),
    ];

    static RouteDescription[] Chain() =>
    [
        Route("GET frames", "List frames of the head's branch", Json.Frames)
            .With(Number("from", "The first frame. Without it, the newest are listed."), Limit("count", 256, 20)),
        Route("GET frames/head", "Get the head frame", Json.FrameView),
        Route("GET frames/{number}", "Get a frame", Json.FrameView).With(Number("number", "The frame number.")),
        Route("GET consensus", "Get the state of consensus and recent reorganisations", Json.ConsensusView),
        Route("GET tokenomics", "Get a ten-year projection of the token supply", Json.SupplyView),
        Route("GET earnings", "Get this node's earnings", Json.EarningsView),
        Route("GET earnings/history", "List up to 3,600 recent earnings entries", Json.EarningEntries)
            .With(Text("since", "How far back to go: a number followed by s, m, h or d. Default: `1h`.")),
        Route("GET earnings/explain", "Stream the reward calculation of frames", Lines(Json.FrameAccountView)).With(
            Number("from", "The first frame. By default the range is one epoch long."),
            Number("to", "The last frame. Default: the newest."),
            Number("epoch", "Selects all frames of this epoch instead."),
            Text("profile", "Comma-separated reward profiles of other releases to compare with.")),
    ];

    static RouteDescription[] Membership() =>
    [
        Route("GET members", "List members and applicants", Json.MembersView),
        Route("POST members/join", "Request membership for this node", Json.MembersView),
        Route("POST members/pause", "Request to pause this node's membership", Json.MembersView),
        Route("POST members/resume", "Request to resume this node's membership", Json.MembersView),
        Route("POST members/leave", "Request to leave the network", Json.MembersView),
        Route("POST members/admit", "Approve an applicant", Json.MembersView).TakesJson(Json.AdmitRequest, "who"),
        Route("GET upgrade", "Get the levels of the network and its members", UpgradeJson.Default.UpgradeView),
        Route("POST upgrade/finish", "Vote to raise the level; repeat until it rises", UpgradeJson.Default.UpgradeView)
            .TakesJson(UpgradeJson.Default.FinishUpgradeRequest),
        Route("GET market", "Get the joined storage market, or else the network's own", MarketJson.Default.MarketView),
        Route("GET market/file", "Get the public file of the network's market", MarketJson.Default.MarketFileView),
        Route("POST market/open", "Vote to open the market; repeat until it counts", MarketJson.Default.MarketView)
            .TakesJson(MarketJson.Default.OpenMarketRequest),
        Route("GET market/token", "Get the balance on the joined market", MarketJson.Default.MarketBalanceView),
        Route("POST market/token/claim", "Withdraw the claimable escrow balance", MarketJson.Default.MarketStepView),
        Route("POST market/token/transfer", "Submit the next step of a payment", MarketJson.Default.MarketStepView)
            .TakesJson(Json.TransferRequest, "to", "units"),
        Route("GET shards", "List shards", Json.Shards),
        Route("GET shards/{id}", "Get a shard", Json.ShardView).With(Text("id", "The shard's number or address.")),
        Route("GET shards/plan", "Get the progress of resharding", Json.ShardPlanView),
        Route("POST shards/split", "Request to double the number of shards", Json.ShardPlanView),
        Route("POST shards/merge", "Request to halve the number of shards", Json.ShardPlanView),
        Route("POST shards/move", "Hand the node over to a standby machine", Json.MoveView).TakesJson(Json.MoveRequest),
        Route("GET cluster", "List the node's machines", Json.Machines)
            .Note("All cluster routes respond with 409 if the node has no cluster."),
        Route("GET cluster/moves", "List moves of shards between machines, newest first", Json.MachineMoves),
        Route("POST cluster/leave", "Ask a machine to leave", Json.MachineRequest).TakesJson(Json.MachineRequest),
        Route("POST cluster/down", "Remove a failed machine", Json.MachineRequest).TakesJson(Json.MachineRequest),
    ];

    static RouteDescription[] Objects()
    {
        var bucket = Text("bucket", "The bucket's name.").Required();
        var name = bucket with { Name = "name" };
        var version = Text("version", "A version id. Default: the current version.");
        RouteParameter[] listing =
        [
            bucket, Text("prefix", "Only keys with this prefix."), Text("after", "Start after this key."),
            Text("delimiter", "Groups keys into common prefixes, usually `/`."), Limit("max", 1000, 1000, min: 0),
        ];
        RouteParameter[] conditions =
        [
            Header("If-Match", "The object must have one of these ETags."),
            Header("If-None-Match", "The object must have none of these ETags; with `*`, it must not exist."),
            Header("If-Unmodified-Since", "The object must not be newer than this. Ignored with If-Match."),
            Header("x-amz-if-match-size", "The object must have this size."),
            Header("x-amz-if-match-last-modified-time", "The object must have this modification time."),
        ];
        RouteDescription[] objects =
        [
            Route("GET object", "Download or describe an object", "application/octet-stream", Json.ObjectStatView)
                .With(version, Text("stat", "If present, the response is the object's metadata and blocks as JSON.")),
            Route("PUT object", "Upload an object", Json.ObjectView).Status(201).Takes("*/*").With(conditions),
            Route("DELETE object", "Delete an object or one version").With(version).With(conditions),
        ];
        return
        [
            Route("GET buckets", "List buckets", Json.Buckets),
            Route("GET bucket", "Get a bucket's configuration", Json.BucketView).With(name),
            Route("PUT bucket", "Create a bucket", Json.BucketView).Status(201).With(name),
            Route("DELETE bucket", "Delete an empty bucket").With(name),
            Route("PUT buckets/{bucket}", "Create a bucket", Json.BucketView).Status(201).With(bucket),
            Route("DELETE buckets/{bucket}", "Delete an empty bucket").With(bucket),
            Route("PUT bucket/versioning", "Enable or suspend versioning")
                .With(name, OneOf("status", "The new state.", "Enabled", "Suspended").Required()),
            Route("PUT bucket/policy", "Set a bucket's S3 policy document").With(name).Takes("application/json"),
            Route("DELETE bucket/policy", "Delete a bucket's policy").With(name),
            Route("PUT bucket/public", "Set a policy that allows anonymous reads")
                .With(name, Text("prefix", "Only for keys with this prefix, which must not contain `*`, `?` or `$`.")),
            Route("GET objects", "List objects", Json.ObjectListView).With(listing),
            Route("GET versions", "List object versions", Json.ObjectListView).With(listing)
                .With(Text("afterVersion", "The `nextVersion` of the previous page.")),
            .. objects.Select(route => route.With(bucket, Text("key", "The object's key.").Required())),
            .. objects.Select(route => (route with { Route = route.Route + "s/{target}" })
                .With(Text("target", "`bucket/key`. For a key with a `.` or `..` segment, use `/api/v1/object`."))),
            Route("GET storage", "Get disk usage", Json.StorageView),
            Route("POST storage/gc", "Collect unreferenced blocks", Json.GarbageView)
                .With(OneOf("dryRun", "With `true`, nothing is deleted.", "true", "false")),
            Route("POST storage/expire", "Apply lifecycle rules now", Json.ExpiredView),
            Route("POST storage/check", "Verify and repair one page of a bucket's objects", CheckJson.Default.CheckPage)
                .TakesJson(CheckJson.Default.CheckRequest, "bucket"),
        ];
    }

    static RouteDescription[] Graphs()
    {
        const string Form = "application/x-www-form-urlencoded";
        var stored = GraphJson.Default.StoredView;
        RouteBody[] rdf = [.. RdfFormat.OfTriples.Select(one => one.MediaTypes[0])];
        RouteBody[] results = [.. RdfFormat.OfRows.Select(one => one.MediaTypes[0]).Distinct(), .. rdf, "text/plain"];
        var timeout = new RouteParameter("timeout", "A time limit in seconds.", JsonSchemas.Typed("number"));
        var baseIri = Text("base", "The base for relative IRIs.");
        var format = Text("format", "The response format, such as `json` or `nq`. It overrides the Accept header.");
        RouteParameter[] query =
        [
            Repeated("default-graph-uri", "The graphs that form a query's default graph."),
            Repeated("named-graph-uri", "A query's named graphs."), format, baseIri, timeout,
            OneOf("explain", "Returns the plan as text; `analyze` also runs the query.", "true", "analyze", "false"),
        ];
        RouteParameter[] update =
        [
            Repeated("using-graph-uri", "The graphs that form an update's default graph."),
            Repeated("using-named-graph-uri", "An update's named graphs."),
            Flag("atomic", "Refuses an update that cannot run as one transaction."),
        ];
        RouteParameter[] graph =
            [Text("graph", "A graph's IRI."), Text("default", "If present, selects the default graph."), timeout];
        var document = Text("document",
            "16 to 64 letters and digits. N-Triples or N-Quads requests with the same value share blank node labels.");
        return
        [
            Route("GET sparql", "Run a SPARQL query", results).With(Text("query", "The query text.")).With(query)
                .Note("Without any parameter, it returns the service description."),
            Route("POST sparql", "Run a SPARQL query or update", [.. results, stored]).With(query).With(update)
                .Takes("application/sparql-query", "application/sparql-update", Form)
                .Note("A form has the field `query` or `update`."),
            Route("POST sparql/update", "Run a SPARQL update", stored).With(update).With(baseIri, timeout)
                .Takes("application/sparql-update", Form).Note("A form has the field `update`."),
            Route("GET graphs", "Export one graph, or all if none is selected", rdf).With(graph).With(format),
            Route("HEAD graphs", "Check that a graph exists").Status(200).With(graph).With(format),
            Route("POST graphs", "Add statements", stored).Status(200, 201).Takes(rdf).With(graph).With(baseIri,
                document, OneOf("replace", "First deletes the statements about the body's subjects.", "subjects")),
            Route("PUT graphs", "Replace the selected graph", stored).Status(200, 201).Takes(rdf).With(graph)
                .With(baseIri, document),
            Route("DELETE graphs", "Delete the selected graph", stored).With(graph),
            Route("POST graphs/oblivious", "Exchange one message of an oblivious read", "application/octet-stream")
                .Takes("application/octet-stream").With(
                    Text("graph", "The graph's IRI. Default: the caller's default graph."),
                    Text("store", "The class of a key-value store, such as `urn:data:kv`. Default: all subjects.")),
            Route("GET hypergraph/atoms", "List atoms", Json.Atoms).With(
                Text("type", "Only atoms whose type has this prefix."), Limit("limit", 1000, 100),
                Text("prefix", "Only addresses with these leading hex digits.")),
            Route("GET hypergraph/atom", "Look up atoms by address", LookupJson.Default.AtomSheets)
                .With(Text("address", "The first 16 to 64 hex digits of an address.").Required()),
            Route("POST hypergraph/oblivious", "Exchange one oblivious lookup message", LookupJson.Default.ByteArray)
                .TakesJson(LookupJson.Default.ByteArray),
        ];
    }

    static RouteDescription[] Services() =>
    [
        Route("POST os/{service}/{action}", "Call a service with the root key's permissions", "application/json")
            .Takes("application/json").Note("Both bodies are the JSON of the service's own protocol.").With(
                OneOf("service", "The service.", "sqs", "kms", "iam", "scheduler", "lease", "task", "ipc"),
                Text("action", "The action, such as `ListQueues`.")),
        Route("GET ipc", "Open an MQTT WebSocket as the administrator").Status(101)
            .Note("The subprotocol is `mqtt`. Requests with an Origin header are refused."),
        Route("GET /mqtt", "Open an MQTT WebSocket").Status(101)
            .Note("The subprotocol is `mqtt`. The client sends an access key in its CONNECT packet."),
    ];

    static RouteDescription[] Coins()
    {
        var owner = Text("address", "The owner's address, with a checksum or in hex. Default: this node.");
        return
        [
            Route("GET token", "Get a balance", Json.BalanceView).With(owner),
            Route("GET token/coins", "List an owner's 1,000 largest coins", Json.Coins).With(owner),
            Route("GET token/proof", "Get a balance proof for a light client", Json.LightView).With(owner),
            Route("GET token/orders", "List the wallet's orders", Json.Orders),
            Route("GET token/orders/{id}", "Get an order's state", Json.OrderView).With(Number("id", "The order id.")),
            Route("POST token/claim", "Turn confirmed earnings into a coin", Json.OrderView),
            Route("POST token/transfer", "Pay an address", Json.OrderView)
                .TakesJson(Json.TransferRequest, "to", "units"),
            Route("POST token/split", "Split a coin", Json.OrderView).TakesJson(Json.SplitRequest, "coin", "units"),
            Route("POST token/merge", "Merge coins", Json.OrderView).TakesJson(Json.MergeRequest),
        ];
    }

    static RouteDescription[] Chat()
    {
        var json = ChatJson.Default;
        var peer = Text("with", "The name, address or id of a node or group.").Required();
        return
        [
            Route("GET chat", "List conversations", json.Conversations),
            Route("GET chat/conversation", "Get a conversation", json.ConversationView).With(peer),
            Route("GET chat/lines", "List a conversation's messages", json.Lines).With(peer, Limit("limit", 500, 50),
                Number("after", "Start after this message. Without it, the newest are listed.")),
            Route("POST chat/send", "Send a message", json.ChatLineView).TakesJson(json.ChatRequest, "with", "text"),
            Change("read", "Mark messages as read"),
            Change("verify", "Verify a peer by its safety number", "text"),
            Change("clear", "Erase a conversation's history on this node"),
            Change("create", "Create a group"),
            Change("add", "Add one member to a group", "members"),
            Change("remove", "Remove one member from a group", "members"),
            Change("leave", "Leave a group"),
            Change("heal", "Renew a group's keys"),
            Route("GET mix", "Get mixnet statistics", MixJson.Default.MixView),
        ];

        RouteDescription Change(string action, string summary, params string[] fields)
            => Route($"POST chat/{action}", summary, json.ConversationView)
                .TakesJson(json.ChatRequest, ["with", .. fields]);
    }

    static RouteDescription[] Identities()
    {
        var json = KeyJson.Default;
        var address = Text("address", "An identity's address (`Qx...`). Default: the active identity.");
        return
        [
            Route("GET keys", "List identities", json.Keys),
            Route("GET keys/show", "Get an identity", json.KeyView).With(address),
            Route("POST keys/create", "Create an identity and make it active", json.KeyView)
                .With(OneOf("recovery", "Creates it without a recovery key.", "none")),
            Route("POST keys/backup", "Export an identity, encrypted to a public key", json.SealedKeyView)
                .With(address).TakesJson(json.KeyExportRequest, "to"),
            Route("POST keys/restore", "Import an identity and make it active", json.KeyView)
                .TakesJson(json.SealedKeyView, "box"),
            Route("POST keys/rotate", "Replace the active identity with a successor", json.KeyView),
            Route("POST keys/recover", "Succeed a lost identity by using its recovery key", json.KeyView)
                .TakesJson(json.SealedKeyView, "box"),
            Route("POST keys/veto", "Veto a pending recovery", json.KeyView).With(address),
            Route("POST keys/rm", "Erase the keys of a former identity", json.KeyView)
                .With(Text("address", "The identity's address.").Required()),
        ];
    }

    static RouteDescription[] Inspection()
    {
        var path = Text("path", "An actor path. Default: `/user`.");
        var target = Text("path", "The path of an actor below `/user`.").Required();
        var follow = Text("follow", "If present, the response is an endless JSON Lines stream.");
        return
        [
            Route("GET actors", "Get the actor tree", Json.ActorView)
                .With(path, Number("depth", "Levels of children to include.", 0, 32, 3), Limit("limit", 1000, 1000)),
            Route("GET actors/list", "List the actors of a subtree", Json.ActorPageView).With(
                path, Text("type", "Only actors of this type."), Limit("limit", 1000, 1000),
                OneOf("sort", "The order. Default: `tree`.", "tree", "mailbox", "cpu", "restarts", "age", "processed"),
                Text("after", "The cursor from the previous page.")),
            Route("GET actors/inspect", "Get an actor's details and state", Json.ActorDetailView).With(path),
            Route("GET actors/trace", "Stream an actor's messages", Lines(Json.TraceLine)).With(
                path, OneOf("direction", "Which messages to trace. Default: `both`.", "in", "out", "both"),
                Number("limit", "The maximum number of messages per second.", 1, 10_000, 100),
                Number("seconds", "How long to trace.", 1, 3600, 10)),
            Route("POST actors/tell", "Send a message to an actor", Json.ActorActionView).With(target)
                .TakesJson(Json.TellRequest),
            Route("POST actors/stop", "Stop an actor", Json.ActorActionView).With(target),
            Route("POST actors/restart", "Restart an actor", Json.ActorActionView).With(target),
            Route("POST actors/suspend", "Suspend an actor", Json.ActorActionView).With(target),
            Route("POST actors/resume", "Resume a suspended actor", Json.ActorActionView).With(target),
            Route("GET logs", "List or follow recent log entries", Json.LogLines, Lines(Json.LogLine)).With(
                OneOf("level", "The lowest severity. Default: `debug`.", "debug", "info", "warning", "error"),
                Text("actor", "Only sources that match this wildcard pattern."), follow,
                Limit("count", 1000, 100, min: 0)),
            Route("GET deadletters", "List or follow dead letters", Json.DeadLetters, Lines(Json.DeadLetterLine))
                .With(follow),
            Route("GET events", "Follow the node's events", "text/event-stream", Lines(Json.EventEnvelope)).With(
                Text("types", $"Comma-separated event types: {string.Join(", ", AdminEvents.All)}. Default: all."),
                OneOf("format", "Sends JSON Lines instead of server-sent events.", "jsonl"),
                Header("Last-Event-ID", "Resume after this event. A `resync` event means that some were lost.")),
        ];
    }

    static RouteDescription[] Journal()
    {
        var id = Text("id", "A persistence id.").Required();
        var filter = Text("id", "Only this persistence id.");
        return
        [
            Route("GET journal", "List event streams", Json.JournalView)
                .With(Text("after", "Start after this persistence id."), Limit("limit", 1000, 1000)),
            Route("GET journal/events", "List a stream's events", Json.JournalPageView).With(
                id, Number("from", "The first sequence number.", 1), Number("to", "The last sequence number.", 1),
                Limit("limit", 1000, 1000)),
            Route("GET journal/replay", "Rebuild an actor's state from its events", Json.ReplayedStateView)
                .With(id, Number("at", "The last sequence number to apply. Default: the newest.")),
            Route("GET journal/verify", "Verify all event streams", Lines(Json.JournalCheckView)),
            Route("GET journal/export", "Export events and snapshots", Lines(Json.JournalRecord)).With(filter),
            Route("POST journal/import", "Import an export", Json.ImportedView).Takes(Lines(Json.JournalRecord)),
            Route("GET snapshots", "List snapshots", Json.Snapshots).With(filter),
            Route("POST snapshots", "Create a snapshot", Json.SnapshotView).Status(201).With(id),
            Route("DELETE snapshots", "Delete a snapshot")
                .With(id, Number("number", "The snapshot's sequence number.", 1).Required()),
        ];
    }
}
