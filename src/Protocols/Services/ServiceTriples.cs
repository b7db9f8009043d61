using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Globalization;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Services.Keys;
using QuilActors.Protocols.Services.Leases;
using QuilActors.Protocols.Services.Mqtt;
using QuilActors.Protocols.Services.Queues;
using QuilActors.Protocols.Services.Schedules;

namespace QuilActors.Protocols.Services;

/// <summary>The service state that queries can see as RDF; see docs/guides/services/overview.md. The fields are an
/// allow-list with no message body, payload, task data, key material or secret.</summary>
static class ServiceTriples
{
    const string Queue = "queue", Node = "message";

    public static ImmutableArray<ResourceMapping> Kinds { get; } =
    [
        OfRows<QueueRow>(Queue, "os:Queue", QueueRow.Prefix, queue => queue.Name,
            ("osx:queueName", (_, queue) => queue.Name),
            ("osx:fifo", (_, queue) => queue.IsFifo),
            ("osx:created", (_, queue) => Term.OfTime(queue.Created)),
            ("osx:attributes", (_, queue) => queue.InForce().ToJson().ToJsonString()),
            ("osx:deadLetterQueue", (_, queue) => QueueOf(queue.DeadLetters?.Arn)),
            ("os:HeadNode", (tx, queue) => Queued.From(tx, queue, 0).FirstOrDefault()?.Iri)),
        new ResourceMapping<Queued>(Node, "os:QueueNode",
            ("osx:inQueue", (_, one) => ResourceMapping.IriOf(Queue, one.Queue.Name)),
            ("osx:messageId", (_, one) => one.Message.Id),
            ("osx:sequence", (_, one) => one.Message.Sequence),
            ("osx:groupId", (_, one) => one.Message.Group),
            ("osx:created", (_, one) => Term.OfTime(one.Message.Sent)),
            ("osx:receiveCount", (_, one) => one.Message.Receives),
            ("osx:state", (tx, one) => one.Message.HiddenUntil <= tx.Now ? "Visible"
                : one.Message.IsInFlight ? "InFlight" : "Delayed"),
            ("osx:visibleAt", (tx, one) => one.Message.HiddenUntil > tx.Now ? Time(one.Message.HiddenUntil) : null),
            ("os:NextNode", (tx, one)
                => Queued.From(tx, one.Queue, one.Message.Sequence + 1).FirstOrDefault()?.Iri))
        {
            Count = tx => tx.All<QueueRow>(QueueRow.Prefix).Sum(queue => (long)new Messages(tx, queue).Count),
            All = tx => tx.All<QueueRow>(QueueRow.Prefix).SelectMany(queue => Queued.From(tx, queue, 0)),
            Find = (tx, name) => name.Split('/') is [var queueName, var sequence]
                && tx.Get<QueueRow>(QueueRow.Prefix + queueName) is { } queue
                ? Queued.From(tx, queue, NumberIn(sequence)).FirstOrDefault() : null,
            Name = one => one.Name,
        },
        OfRows<KeyRow>("key", "os:Key", KeyService.Prefix, key => key.Id,
            ("osx:keyId", (_, key) => key.Id),
            ("osx:alias", (tx, key) => new KeyService(tx, default).AliasesOf(key)),
            ("os:Format", (_, key) => key.Spec),
            ("os:Protocol", (_, key) => key.Usage),
            ("osx:keyState", (_, key) => key.State),
            ("osx:version", (_, key) => key.Version),
            ("osx:created", (_, key) => Term.OfTime(key.Created))),
        OfRows<ScheduleRow>("schedule", "osx:Schedule", ScheduleRow.Prefix, one => one.Path,
            ("osx:scheduleName", (_, one) => one.Path),
            ("os:TaskSchedule", (_, one) => one.Expression),
            ("osx:zone", (_, one) => one.Zone),
            ("osx:state", (_, one) => one.State),
            ("osx:targetQueue", (_, one) => QueueOf(Input.Parse(one.Target).Text("Arn"))),
            ("osx:nextSlot", (_, one) => Time(one.Slot ?? 0)),
            ("osx:created", (_, one) => Term.OfTime(one.Created))),
        OfRows<AccessKeyRow>("access-key", "osx:AccessKey", Users.KeyPrefix, key => key.Id,
            ("osx:accessKeyId", (_, key) => key.Id),
            ("osx:userName", (_, key) => key.User),
            ("osx:state", (_, key) => key.Status),
            ("osx:created", (_, key) => Term.OfTime(key.Created))),
        new ResourceMapping<TaskRow>("task", "os:Task",
            ("osx:taskId", (_, task) => task.Id),
            ("os:TaskPriority", (_, task) => task.Priority),
            ("osx:state", (_, task) => task.State),
            ("osx:tries", (_, task) => task.Tries),
            ("osx:owner", (_, task) => task.State == TaskService.Queued ? null : task.Hold?.Owner),
            ("osx:created", (_, task) => Term.OfTime(task.Submitted)))
        {
            Count = tx => tx.Rows.CountUnder(TaskService.Prefix),
            All = tx => tx.All<TaskRow>(TaskService.Prefix),
            Find = (tx, id) => tx.Get<TaskRow>(TaskService.Prefix + TableTransaction.Sorted(NumberIn(id))),
            Name = task => task.Id.ToString(CultureInfo.InvariantCulture),
        },
        new ResourceMapping<LeaseRow>("lease", "osx:Lease",
            ("osx:leaseName", (_, lease) => lease.Name),
            ("osx:owner", (_, lease) => lease.Hold.Owner),
            ("osx:token", (_, lease) => lease.Hold.Token),
            ("osx:expires", (tx, lease) => Time(lease.Hold.Timed(tx).Due)))
        {
            Count = tx => tx.Rows.CountUnder(LeaseService.Prefix),
            All = tx => tx.All<LeaseRow>(LeaseService.Prefix).Where(lease => lease.Hold.MillisecondsLeft(tx) > 0),
            Find = (tx, name) => tx.Get<LeaseRow>(LeaseService.Prefix + name) is { } lease
                && lease.Hold.MillisecondsLeft(tx) > 0 ? lease : null,
            Name = lease => lease.Name,
        },
        OfPosts("retained", BrokerRows.Retained, "Retained"),
        OfPosts("waiting", BrokerRows.AllWaiting, "Waiting"),
        OfPosts("in-flight", BrokerRows.AllFlying, "InFlight"),
    ];

