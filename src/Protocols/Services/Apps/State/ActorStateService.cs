using System.Globalization;
using System.Text.Json.Nodes;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The table service that stores actors. Only nodes call it, through <see cref="ActorCalls"/>.</summary>
sealed class ActorStateService(TableTransaction tx, Input input)
{
    public const string Alarm = "app-actors";

    /// <summary>A method that frees memory may commit even if the quota is exhausted, unless its result is larger.
    /// </summary>
    const int SmallResultBytes = 1_024;

    public static void OnAlarm(TableTransaction tx, string name)
    {
        if (ActorRows.Find(tx, long.Parse(name, CultureInfo.InvariantCulture)) is not { } rows)
            return;
        rows.Save(wakeAt: null);
        new ActorStore(rows).FireAlarms();
        new RecentReplies(rows).CleanUp();
        // One step per tick, so that thousands of simultaneous alarms do not delay the leader's heartbeats.
        Save(rows, firesFrom: tx.Now + 1);
    }

    public JsonObject Run(string action)
    {
        var rows = Open();
        var output = action switch
        {
            nameof(ActorCalls.Load) => Run((ActorKey actor) => new ActorStore(rows).Load(actor)),
            nameof(ActorCalls.Commit) => Run((ActorCommit commit) => Commit(rows, commit)),
            nameof(ActorCalls.List) => Run((ActorSelection which) => new ActorAdministration(rows).List(which)),
            nameof(ActorCalls.Export) => Run((ActorSelection which) => new ActorAdministration(rows).Export(which)),
            nameof(ActorCalls.Import) => Run((ActorImport import) => new ActorAdministration(rows).Import(import)),
            nameof(ActorCalls.Remove) => Run((ActorSelection which) => new ActorAdministration(rows).Remove(which)),
            _ => throw Refusal.UnknownAction(action),
        };
        if (tx.Changes.Count > 0)
            Save(rows);
        return output;
    }

    static void Save(ActorRows rows, long firesFrom = 0)
    {
        var due = new ActorStore(rows).NextDue;
        long?[] times = [due < firesFrom ? firesFrom : due, new RecentReplies(rows).NextCleanUp];
        rows.Save(times.Min());
    }

    JsonObject Run<TRequest, TResponse>(Func<TRequest, TResponse> operation)
        => ActorCalls.ToOutput(operation(ActorCalls.RequestOf<TRequest>(input)));

    ActorRows Open()
    {
        if (tx.User != Call.Root)
            throw new Refusal(Refusal.Denied, "only the root user can access the state of actors");
        var name = input.Required("App");
        var serial = AppRows.Require(tx, name).Serial;
        return (input.Number("Serial", 0, long.MaxValue) ?? serial) == serial
            ? new(tx, name, serial) : throw new Refusal(AppRows.NoSuchApp, $"the app {name} was removed");
    }

    ActorCommitResult Commit(ActorRows rows, ActorCommit commit)
    {
        var (store, replies) = (new ActorStore(rows), new RecentReplies(rows));
        if (commit.CallId is { } id && (replies.Find(id) ?? Untimely(replies, id)) is { } instead)
            return new(Instead: instead);
        if (commit.Actor is { } actor && (store.Find(actor)?.Version ?? 0) != commit.Version)
            return new(Conflict: store.Load(actor));
        // Another attempt has committed the message, or another poller has received it and is now responsible.
        if (commit.Queued is { } queued && !AppQueues.TryDelete(tx, queued))
            return new(Instead: ActorReply.Done);

        var version = commit.Writes is { } writes ? store.Write(commit.Actor!, writes) : commit.Version;
        var freesMemory = rows.Growth < 0 && !(commit.Reply.Result?.Length > SmallResultBytes);
        Send(store, rows.App, commit);
        // A reply without effects is stored if a delayed attempt could otherwise commit after the caller has it.
        if (commit.CallId is not null && (commit.HasEffects || commit.IsInDoubt))
            replies.Add(commit.CallId, commit.Reply);
        if (commit.HasEffects && !freesMemory)
            rows.RequireSpace();
        return new(version);
    }

    static ActorReply? Untimely(RecentReplies replies, ActorCallId id) => replies.Covers(id) ? null
        : ActorReply.Retry("the call is too old, or the clock of the calling node is wrong");

    void Send(ActorStore store, string app, ActorCommit commit)
    {
        foreach (var send in commit.Sends ?? [])
        {
            // Actors run the live version.
            AppSends.Run(tx, new Call(send.Service, send.Action, AppNames.User(app), "", send.Input)
            {
                Context = RequestContext.Internal with { AppVersion = AppRows.Require(tx, app).Version },
            });
        }
        foreach (var message in commit.Messages ?? [])
        {
            AppQueues.RequireSpace(tx, app, AppNames.ActorQueue(app));
            store.Send(message);
        }
    }
}
