using System.Buffers;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services;

/// <summary>One call's transaction on the service table: it reads its own writes and commits atomically. Services keep
/// all state in rows, including indexes and timers, so a new leader has nothing to rebuild. Values are JSON.</summary>
/// <param name="now">The agreed time in milliseconds since 1970; null while it is unknown.</param>
/// <param name="formatOf">Gives the JSON format of each type that is stored in rows.</param>
sealed class TableTransaction(Rows rows, Account account, long? now, Entropy entropy, Func<Type, JsonTypeInfo> formatOf)
{
    /// <summary>The row with the size of all actors' state, which has a limit of its own.</summary>
    public const string ActorBytesKey = "app-actor-bytes";

    public const string CounterKey = "counter";

    /// <summary>The row with the highest <see cref="Level"/> that any leader has used.</summary>
    public const string LevelKey = "level";

    /// <summary>The internal operation that returns the <see cref="Level"/>.</summary>
    public const string GetLevel = nameof(GetLevel);

    const int ReserveBytes = 32 << 20;

    Rows _rows = rows;
    RowBuffer? _buffered;
    string _user = Call.Root;
    RequestContext? _context;
    HashSet<string>? _woken;

    /// <summary>With all changes so far. It applies them to the tree, which the indexer avoids.</summary>
    public Rows Rows
    {
        get
        {
            Flush();
            return _rows;
        }
    }

    public List<Row> Changes { get; } = [];

    public Account Account => account;

    public QueueQuotas Quotas { get; init; } = QueueQuotas.Default;

    /// <summary>Those that the reachable members have last reported.</summary>
    public IReadOnlyList<MemberDisk> Disks { get; init; } = [];

    public bool HasSpace => UsesLessThan(account.BytesMax);

    public long Now => now ?? throw new TimeUnknownException();

    public string User { get => _user; init => _user = value; }

    /// <summary>The client of <see cref="User"/>; null if it is unknown.</summary>
    public RequestContext? Context { get => _context; init => _context = value; }

    /// <summary>Given the ARN of a resource, looks up a condition key on its tags or on those of the call.</summary>
    public Func<TableTransaction, string, string, string[]>? FindTags { get; init; }

    /// <summary>Given a user and a version of its app (null if unknown), finds the distinct roles under which it
    /// may be acting. Null stands for versions without a role.</summary>
    public Func<TableTransaction, string, int?, VersionRole?[]>? FindExecutionRoles { get; init; }

    /// <summary>Given an app's user and a version, finds the policy of that version; null if it has no rights.
    /// </summary>
    public Func<TableTransaction, string, int, string?>? FindAppPolicy { get; init; }

    /// <summary>The fingerprint of the leader's root key; 0 if it is unknown.</summary>
    public uint RootKey { get; init; }

    public string Origin { get; init; } = "";

    /// <summary>The leader's term, and the monotonic milliseconds since it was elected.</summary>
    public (long Term, long Elapsed) LeaderClock { get; init; }

    public Func<MemberReach>? FindMembers { get; init; }

    public MemberReach Members => field ??= FindMembers?.Invoke() ?? new(0, []);

    /// <summary>The leader's memory of the hosts. A refusal does not roll it back.</summary>
    public HostHeartbeats Heartbeats { get => field ??= new(); init; }

    /// <summary>The services' level, which decides what may be written. Reading must not depend on it.</summary>
    public int Level { get; init; } = ChainLevel.Highest;

    /// <summary>The leader's last log position.</summary>
    public Position Position { get; init; }

    /// <summary>Set by a long poll that found nothing. It runs again whenever the topic is woken, and a last time at
    /// the timeout.</summary>
    public (string Topic, TimeSpan For)? Waits { get; set; }

    public IEnumerable<string> Woken => _woken ?? Enumerable.Empty<string>();

    public byte[]? this[string key] => _buffered?[key] is { } change ? change.Value : _rows[key];

    /// <summary>Applies the buffered changes to the tree, which may have to read pages.</summary>
    public void Flush()
    {
        if (_buffered is not null)
            (_rows, _buffered) = (_rows.With(_buffered), null);
    }

    /// <summary>Runs the calls that wait for a topic again, in order, until one of them still finds nothing.</summary>
    public void Wake(string topic) => (_woken ??= []).Add(topic);

    /// <summary>Runs a part of the transaction with another user's rights.</summary>
    public T RunAs<T>(string user, Func<T> work, int? appVersion = null)
    {
        var caller = (_user, _context);
        (_user, _context) = (user, RequestContext.Internal with { AppVersion = appVersion });
        try
        {
            return work();
        }
        finally
        {
            (_user, _context) = caller;
        }
    }

