using System.Text;
using System.Text.Json.Nodes;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Services.Queues;

namespace QuilActors.Protocols.Services.Mqtt;

/// <summary>The admin operations on MQTT sessions and retained messages.</summary>
sealed class IpcService(TableTransaction tx, Input input)
{
    const int PageItems = 100, PageBytes = 4 << 20, PreviewBytes = 64, JobsMax = 1_000, FilterCharsMax = 512 << 10;
    const string NotFound = "ResourceNotFoundException";

    readonly Broker _broker = new(tx);

    string Topic => input.Required(nameof(Topic)) is var topic && Topics.IsName(topic) ? topic : throw Input.Wrong(
        nameof(Topic), $"at most {MqttLimits.TopicBytesMax} bytes and {MqttLimits.LevelsMax} levels, without + and #");

    StoredPublication Retained => tx.GetPost(BrokerRows.Retained + Topic)
        ?? throw new Refusal(NotFound, $"no message is retained for {Topic}");

    public JsonObject Run(string action)
    {
        switch (action)
        {
            case "ListSessions":
                var (ids, nextId) = tx.Page<long>(BrokerRows.Clients, input.Text("NextToken"), PageItems);
                return new() { ["Sessions"] = ids.ToJson(id => View(_broker.Find(id)!)), ["NextToken"] = nextId };
            case "GetSession":
                return GetSession(Session());
            case "ListRetained":
                return ListRetained();
            case "GetRetained":
                return View(Retained, isWhole: true);
            case "DeleteRetained" when Retained is not null:
                _broker.Retain(Topic, null);
                break;
            case "DeleteSession":
                _broker.Delete(Session(), Reason.Removed);
                break;
            case "Publish":
                Publish();
                break;
            default:
                throw Refusal.UnknownAction(action);
        }
        _broker.Work();
        _broker.Finish();
        return [];
    }

    JsonObject GetSession(Session session)
    {
        var (view, filters, chars) = (View(session), new JsonArray(), 0);
        view["Filters"] = filters;
        foreach (var filter in _broker.FiltersOf(session.Id, input.Text("NextToken")))
        {
            if ((chars += filter.Length) > FilterCharsMax)
            {
                view["NextToken"] = filter;
                break;
            }
            filters.Add((JsonNode)filter);
        }
        return view;
    }

    /// <summary>Each message of a page is read, so a page of large ones is shorter.</summary>
    JsonObject ListRetained()
    {
        var (messages, bytes) = (new JsonArray(), 0);
        foreach (var row in tx.Rows.Under(BrokerRows.Retained, input.Text("NextToken") ?? ""))
        {
            if (messages.Count == PageItems || bytes > PageBytes)
                return new() { ["Messages"] = messages, ["NextToken"] = row.Key[BrokerRows.Retained.Length..] };
            var post = tx.ReadPost(row);
            messages.Add(View(post, isWhole: false));
            bytes += post.Size;
        }
        return new() { ["Messages"] = messages };
    }

    Session Session() => input.Required("ClientId") is var id && _broker.OfClient(id) is { } session
        ? session : throw new Refusal(NotFound, $"there is no session for the client {id}");

    void Publish()
    {
        var payload = input.Text("Payload", int.MaxValue) is { Length: > 0 }
            ? input.Bytes("Payload", MqttLimits.PacketBytesMax)
            : Encoding.UTF8.GetBytes(input.Text("Text", MqttLimits.PacketBytesMax) ?? "");
        var message = new Publication(Topic, payload, (byte)(input.Number("Qos", 0, 2) ?? 1), input.Flag("Retain"))
        {
            ExpirySeconds = (uint)(input.Number("ExpirySeconds", 0, uint.MaxValue) ?? 0),
        };
        if (!Topics.IsText(message.Topic))
            throw Input.Wrong(nameof(Topic), "free of Unicode noncharacters");
        var resource = tx.Account.Arn("iot", "topic/" + message.Topic);
        tx.Authorize("iot:Publish", resource);
        if (message.Retain)
            tx.RequireNotDenied("iot:RetainPublish", resource);
        if (payload.Length > MqttLimits.PacketBytesMax)
            throw Input.Wrong("Text", $"at most {MqttLimits.PacketBytesMax} bytes");
        if (tx.Rows.CountUnder(BrokerRows.Jobs) >= JobsMax)
            throw new Refusal(Refusal.Unavailable, "too many messages are waiting to be routed; try again");
        if (!_broker.HasRoomFor(message))
        {
            tx.RequireSpace();
            if (QueueSubscriber.Obstacle(_broker, message.Topic) is { } obstacle)
                throw new Refusal(Refusal.OverLimit, obstacle);
            tx.RequireFewer(BrokerRows.Retained, MqttLimits.RetainedMax, "retained messages");
        }
        _broker.Defer(_broker.Accept(message.Encode(), message, 0) with { Hops = Content.HopsIn(input) });
        // Only apps give a hop count.
        if (message.Retain && payload.Length > 0 && Content.HopsIn(input) > 0)
            RetainedUsage.Charge(tx, message.Topic, payload.Length);
    }

    JsonObject View(Session session) => new JsonObject
    {
        ["ClientId"] = session.ClientId,
        ["User"] = session.User == Call.Root ? "(root)" : session.User,
        ["State"] = session.IsOnline ? "Connected" : "Away",
        ["Since"] = Labels.Time(session.Since),
        ["Expires"] = session.IsOnline ? null : Labels.Time(Sessions.EndOf(session)),
        ["Subscriptions"] = tx.Rows.CountUnder(BrokerRows.Subscriptions(session.Id)),
        ["InFlight"] = session.Flying,
        ["Waiting"] = _broker.BacklogOf(session.Id).Count,
        ["Dropped"] = _broker.BacklogOf(session.Id).Dropped,
    }.Tidy();

    JsonObject View(StoredPublication post, bool isWhole)
    {
        var message = Publication.Decode(_broker.BytesOf(post));
        return new JsonObject
        {
            [nameof(Topic)] = message.Topic,
            ["Qos"] = message.Qos,
            ["Bytes"] = message.Payload.Length,
            ["Expires"] = post.Expires == 0 ? null : Labels.Time(post.Expires),
            ["Preview"] = Encoding.UTF8.GetString(message.Payload, 0, Math.Min(PreviewBytes, message.Payload.Length)),
            ["Payload"] = isWhole ? Convert.ToBase64String(message.Payload) : null,
        }.Tidy();
    }
}
