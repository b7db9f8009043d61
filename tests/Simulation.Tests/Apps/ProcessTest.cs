using QuilActors.Actors.Apps;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.Apps;
using QuilActors.TestKit.Sim.House;

namespace QuilActors.Simulation.Tests.Apps;

/// <summary>Base class of the tests of one process app on three whole nodes. Its server answers with its version.
/// </summary>
public abstract class ProcessTest : IDisposable
{
    private protected const string App = "shop";

    private protected ProcessTest(HouseSettings? house = null)
    {
        Net = new(house: house);
        Processes.Programs["serve"] = async process =>
        {
            await process.SleepAsync(0.3);
            return process.Spec.Environment.ContainsKey("BROKEN") ? throw new IOException("bad setting")
                : await process.ServeAsync(async _ =>
                {
                    await process.SleepAsync(0.5);
                    return process.Version;
                });
        };
        Processes.Programs["work"] = process => process.ServeAsync(null);
        Processes.Programs["fail"] = _ => throw new IOException("no such table");
        Processes.Programs["migrate"] = async process =>
        {
            await process.SleepAsync(2);
            return 0;
        };
    }

    private protected static AppProcess Web { get; } = new() { Web = "serve", Archives = [new("app", "", 0)] };

    private protected static AppProcess WithWorker { get; }
        = Web with { Workers = new Dictionary<string, string> { ["worker"] = "work" } };

    private protected AppNetwork Net { get; }

    private protected World World => Net.World;

    private protected SimProcesses Processes => Net.Apps.Processes;

    /// <summary>The node that takes the test's calls.</summary>
    private protected int Via { get; set; }

    private protected DeployedApp Live => AppCalls.ReadApp(Net.Call(AppCalls.Get(App), Via));

    private protected AppRuntime Runtime => Net.Ask<AppRuntime>(new GetAppRuntime(HasApp: true), Via);

    private protected string Running => string.Join(
        ", ", Processes.Running.Select(one => $"{one.Command} {one.Version}").Order(StringComparer.Ordinal));

    public void Dispose()
    {
        Net.Dispose();
        GC.SuppressFinalize(this);
    }

    private protected static Call Deploy(AppProcess process)
        => AppCalls.Deploy(new() { Name = App, Process = process });

    private protected static Call Scale(int web)
        => ProcessCalls.Scale(App, new Dictionary<string, int> { ["web"] = web });

    private protected long Begin(Call change) => AppCalls.ReadUpdate(Net.Call(change, Via)).Rollout!.Value;

    private protected RolloutProgress Finish(long rollout)
    {
        for (var second = 0; second < 120; second++)
        {
            Net.Run(1);
            if (Net.Call(ProcessCalls.GetRollout(App, rollout), Via) is { IsRefusal: false } answer
                && ProcessCalls.ReadProgress(answer) is { Step: null } outcome)
                return outcome;
        }
        throw new TimeoutException($"{Live.Plan!.Rollout}: {string.Join(", ", Live.Plan.Instances)}");
    }

    private protected void RollOut(Call change)
    {
        Assert.Null(Finish(Begin(change)).Error);
        Net.Run(1);
    }

    private protected string IssuesAt(int node) => string.Join('\n',
        Net.Ask<AppsHealth>(new GetAppsHealth(), node).Issues.Select(one => $"{one.Check}: {one.Message}; {one.Fix}"));

    private protected SimResponse Get(int node) => Net.Await(() => Processes.RequestAsync(World.Nodes[node], App));

    /// <summary>Waits for the only process with this command, and moves <see cref="Via"/> off its node.</summary>
    private protected SimInstance Find(string command)
    {
        World.RunUntil(() => Processes.Running.Any(one => one.Command == command), TimeSpan.FromMinutes(1));
        var process = Assert.Single(Processes.Running, one => one.Command == command);
        Via = (process.Node.Index + 1) % World.Nodes.Count;
        return process;
    }

    /// <summary>Sends 20 requests a second through each node during the changes, all of which must succeed.</summary>
    /// <returns>The versions that answered.</returns>
    private protected string[] UnderLoad(Action changes)
    {
        var (requests, isOn) = (new List<Task<SimResponse>>(), true);
        World.Every(TimeSpan.FromMilliseconds(50),
            () => requests.AddRange(World.Nodes.Where(_ => isOn).Select(node => Processes.RequestAsync(node, App))));
        changes();
        isOn = false;
        var responses = Net.Await(() => Task.WhenAll(requests));
        Assert.DoesNotContain(responses, response => !response.IsOk);
        return [.. responses.Select(response => response.Text).Distinct()];
    }
}
