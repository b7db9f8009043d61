using System.Text.Json;
using System.Text.Json.Serialization;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Hosts;

/// <summary>The boundary between a host and the service table. The other services trust their callers, so none of them
/// sees a host's request: it is rebuilt from rows, in the transaction that runs it. What is not listed here is refused.
/// </summary>
static class HostRights
{
    /// <param name="call">One of <see cref="HostedCalls"/> that a member has built.</param>
    public static Answer Run(TableTransaction tx, Call call)
    {
        if (tx.User != Call.Root)
            throw Refusal.UnknownAction(call.Action);
        var (key, input) = Split(call.Input, static (ref r) => (r.B32(), r.Bytes(r.Remaining).ToArray()));
        var host = HostRows.Find(tx, key) ?? throw (HostRows.FindRemoved(tx, key) is { } removed
            ? new Refusal(HostedCalls.Removed, $"the host {removed.Name} was removed from the network")
            : new Refusal(Refusal.Denied, "this machine is not a host of the network; join it with `quil host join`"));
        var (objects, json) = (new HostedObjects(tx, host), HostedJson.Default);
        return call.Action switch
        {
            nameof(HostedCalls.Forward) => Admit(tx, host, input),
            nameof(HostedCalls.AdmitRead) => new(json.Encode(objects.AdmitRead(Request()))),
            nameof(HostedCalls.AdmitWrite) => new(json.Encode(objects.AdmitWrite(Request()))),
            nameof(HostedCalls.AdmitSegment)
                => new(json.Encode(objects.AdmitSegment(Parse<SegmentOrder>(json, input)))),
            nameof(HostedCalls.AdmitArchive) => new(json.Encode(objects.AdmitArchive(Request()))),
            nameof(HostedCalls.Count) => new(json.Encode(objects.Count(Request()))),
            _ => throw Refusal.UnknownAction(call.Action),
        };

        ObjectRequest Request() => Parse<ObjectRequest>(json, input);
    }

    /// <summary>Runs a call that was rebuilt from rows. Only these three services ever get one.</summary>
    public static Answer RunRebuilt(TableTransaction tx, HostRow host, Call call)
    {
        RequireOwn(tx, host, AppOf(tx, host, call));
        return call.Service switch
        {
            DatabaseCalls.Service => DatabaseLog.Run(tx, call),
            ProcessCalls.Service => Answer.Of(new ProcessService(tx, Input.Parse(call.Input)).Run(call.Action)),
            _ => Answer.Of(new DatabaseToolService(tx, Input.Parse(call.Input)).Run(call.Action)),
        };
    }

    /// <summary>Any property of the result may be null, whatever its type says.</summary>
    public static T Parse<T>(JsonSerializerContext json, byte[] input)
    {
        try
        {
            return json.Decode<T>(Input.Parse(input));
        }
        catch (Exception fault) when (fault is JsonException or InvalidOperationException)
        {
            throw Malformed("request");
        }
    }

    public static DatabaseRound ParseRound(byte[] input)
    {
        try
        {
            return DatabaseRound.Decode(input);
        }
        catch (InvalidDataException)
        {
            throw Malformed("batch");
        }
    }

    /// <summary>It repeats nothing of the request.</summary>
    public static Refusal Malformed(string what)
        => new(Refusal.Invalid, $"the members do not accept this {what} from a host; check its version and its disk");

