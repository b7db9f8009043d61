using System.Buffers;
using System.Text.Json;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>One run of an actor's method. It serves reads from a snapshot, and buffers writes and sends for the
/// commit.</summary>
sealed class ActorTransaction(ActorState state, ActorRequest request)
{
    static readonly GuestMessage Empty = GuestMessage.Of([]);

    readonly Dictionary<string, byte[]?> _writes = [];
    readonly List<ServiceSend> _sends = [];
    readonly List<ActorMessage> _messages = [];
    int _bytes = state.Values.Sum(entry => ActorLimits.BytesOf(entry.Key, entry.Value));
    int _sentBytes;
    bool _deletesAll;

    // The message of an alarm removes that alarm.
    bool _setsAlarm = state.Alarm is { } due && due.Token == request.Message.AlarmToken;
    long? _alarmTime;

    /// <summary>Whether the message is an alarm that has been deleted or replaced, so that nothing must run.</summary>
    public bool IsObsolete => request.Message.AlarmToken is { } token && token != state.Alarm?.Token;

    ActorWrites? Writes => _writes.Count == 0 && !_deletesAll && !_setsAlarm ? null
        : new(_writes) { DeletesAll = _deletesAll, SetsAlarm = _setsAlarm, AlarmTime = _alarmTime };

    IEnumerable<string> Keys => state.Values.Keys.Union(_writes.Keys).Where(key => Find(key) is not null);

    /// <returns>Null for a host call without effects, which the node performs as usual.</returns>
    /// <exception cref="Refusal">The host call is invalid or not allowed. It has changed nothing.</exception>
    public GuestMessage? OnHostCall(HostCall call) => call.Op switch
    {
        "storage.get" => GuestMessage.Of([], Find(KeyOf(call))),
        "storage.put" => Put(KeyOf(call), ActorValues.Compact("the value", call.Body.Span, ActorLimits.StateBytesMax)),
        "storage.delete" => Delete(KeyOf(call)),
        "storage.deleteAll" => DeleteAll(),
        "storage.list" => List(call.Head),
        "storage.getAlarm" => GuestMessage.Of(new() { ["time"] = _setsAlarm ? _alarmTime : state.Alarm?.Time }),
        "storage.setAlarm" => SetAlarm(call.Head.RequiredNumber("time", 0, ActorLimits.AlarmTimeMax)),
        "storage.deleteAlarm" => SetAlarm(null),
        Sends.Queue or Sends.Topic => Send(Sends.ToCall(call)),
        ActorMessage.SendOp => Send(ActorMessage.Of(call)),
        "sleep" or "call.info" => null,
        _ when BindingRules.IsReadOnly(call.Op) => null,
        ActorMessage.CallOp => throw NotAllowed("wait for an actor; use send(id, method, ...args)"),
        _ => throw NotAllowed($"use {call.Op}; send a message to a queue and do it in the queue's handler"),
    };

    public ActorCommit ToCommit(ActorReply reply)
    {
        var commit = new ActorCommit(reply, request.Message.Actor, state.Version)
        {
            CallId = request.CallId,
            IsInDoubt = request.IsInDoubt,
        };
        return reply.Outcome != ActorOutcome.Done ? commit
            : commit with { Queued = request.Queued, Writes = Writes, Sends = _sends, Messages = _messages };
    }

    /// <summary>The state after a commit that resulted in this version.</summary>
    public ActorState StateAt(long version) => version == state.Version ? state
        : new(version, Keys.ToDictionary(key => key, key => Find(key)!), Writes!.AlarmAfter(state.Alarm, version));

    static string KeyOf(HostCall call)
        => ActorValues.RequireKey(call.Head.Text("key", int.MaxValue) ?? throw Input.Wrong("the key", "a string"));

    static Refusal NotAllowed(string what)
        => new("NotAllowedInActor", $"an actor's method is a transaction that may run again, so it cannot {what}");

    byte[]? Find(string key)
        => _writes.TryGetValue(key, out var value) || _deletesAll ? value : state.Values.GetValueOrDefault(key);

    GuestMessage Put(string key, byte[]? value)
    {
        var bytes = _bytes + ActorLimits.BytesOf(key, value) - ActorLimits.BytesOf(key, Find(key));
        ActorValues.RequireSize("the actor's state", bytes, ActorLimits.StateBytesMax);
        (_writes[key], _bytes) = (value, bytes);
        return Empty;
    }

    GuestMessage Delete(string key)
    {
        var exists = Find(key) is not null;
        if (exists)
            Put(key, null);
        return GuestMessage.Of(new() { ["deleted"] = exists });
    }

    GuestMessage DeleteAll()
    {
        _writes.Clear();
        (_deletesAll, _bytes) = (true, 0);
        return Empty;
    }

    GuestMessage SetAlarm(long? time)
    {
        (_setsAlarm, _alarmTime) = (true, time);
        return Empty;
    }

    GuestMessage List(Input options)
    {
        var (prefix, start) = (options.Text("prefix") ?? "", options.Text("start"));
        var (after, end) = (options.Text("startAfter"), options.Text("end"));
        // Null sorts before every key.
        var keys = Keys.Where(key => key.StartsWith(prefix, StringComparison.Ordinal)
            && string.CompareOrdinal(key, start) >= 0 && string.CompareOrdinal(key, after) > 0
            && (end is null || string.CompareOrdinal(key, end) < 0));
        keys = options.Flag("reverse")
            ? keys.OrderDescending(StringComparer.Ordinal) : keys.Order(StringComparer.Ordinal);
        return Entries(keys.Take((int)(options.Number("limit", 1, int.MaxValue) ?? int.MaxValue)));
    }

    GuestMessage Entries(IEnumerable<string> keys)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(buffer, Answer.Compact))
        {
            writer.WriteStartArray();
            foreach (var key in keys)
            {
                writer.WriteStartArray();
                writer.WriteStringValue(key);
                writer.WriteRawValue(Find(key), skipInputValidation: true);
                writer.WriteEndArray();
            }
            writer.WriteEndArray();
        }
        return GuestMessage.Of([], buffer.WrittenSpan);
    }

    GuestMessage Send(Call call) => Buffer(_sends, new(call.Service, call.Action, call.Input), call.Input.Length);

    GuestMessage Send(ActorMessage message) => Buffer(_messages, message, message.Arguments.Length);

    GuestMessage Buffer<T>(List<T> sends, T send, int bytes)
    {
        if (_sends.Count + _messages.Count == ActorLimits.SendsMax)
        {
            throw new Refusal(Refusal.OverLimit, $"a method may send at most {ActorLimits.SendsMax} times; "
                + "use sendBatch, or continue in an alarm");
        }
        ActorValues.RequireSize("the method's sends", _sentBytes + bytes, ActorLimits.SendBytesMax);
        _sentBytes += bytes;
        sends.Add(send);
        return Empty;
    }
}
