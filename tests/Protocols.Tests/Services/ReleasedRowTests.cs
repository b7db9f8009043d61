using System.Text.Json;
using System.Text.Json.Nodes;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Services.Keys;
using QuilActors.Protocols.Services.Leases;
using QuilActors.Protocols.Services.Mqtt;
using QuilActors.Protocols.Services.Queues;
using QuilActors.Protocols.Services.Schedules;
using QuilActors.Tests.Shared;

namespace QuilActors.Protocols.Tests.Services;

/// <summary>A renamed property of a row would silently read as its default. ReleasedRows.json has each released type
/// with all of its properties set.</summary>
public sealed class ReleasedRowTests
{
    [Theory]
    [InlineData("AccessKeyRow", typeof(AccessKeyRow))]
    [InlineData("UserRow", typeof(UserRow))]
    [InlineData("AliasRow", typeof(AliasRow))]
    [InlineData("GrantRow", typeof(GrantRow))]
    [InlineData("KeyRow", typeof(KeyRow))]
    [InlineData("Hold", typeof(LeaseGrant))]
    [InlineData("LeaseRow", typeof(LeaseRow))]
    [InlineData("TaskRow", typeof(TaskRow))]
    [InlineData("Backlog", typeof(Backlog))]
    [InlineData("Batch", typeof(Batch))]
    [InlineData("Delivery", typeof(Delivery))]
    [InlineData("Fetch", typeof(Fetch))]
    [InlineData("Greeting", typeof(ConnectParameters))]
    [InlineData("HubRow", typeof(HubRow))]
    [InlineData("Job", typeof(Job))]
    [InlineData("News", typeof(FetchResponse))]
    [InlineData("Notice", typeof(Notice))]
    [InlineData("Order", typeof(HubCommand))]
    [InlineData("Post", typeof(StoredPublication))]
    [InlineData("Receipt", typeof(Receipt))]
    [InlineData("Session", typeof(Session))]
    [InlineData("Subscription", typeof(Subscription))]
    [InlineData("Content", typeof(Content))]
    [InlineData("Message", typeof(Message))]
    [InlineData("MessageAttribute", typeof(MessageAttribute))]
    [InlineData("QueueRow", typeof(QueueRow))]
    [InlineData("Redrive", typeof(Redrive))]
    [InlineData("GroupRow", typeof(GroupRow))]
    [InlineData("ScheduleRow", typeof(ScheduleRow))]
    public void Every_released_property_is_read_and_written(string label, Type type)
    {
        using var file = GetType().Assembly.GetManifestResourceStream("ReleasedRows")!;
        var (released, format) = (JsonNode.Parse(file)![label]!, RowJson.Of(type));
        JsonAssert.Contains(released, JsonSerializer.SerializeToNode(released.Deserialize(format), format), label);
    }

    [Fact]
    public void Enum_values_and_operation_names_stay()
    {
        JobKind[] jobs = [JobKind.Spread, JobKind.Replay, JobKind.Pump, JobKind.Purge, JobKind.Bury];
        HubCommandKind[] orders =
        [
            HubCommandKind.Pass, HubCommandKind.Connect, HubCommandKind.Disconnect, HubCommandKind.Publish,
            HubCommandKind.Release,
            HubCommandKind.Subscribe, HubCommandKind.Unsubscribe, HubCommandKind.Received, HubCommandKind.Done,
        ];
        Call[] calls =
        [
            HubCalls.Of(new Batch(1, 1, 0, [])), HubCalls.Of(new Fetch(1, 0)), Resources.Pending,
            Resources.Done(new Answer([])), TableRead.Where,
        ];
        Assert.Equal(Enumerable.Range(0, jobs.Length), jobs.Select(kind => (int)kind));
        Assert.Equal(Enumerable.Range(0, orders.Length), orders.Select(kind => (int)kind));
        Assert.Equal(["Batch", "Fetch", "Pending", "Done", "Where"], calls.Select(call => call.Action));
    }
}