    public static FrozenSet<Term> Classes { get; } = Kinds.Select(static kind => kind.Class).ToFrozenSet();

    public static FrozenSet<Term> Properties { get; } = Kinds.SelectMany(static kind => kind.Properties).ToFrozenSet();

    static ResourceMapping<T> OfRows<T>(
        string kind, string type, string prefix, Func<T, string> name,
        params (string, Func<TableTransaction, T, object?>)[] fields)
        where T : class => new(kind, type, fields)
        {
            Count = tx => tx.Rows.CountUnder(prefix),
            All = tx => tx.All<T>(prefix),
            Find = (tx, text) => tx.Get<T>(prefix + text),
            Name = name,
        };

    /// <summary>After the prefix, a row key has the topic for a retained message, otherwise the session or
    /// group.</summary>
    static ResourceMapping<Posted> OfPosts(string kind, string prefix, string state)
    {
        var isRetained = prefix == BrokerRows.Retained;
        return new(kind, "os:IPCMessage",
            ("osx:topic", TopicOf),
            ("os:ToAddress", (tx, one) => TopicOf(tx, one).Split('/') is ["ipc", { Length: 64 } address]
                && address.All(char.IsAsciiHexDigit) ? address.ToLowerInvariant() : null),
            ("osx:state", (_, _) => state),
            ("osx:qos", (_, one) => one.Post.Qos),
            ("osx:clientId", (tx, one) => isRetained ? null
                : tx.Get<Session>(BrokerRows.Session(TableTransaction.NumberAt(one.Name, 0)))?.ClientId),
            ("osx:expires", (_, one) => Time(one.Post.Expires)))
        {
            Count = tx => tx.Rows.CountUnder(prefix),
            All = tx => tx.Rows.Under(prefix).Select(row => Read(tx, row)).OfType<Posted>(),
            Find = (tx, name) => tx.Rows[prefix + name] is { } value ? Read(tx, new(prefix + name, value)) : null,
            Name = one => one.Name,
        };

        Posted? Read(TableTransaction tx, Row row)
            => tx.ReadPost(row) is var post && !post.HasExpired(tx.Now)
            ? new Posted(row.Key[prefix.Length..], post) : null;

        string TopicOf(TableTransaction tx, Posted one)
            => isRetained ? one.Name : Publication.Decode(new Broker(tx).BytesOf(one.Post)).Topic;
    }

    static Term? QueueOf(string? arn)
        => arn is null || Target.TopicOf(arn) is not null ? null : ResourceMapping.IriOf(Queue, arn.Split(':')[^1]);

    static Term? Time(long at) => at == 0 ? null : Term.OfTime(at);

    static long NumberIn(string text)
        => long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : 0;

    sealed record Posted(string Name, StoredPublication Post);

    sealed record Queued(QueueRow Queue, Message Message)
    {
        public string Name => string.Create(CultureInfo.InvariantCulture, $"{Queue.Name}/{Message.Sequence}");

        public Term Iri => ResourceMapping.IriOf(Node, Name);

        public static IEnumerable<Queued> From(TableTransaction tx, QueueRow queue, long sequence)
            => new Messages(tx, queue).Oldest(sequence).Select(message => new Queued(queue, message));
    }
}
