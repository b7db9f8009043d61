using System.Collections.Concurrent;
using System.Security.Cryptography;
using QuilActors.Actors.Apps;
using QuilActors.Gateways.Apps;
using QuilActors.Gateways.Files;
using QuilActors.Gateways.Tests.Fakes;
using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Tests.Apps;

/// <summary>The deploy pipeline on an object store and a service table in memory. Code is not run.</summary>
sealed class DeployRig : IGuestRunner, IAsyncDisposable
{
    readonly Lock _gate = new();
    readonly Account _account = new(default, new byte[32]);

    public DeployRig()
    {
        var time = TimeProvider.System;
        var services = new ServicesClient((call, _) => Task.FromResult(Send(call)), _account, time);
        var client = new FilesClient((message, _) => Task.FromResult(Store.Answer(message)));
        Files = new(client, new(4, time), time);
        Deployer = new(services, client, Files, this, _ => throw new NotSupportedException(), "", time, Sweeps.Enqueue);
        Processes = new(services, Files, Deployer, (_, defaults) => defaults, "");

        // As the table's client does.
        Answer Send(Call call) => Reply(call, Ask(call)) is var answer
            && answer == RequestExecutor.OutcomeUnknown && call.IsIdempotent ? Reply(call, Ask(call)) : answer;
    }

    public FakeFiles Store { get; } = new();

    public AppFiles Files { get; }

    /// <summary>The times within which the deployer has asked for a sweep.</summary>
    public ConcurrentQueue<TimeSpan> Sweeps { get; } = [];

    public AppDeployer Deployer { get; }

    public ProcessDeployer Processes { get; }

    public Rows Rows { get; private set; } = Rows.Empty;

    /// <summary>Can replace the response to a call that has been carried out.</summary>
    public Func<Call, Answer, Answer> Reply { get; set; } = static (_, answer) => answer;

    public Answer Ask(Call call)
    {
        lock (_gate)
        {
            var tx = new TableTransaction(
                Rows, _account, 1_800_000_000_000, RandomNumberGenerator.GetBytes, RowJson.Of);
            try
            {
                (var output, Rows) = (ServiceDispatcher.Run(tx, call), tx.Rows);
                return Answer.Of(output);
            }
            catch (Refusal refusal)
            {
                return refusal.Answer;
            }
        }
    }

    public Task SweepAsync()
        => AppFileSweeper.SweepAsync((call, _) => Task.FromResult(Reply(call, Ask(call))), Files);

    public async Task<AppUpdate> DeployAsync(AppManifest manifest, byte[]? zip)
    {
        using var archive = zip is null ? null : AppArchive.Open(zip);
        return await Deployer.DeployAsync(IAppObjects.Root, manifest, archive, new(), default);
    }

    public Task<LoadedProgram> LoadAsync(
        AppProgram program, IReadOnlyDictionary<string, byte[]>? files, CancellationToken cancel)
        => Task.FromResult(new LoadedProgram(default, default, ["fetch"]));

    public Task<string> StripTypesAsync(string path, string source, CancellationToken cancel)
        => Task.FromResult($"stripped {source}");

    public Task<GuestResult> RunAsync(GuestCall call, IGuestHost host) => throw new NotSupportedException();

    public ValueTask DisposeAsync()
    {
        Deployer.Dispose();
        return ValueTask.CompletedTask;
    }
}
