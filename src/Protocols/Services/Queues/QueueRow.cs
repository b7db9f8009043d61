using System.Collections.ObjectModel;
using System.Globalization;
using System.Text.Json.Nodes;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Services.Queues;

/// <summary>A queue without its messages. Times are milliseconds since 1970.</summary>
/// <param name="Id">Unique, even among queues that had the same name.</param>
/// <param name="Store">Identifies the rows of its messages; a purge assigns a new value.</param>
sealed record QueueRow(
    string Name, long Id, long Store, long Created, long Changed, long Purged, Dictionary<string, string> Attributes,
    Dictionary<string, string> Tags)
{
    public const string Prefix = "queue/", PolicyAttribute = "Policy";
    public const int VisibilitySecondsMax = 43_200, DelaySecondsMax = 900, WaitSecondsMax = 20, CountMax = 100_000;

    const string ServiceKey = "alias/aws/sqs";

    static readonly ReadOnlyDictionary<string, (int Least, int Most, int Usual)> Numbers
        = new Dictionary<string, (int Least, int Most, int Usual)>
        {
            ["DelaySeconds"] = (0, DelaySecondsMax, 0),
            ["MaximumMessageSize"] = (1_024, Content.BytesMax, Content.BytesMax),
            ["MessageRetentionPeriod"] = (60, 1_209_600, 345_600),
            ["ReceiveMessageWaitTimeSeconds"] = (0, WaitSecondsMax, 0),
            ["VisibilityTimeout"] = (0, VisibilitySecondsMax, 30),
            ["KmsDataKeyReusePeriodSeconds"] = (60, 86_400, 300),
        }.AsReadOnly();

    /// <summary>The attributes of FIFO queues and their values, the default first.</summary>
    static readonly ReadOnlyDictionary<string, string[]> OfFifo
        = new Dictionary<string, string[]>
        {
            ["FifoQueue"] = ["true"],
            ["ContentBasedDeduplication"] = ["false", "true"],
            ["DeduplicationScope"] = ["queue", "messageGroup"],
            ["FifoThroughputLimit"] = ["perQueue", "perMessageGroupId"],
        }.AsReadOnly();

    /// <summary>The app that owns the queue; null for a queue that a user created.</summary>
    public string? App { get; init; }

    internal string AlarmName => $"{Name} {Id}";

    internal bool IsFifo => Name.EndsWith(".fifo", StringComparison.Ordinal);

    /// <summary>The dead-letter queue and maxReceiveCount.</summary>
    internal (string Arn, long ReceivesMax)? DeadLetters => Attributes.TryGetValue("RedrivePolicy", out var policy)
        ? ReadRedrive(policy) : null;

    public static bool IsAttribute(string name) => OfFifo.ContainsKey(name)
        || name is PolicyAttribute or "KmsMasterKeyId" or "RedrivePolicy" or "RedriveAllowPolicy";

    public static string DeadLettersOf(string app) => $"app-{app}-dead";

    public static QueueRow? OfArn(TableTransaction tx, string arn)
        => tx.Account.Arn("sqs", "") is var front && arn.StartsWith(front, StringComparison.Ordinal)
            ? tx.Get<QueueRow>(Prefix + arn[front.Length..]) : null;

    /// <summary>The queue with this <see cref="AlarmName"/>; null once it is deleted.</summary>
    public static QueueRow? OfAlarm(TableTransaction tx, string name)
        => tx.Get<QueueRow>(Prefix + name.Split(' ')[0]) is { } queue && queue.AlarmName == name ? queue : null;

    /// <summary>Stores a new queue with default attributes. The caller checks name and rights.</summary>
    public static QueueRow Create(TableTransaction tx, string name)
    {
        tx.RequireFewer(Prefix, CountMax, "queues");
        return new QueueRow(name, tx.NextNumber(), tx.NextNumber(), tx.Now, tx.Now, 0, [], []).Save(tx);
    }

    public QueueRow Save(TableTransaction tx)
    {
        tx.Put(Prefix + Name, this);
        tx.Mirror(Resources.Queue, Name, new()
        {
            ["osx:queueName"] = Name,
            ["osx:fifo"] = IsFifo,
            ["osx:created"] = Labels.Time(Created),
            ["osx:deadLetterQueue"] = DeadLetters?.Arn.Split(':')[^1],
        });
        return this;
    }

    /// <summary>Removes the queue with its messages.</summary>
    public void Delete(TableTransaction tx)
    {
        tx.Remove(Prefix + Name);
        QueuePolicies.Remove(tx, Name);
        DiscardMessages(tx);
        tx.Discard(Messages.PrefixOf(Id));
        tx.SetSignal(QueueSignals.NameOf(Name), false);
        tx.Mirror(Resources.Queue, Name, null);
    }

    /// <summary>The caller must not use this <see cref="Store"/> again.</summary>
    public void DiscardMessages(TableTransaction tx)
    {
        tx.Discard(Messages.PrefixOf(Store));
        SenderUsage.Release(tx, Store);
        QueueSpace.Forget(tx, this);
    }

    public int Number(string name) => Attributes.TryGetValue(name, out var text)
        ? int.Parse(text, CultureInfo.InvariantCulture) : Numbers[name].Usual;

    /// <summary>The effective attributes, including defaults.</summary>
    public Dictionary<string, string> InForce() => Attributes
        .Concat(Numbers.Select(one => KeyValuePair.Create(one.Key, $"{one.Value.Usual}")))
        .Concat(OfFifo.Where(_ => IsFifo).Select(one => KeyValuePair.Create(one.Key, one.Value[0])))
        .Append(new("SqsManagedSseEnabled", Attributes.ContainsKey("KmsMasterKeyId") ? "false" : "true"))
        .DistinctBy(one => one.Key).ToDictionary();

    /// <summary>Applies attributes other than the policy, which has its own row. An empty value removes one.</summary>
    public QueueRow With(TableTransaction tx, Input attributes)
    {
        try
        {
            var set = attributes.Names.Where(name => name != PolicyAttribute && attributes.Has(name))
                .Select(name => KeyValuePair.Create(name, Checked(tx, attributes, name)));
            return this with
            {
                Attributes = set.UnionBy(Attributes, one => one.Key).Where(one => one.Value.Length > 0).ToDictionary(),
                Changed = tx.Now,
            };
        }
        catch (Refusal wrong) when (wrong.Code is Refusal.Invalid or Refusal.Missing)
        {
            throw new Refusal("InvalidAttributeValue", wrong.Message);
        }
    }

    string Checked(TableTransaction tx, Input given, string name) => (name, given.Text(name, 8_192)!) switch
    {
        _ when Numbers.TryGetValue(name, out var range) => $"{given.Number(name, range.Least, range.Most)}",
        (_, var text) when IsFifo && OfFifo.TryGetValue(name, out var words)
            => words.FirstOrDefault(word => word.Equals(text, StringComparison.OrdinalIgnoreCase))
                ?? given.OneOf(name, words)!,
        ("FifoQueue" or "ContentBasedDeduplication", _) when !given.Flag(name) => "",
        ("SqsManagedSseEnabled", _) => given.Flag(name) ? "true" : "false",
        (_, "") when IsAttribute(name) => "",
        ("RedrivePolicy", var text) => CheckedRedrive(tx, text),
        ("RedriveAllowPolicy", var text) when ReadAllowed(text) is var _ => text,
        ("KmsMasterKeyId", ServiceKey) => ServiceKey,
        ("KmsMasterKeyId", var key) => throw new Refusal("UnsupportedOperation",
            $"a queue cannot use the KMS key {key}; omit it or use {ServiceKey}, which stands for the cluster key"),
        _ => throw new Refusal("InvalidAttributeName", $"{name} is not a valid attribute for this queue"),
    };

    string CheckedRedrive(TableTransaction tx, string text)
    {
        var (arn, receivesMax) = ReadRedrive(text);
        // Otherwise a user could send to any queue by making it a dead-letter target.
        tx.Authorize("sqs:SendMessage", arn);
        if (OfArn(tx, arn) is not { } target || target.Name == Name || target.IsFifo != IsFifo)
            throw Input.Wrong("deadLetterTargetArn", "the ARN of another existing queue of the same kind");
        if (target.Attributes.TryGetValue("RedriveAllowPolicy", out var allowed)
            && ReadAllowed(allowed)?.Contains(tx.Account.Arn("sqs", Name)) == false)
            throw Input.Wrong("deadLetterTargetArn", "a queue whose RedriveAllowPolicy allows this one");
        return new JsonObject { ["deadLetterTargetArn"] = arn, ["maxReceiveCount"] = receivesMax }.ToJsonString();
    }

    static (string Arn, long ReceivesMax) ReadRedrive(string text)
    {
        var policy = Input.Parse(text);
        return (policy.Required("deadLetterTargetArn"), policy.Number("maxReceiveCount", 1, 1_000) ?? 10);
    }

    /// <summary>The sources that a dead-letter queue takes; null for all.</summary>
    static IReadOnlyList<string>? ReadAllowed(string text)
    {
        var policy = Input.Parse(text);
        return policy.OneOf("redrivePermission", "allowAll", "denyAll", "byQueue") switch
        {
            "denyAll" => [],
            "byQueue" => policy.Texts("sourceQueueArns"),
            _ => null,
        };
    }
}