    static Answer Admit(TableTransaction tx, HostRow host, byte[] forwarded)
    {
        var (service, action, input) = Split(forwarded, static (ref r) => (r.Text(HostedCalls.NameBytesMax),
            r.Text(HostedCalls.NameBytesMax), r.Bytes(HostedCalls.InputBytesMax).ToArray()));
        var (instances, log, snapshots)
            = (new HostedInstances(tx, host), new HostedLog(tx, host), new HostedSnapshots(tx, host));
        return (service, action) switch
        {
            (HostedCalls.Service, nameof(HostedCalls.Assignment))
                => Answer.Of(new HostFeed(tx, host).Assign(Parse<AssignmentRequest>(HostedJson.Default, input))),
            (HostSupport.Service, HostSupport.ReportAction) => HostSupport.Store(tx, host.Key, input),

            (ProcessCalls.Service, nameof(ProcessCalls.GetApp))
                => Answer.Of(new HostFeed(tx, host).Write(Respond(instances.GetApp(Process())).Open())),
            (ProcessCalls.Service, nameof(ProcessCalls.Launch)) => Respond(instances.Launch(Process())),
            (ProcessCalls.Service, nameof(ProcessCalls.Report)) => Respond(instances.Report(Process())),
            (ProcessCalls.Service, nameof(ProcessCalls.Switch)) => Respond(instances.Switch(Process())),
            (ProcessCalls.Service, nameof(ProcessCalls.SharePassword)) => Respond(instances.SharePassword(Process())),
            (ProcessCalls.Service, nameof(ProcessCalls.ReportStandby)) => Respond(instances.ReportStandby(Process())),

            (DatabaseCalls.Service, nameof(DatabaseCalls.Append)) => Append(log.Admit(ParseRound(input))),
            (DatabaseCalls.Service, nameof(DatabaseCalls.Open)) => Respond(log.Open(Log<DatabaseLease>())),
            (DatabaseCalls.Service, nameof(DatabaseCalls.Locate)) => Respond(log.Locate(Log<LocateRequest>())),
            (DatabaseCalls.Service, nameof(DatabaseCalls.Read)) => Respond(log.Read(Log<LogRequest>())),
            (DatabaseCalls.Service, nameof(DatabaseCalls.ReportDamage))
                => Respond(log.ReportDamage(Log<RestorePlan>())),

            (DatabaseToolCalls.Service, nameof(DatabaseToolCalls.Describe)) => Respond(log.Describe(Name())),
            (DatabaseToolCalls.Service, nameof(DatabaseToolCalls.SetRead)) => Respond(log.SetRead(Tool<HistoryRead>())),
            (DatabaseToolCalls.Service, nameof(DatabaseToolCalls.BeginSnapshot))
                => Respond(snapshots.Begin(Tool<BeginSnapshotRequest>())),
            (DatabaseToolCalls.Service, nameof(DatabaseToolCalls.CommitSnapshot))
                => snapshots.Commit(Tool<CommitSnapshotRequest>()),
            (DatabaseToolCalls.Service, nameof(DatabaseToolCalls.Abandon))
                => snapshots.Abandon(Tool<DatabaseDeletion>()),
            (DatabaseToolCalls.Service, nameof(DatabaseToolCalls.BeginImport)) => snapshots.BeginRepair(Name()),
            (DatabaseToolCalls.Service, nameof(DatabaseToolCalls.Compact)) => snapshots.Repair(Tool<CompactRequest>()),

            _ => throw new Refusal(Refusal.Denied, "a host may not make this call"),
        };

        Answer Respond(Call rebuilt) => RunRebuilt(tx, host, rebuilt);

        // A batch is not decoded again for its app's name.
        Answer Append(DatabaseRound round)
        {
            RequireOwn(tx, host, round.Lease.App);
            return DatabaseLog.Run(tx, DatabaseCalls.Append(round));
        }

        ProcessRequest Process() => Parse<ProcessRequest>(ProcessJson.Default, input);

        T Log<T>() => Parse<T>(DatabaseJson.Default, input);

        T Tool<T>() => Parse<T>(DatabaseToolJson.Default, input);

        string? Name() => Input.Parse(input).Text(nameof(Name));
    }

    /// <summary>Reads the call as its service will, and so does not depend on the code that has rebuilt it.</summary>
    static string? AppOf(TableTransaction tx, HostRow host, Call call)
    {
        var (input, log, tool) = (Input.Parse(call.Input), DatabaseJson.Default, DatabaseToolJson.Default);
        return (call.Service, call.Action) switch
        {
            (ProcessCalls.Service, _) => ProcessJson.Default.Decode<ProcessRequest>(input).App,
            (DatabaseCalls.Service, nameof(DatabaseCalls.Open)) => log.Decode<DatabaseLease>(input).App,
            (DatabaseCalls.Service, nameof(DatabaseCalls.Locate)) => log.Decode<LocateRequest>(input).App,
            (DatabaseCalls.Service, nameof(DatabaseCalls.Read)) => OwnerOf(log.Decode<LogRequest>(input).Id),
            (DatabaseCalls.Service, nameof(DatabaseCalls.ReportDamage)) => log.Decode<RestorePlan>(input).Database.App,
            (DatabaseToolCalls.Service, nameof(DatabaseToolCalls.Describe)) => input.Text("Name"),
            (DatabaseToolCalls.Service, nameof(DatabaseToolCalls.SetRead)) => tool.Decode<HistoryRead>(input).App,
            (DatabaseToolCalls.Service, nameof(DatabaseToolCalls.BeginSnapshot))
                => tool.Decode<BeginSnapshotRequest>(input).Lease.App,
            (DatabaseToolCalls.Service, nameof(DatabaseToolCalls.CommitSnapshot))
                => tool.Decode<CommitSnapshotRequest>(input).Lease.App,
            (DatabaseToolCalls.Service, nameof(DatabaseToolCalls.Compact)) => tool.Decode<CompactRequest>(input).App,
            _ => null,
        };

        string? OwnerOf(long id)
            => HostRoles.WithData(tx, host, one => one.Id == id).Select(one => one.Database.App).FirstOrDefault();
    }

    /// <summary>A host's own request never fails here, since one without a role is refused before it is rebuilt.
    /// </summary>
    static void RequireOwn(TableTransaction tx, HostRow host, string? name) => Invariant.Require(
        name is not null && AppRows.Find(tx, name) is { } app && ProcessRows.Plan(tx, app.Serial) is { } plan
            && (HostRoles.IsInPool(app, plan, host) || plan.Members().Contains(host.Key)),
        "a rebuilt call concerns an app of the host's pool, or one that still has an instance there");

    static T Split<T>(byte[] input, CanonicalRead<T> read)
    {
        var reader = new CanonicalReader(input);
        var value = read(ref reader);
        return reader.Complete ? value : throw Malformed("request");
    }
}
