namespace QuilActors.Protocols.Services.Apps;

/// <summary>Tells a Procfile's workers from the tasks that it lists to be run by hand.</summary>
static class WorkerTypes
{
    static readonly string[] TaskWords =
    [
        "console", "shell", "repl", "bash", "rake", "tinker", "seed", "seeds", "seeder", "migrate", "migration",
        "migrations", "setup", "init", "reset", "postdeploy", "test", "tests",
    ];

    /// <summary>Whether it starts only on request.</summary>
    public static bool IsTask(string type) => !IsWorker(type) && type.Split('-', '_').Any(TaskWords.Contains);

    /// <summary>Whether it restarts even after exit code 0, with which many queue workers limit their lifetime.
    /// </summary>
    public static bool IsWorker(string type) => type.Contains("worker", StringComparison.Ordinal);
}
