using System.Text.Json.Nodes;

namespace QuilActors.Protocols.Services.Leases;

/// <summary>A task without its data and result.</summary>
/// <param name="Hold">The lease of its last worker.</param>
/// <param name="Due">The time of its alarm, when the lease expires or the finished task is deleted. 0 while it is
/// queued.</param>
sealed record TaskRow(long Id, long Priority, string State, long Submitted, int Tries, LeaseGrant? Hold, long Due);

/// <summary>A task queue, ordered by priority and then FIFO. A task is Queued, Running under a
/// <see cref="LeaseGrant"/>, then Done, Failed or Cancelled.</summary>
sealed class TaskService(TableTransaction tx, Input input)
{
    public const string Alarm = "task", Prefix = "task/", Queued = "Queued";

    const string Data = "task-data/", Result = "task-result/", Line = "task-line/";
    const string Running = "Running", Done = "Done", Failed = "Failed", Cancelled = "Cancelled";
    const int TextCharsMax = 256 << 10, RequeuesMax = 3;
    const long KeptMs = 86_400_000;

    TaskRow Named => tx.Get<TaskRow>(Prefix + TableTransaction.Sorted(input.RequiredNumber("Id", 1, long.MaxValue)))
        ?? throw new Refusal("ResourceNotFoundException", $"there is no task {input.Text("Id")}");

    TaskRow Own => Named is { State: Running } task && task.Hold!.Token == LeaseGrant.TokenIn(input) ? task
        : throw new Refusal("ConflictException", $"the task is {Named.State}, and is not held under this token");

    public static void OnAlarm(TableTransaction tx, string id)
    {
        var (service, task) = (new TaskService(tx, default), tx.Get<TaskRow>(Prefix + id)!);
        if (task.State != Running)
            Array.ForEach([Prefix + id, Data + id, Result + id], tx.Remove);
        else if (task.Hold!.MillisecondsLeft(tx) > 0)
            service.Work(task, task.Hold.Timed(tx));
        else if (task.Tries <= RequeuesMax)
            service.Save(task with { State = Queued, Due = 0 });
        else
            service.End(task, Failed, $"its worker was lost {task.Tries} times");
    }

    public static bool IsRunning(TableTransaction tx, string id) => tx.Get<TaskRow>(Prefix + id)?.State == Running;

    public JsonObject Run(string action) => action switch
    {
        "Submit" => Submit(),
        "Take" => Take(),
        "Renew" => Work(Own, Own.Hold!.Renewed(tx, input)),
        "Finish" => Finish(Done),
        "Fail" => Finish(Failed),
        "Cancel" => Named is { State: not (Done or Failed) } task ? End(task, Cancelled, "")
            : throw new Refusal("ConflictException", $"the task is {Named.State}"),
        "Get" => Whole(View(Named)),
        "List" when tx.Page<TaskRow>(Prefix, input.Text("NextToken"), 1_000) is var page
            => new() { ["Tasks"] = page.Items.ToJson(View), ["NextToken"] = page.Next },
        _ => throw Refusal.UnknownAction(action),
    };

    JsonObject Submit()
    {
        tx.RequireSpace();
        var id = tx.NextNumber();
        tx.Put(Data + TableTransaction.Sorted(id), input.Required("Data", TextCharsMax));
        return Save(new TaskRow(id, input.Number("Priority", 0, byte.MaxValue) ?? 0, Queued, tx.Now, 0, null, 0));
    }

    JsonObject Take()
    {
        if (tx.Rows.Under(Line).FirstOrDefault() is not { } first)
        {
            tx.Waits = (Line, LeaseGrant.WaitIn(input));
            throw new Refusal("ResourceNotFoundException", "no task is queued");
        }
        var task = tx.Get<TaskRow>(Prefix + first.Key[^12..])!;
        return Whole(Work(task with { Tries = task.Tries + 1 }, LeaseGrant.Begin(tx, input)));
    }

    /// <summary>Idempotent, so a worker that lost the response can retry.</summary>
    JsonObject Finish(string state)
        => Named is var task && (task.State, task.Hold?.Token) == (state, LeaseGrant.TokenIn(input))
        ? View(task) : End(Own, state, input.Text("Result", TextCharsMax) ?? "");

    JsonObject Work(TaskRow task, LeaseGrant hold) => Save(task with { State = Running, Hold = hold, Due = hold.Due });

    JsonObject End(TaskRow task, string state, string result)
    {
        tx.Put(Result + TableTransaction.Sorted(task.Id), result);
        return Save(task with { State = state, Due = tx.Now + KeptMs });
    }

    JsonObject Save(TaskRow task)
    {
        var id = TableTransaction.Sorted(task.Id);
        var place = $"{Line}{byte.MaxValue - task.Priority:x2}{id}";
        tx.ClearAlarm(tx.Get<TaskRow>(Prefix + id)?.Due ?? 0, Alarm, id);
        tx.Remove(place);
        tx.Put(Prefix + id, task);
        if (task.State == Queued)
            tx.PutIndex(place);
        else
            tx.SetAlarm(task.Due, Alarm, id);
        tx.Wake(Line);
        return View(task);
    }

    JsonObject Whole(JsonObject view)
    {
        var id = TableTransaction.Sorted((long)view["Id"]!);
        (view["Data"], view["Result"]) = (tx.Get<string>(Data + id), tx.Get<string>(Result + id));
        return view;
    }

    static JsonObject View(TaskRow task) => new()
    {
        ["Id"] = task.Id,
        ["State"] = task.State,
        ["Priority"] = task.Priority,
        ["Submitted"] = Labels.Time(task.Submitted),
        ["Tries"] = task.Tries,
        ["Worker"] = task.State == Queued ? null : task.Hold?.Owner,
        ["Token"] = task.State == Running ? task.Hold!.Token : null,
    };
}
