namespace QuilActors.Cli.Os;

/// <summary><c>quil task</c>.</summary>
sealed class TaskCommand(CliContext context) : ServiceCommand(context, "task")
{
    readonly Argument<string> _id = Word("id", "task id"), _token = Word("token", "token from `quil task take`");

    public Command Build()
    {
        var data = Word("data", "input text for the worker, or - for standard input");
        var priority = NumberOption.Of("--priority", "priority, 0 to 255; the highest is taken first", 0, 255, 0);
        var ttl = Seconds("--ttl", "time until the worker is presumed lost, 1s to 24h; initially 30s");
        var wait = Seconds("--wait", "how long to wait for a task, at most 20s");
        var owner = Text("--owner", "worker name; defaults to the host name");
        return Verb.Group("task", "Submit and process prioritised tasks",
            Of("submit", "Queue a task and print its id", async run => run.Show(await run.CallAsync("Submit",
                new() { ["Data"] = await run.TextAsync(run.Get(data)), ["Priority"] = run.Get(priority) }), "Id"),
                data, priority),
            Of("ls", "List tasks; finished ones are kept for a day", run => run.ListAsync("List", "Tasks",
                Column("ID", "Id", true), Column("STATE", "State"), Column("PRIORITY", "Priority", true),
                Column("TRIES", "Tries", true), Column("WORKER", "Worker"), Column("SUBMITTED", "Submitted"))),
            Of("show", "Show a task with its data and result",
                async run => run.Show(await run.CallAsync("Get", new() { ["Id"] = run.Get(_id) })), _id),
            Of("cancel", "Cancel a task",
                run => run.DoAsync("Cancel", new() { ["Id"] = run.Get(_id) }, "cancelled"), _id),
            Of("take", "Take the next task; exit code 3 if there is none",
                async run => run.Show(await run.CallAsync("Take", new()
                {
                    ["Owner"] = run.Get(owner) ?? Environment.MachineName,
                    ["TtlSeconds"] = run.Get(ttl),
                    ["WaitSeconds"] = run.Get(wait),
                })), ttl, wait, owner),
            Of("renew", "Extend a worker's lease on a task; exit code 5 if it was lost", run => run.DoAsync("Renew",
                new() { ["Id"] = run.Get(_id), ["Token"] = run.Get(_token), ["TtlSeconds"] = run.Get(ttl) },
                "renewed"), _id, _token, ttl),
            End("done", "Complete a task with a result", "Finish"), End("fail", "Fail a task permanently", "Fail"));
    }

    Command End(string name, string description, string action)
    {
        var result = Word("text", "result or failure reason, or - for standard input");
        result.DefaultValueFactory = _ => "";
        return Of(name, description, async run => await run.DoAsync(action, new()
        {
            ["Id"] = run.Get(_id),
            ["Token"] = run.Get(_token),
            ["Result"] = await run.TextAsync(run.Get(result)),
        }, "noted"), _id, _token, result);
    }
}