    /// <summary>Formats a number for a key so that keys sort numerically.</summary>
    public static string Sorted(long number) => number.ToString("x12", CultureInfo.InvariantCulture);

    public static long NumberAt(string key, Index at) => long.Parse(
        key.AsSpan(at.GetOffset(key.Length), 12), NumberStyles.HexNumber, CultureInfo.InvariantCulture);

    public T Read<T>(Row row) => JsonSerializer.Deserialize(row.Value, TypeOf<T>())!;

    public static string NewId(Entropy entropy)
    {
        var bytes = entropy(16);
        (bytes[6], bytes[8]) = ((byte)((bytes[6] & 0x0f) | 0x40), (byte)((bytes[8] & 0x3f) | 0x80));
        return new Guid(bytes, bigEndian: true).ToString();
    }

    /// <summary>A UUID of version 4.</summary>
    public string NewId() => NewId(entropy);

    public byte[] RandomBytes(int count) => entropy(count);

    public T? Get<T>(string key) => this[key] is { } value ? JsonSerializer.Deserialize(value, TypeOf<T>()) : default;

    public IEnumerable<T> All<T>(string prefix) => Rows.Under(prefix).Select(Read<T>);

    /// <summary>A page of a list, and the token of the next one if there is any.</summary>
    public (List<T> Items, string? Next) Page<T>(string prefix, string? token, long size, Func<T, bool>? wanted = null)
    {
        var (items, bytes) = (new List<T>(), 0);
        foreach (var row in Rows.Under(prefix, token is [_, .. var from] ? from : ""))
        {
            var item = Read<T>(row);
            if (wanted?.Invoke(item) == false)
                continue;
            if (items.Count == size || bytes > 2 * TableLimits.PartBytes)
                return (items, "p" + row.Key[prefix.Length..]);
            items.Add(item);
            bytes += row.Bytes;
        }
        return (items, null);
    }

    public void Put<T>(string key, T value)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(buffer, Answer.Compact))
            JsonSerializer.Serialize(writer, value, TypeOf<T>());
        Change(new Row(key, buffer.WrittenSpan.ToArray()));
    }

    public void PutBytes(string key, byte[] value) => Change(new Row(key, value));

    /// <summary>Writes an index row, which has a key and an empty value.</summary>
    public void PutIndex(string key) => Change(new Row(key, []));

    public void Remove(string key)
    {
        if (this[key] is not null)
            Change(new Row(key, null));
    }

    /// <summary>A number higher than any returned to a committed call before.</summary>
    public long NextNumber()
    {
        var next = Get<long>(CounterKey) + 1;
        Put(CounterKey, next);
        return next;
    }

    /// <param name="what">The subject of the message, in the singular.</param>
    public void RequireLevel(int level, string what)
    {
        if (Level < level)
            throw LevelTooLow(level, what);
    }

    public static Refusal LevelTooLow(int level, string what) => new(
        Refusal.Invalid, $"{what} needs chain level {level}; upgrade all members, then run `quil upgrade finish`");

    /// <summary>Counts the rows in memory, except the state of actors.</summary>
    public bool UsesLessThan(long bytes) => _rows.Bytes + (_buffered?.Bytes ?? 0) < bytes
        || Rows.Bytes - Get<long>(ActorBytesKey) - (Rows.IsPaged ? Rows.PagedBytes : 0) < bytes;

    /// <summary>For data. A deletion never asks for space.</summary>
    public void RequireSpace()
    {
        if (!HasSpace)
            throw new Refusal(Refusal.OverLimit, (Rows.IsPaged ? "MQTT messages, tasks and other resources"
                : "messages and tasks") + $" have reached their limit of {account.BytesMax >> 20} MiB; "
                + "delete or purge some");
    }

    /// <summary>For users, policies, keys and settings, which may use a reserve above the limit for data. The root key
    /// has a second reserve, so that it can stop a user who has filled the first.</summary>
    public void RequireAdminSpace()
    {
        if (!UsesLessThan(account.BytesMax + (User == Call.Root ? 2 * ReserveBytes : ReserveBytes)))
            RequireSpace();
    }

    public void RequireFewer(string prefix, int most, string what)
    {
        if (Rows.CountUnder(prefix) >= most)
            throw new Refusal(Refusal.OverLimit, $"the limit of {most} {what} is reached; delete one first");
    }

    JsonTypeInfo<T> TypeOf<T>() => (JsonTypeInfo<T>)formatOf(typeof(T));

    void Change(Row row)
    {
        (_buffered ??= new()).Add(row);
        Changes.Add(row);
    }
}
