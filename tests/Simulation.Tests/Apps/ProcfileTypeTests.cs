using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Simulation.Tests.Apps;

/// <summary>The further process types of a Procfile.</summary>
public sealed class ProcfileTypeTests : ProcessTest
{
    [Theory]
    [InlineData("db-seed", 0, 0)]
    [InlineData("import", 1, 1)]
    [InlineData("queue_worker", 3, 20)]
    public void Only_a_worker_is_repeated_after_a_success(string type, int least, int most)
    {
        RollOut(Deploy(Web with { Workers = new Dictionary<string, string> { [type] = "migrate" } }));

        Net.Run(40);

        Assert.InRange(Processes.Started.Count(one => one.Command == "migrate"), least, most);
    }

    [Theory]
    [InlineData(null, 30)]
    [InlineData(50, 50)]
    public void A_process_gets_its_time_to_stop(int? setting, int seconds)
    {
        RollOut(Deploy(WithWorker with { StopTime = setting is { } time ? TimeSpan.FromSeconds(time) : null }));
        var worker = Find("work");
        worker.IgnoresTerminate = true;

        Net.Call(AppCalls.SetDisabled(App, true)).Open();
        Net.Run(seconds - 2);
        Assert.True(worker.IsRunning);
        Net.Run(4);
        Assert.False(worker.IsRunning);
    }
}
