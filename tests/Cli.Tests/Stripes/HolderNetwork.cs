using System.Text.Json;
using QuilActors.Cli.Shell;
using QuilActors.Cli.Stripes;
using QuilActors.Cli.Tests.Up;
using QuilActors.Cli.Up;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Admin;
using QuilActors.Storage.Pieces;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Stripes;

/// <summary>One real member and its holders, h1 and so on, with short storage intervals. No code is set.</summary>
sealed class HolderNetwork : RunningNetwork, IAsyncDisposable
{
    static readonly string[] Quick =
        ["quil.storage.stripe-after=2s", "quil.storage.audit-interval=2s", "quil.files.gc.grace=1s"];

    readonly int _holders;
    readonly long? _holderBytes;
    readonly string[] _sets;

    HolderNetwork(int holders, long? holderBytes, string[] sets)
        => (_holders, _holderBytes, _sets) = (holders, holderBytes, sets);

    protected override int NodeCount => 1;

    public static async Task<HolderNetwork> StartAsync(int holders = 7, long? holderBytes = null, params string[] sets)
    {
        var network = new HolderNetwork(holders, holderBytes, sets);
        try
        {
            await network.InitializeAsync();
            await new HolderRegistration(network.Devnet).RunAsync(CancellationToken.None);
            return network;
        }
        catch
        {
            await network.DisposeAsync();
            throw;
        }
    }

    public string PiecesOf(string name) => Path.Combine(Home, name, "data", PieceFolder.Name);

    public Task KillAsync(string name) => Devnet.KillAsync(Devnet.Find(name)!, CancellationToken.None);

    public Task RestartAsync(string name) => Devnet.RestartAsync(Devnet.Find(name)!, CancellationToken.None);

    /// <summary>Restarts a holder with its key and an empty disk.</summary>
    public async Task WipeAsync(string name)
    {
        await KillAsync(name);
        Directory.Delete(PiecesOf(name), recursive: true);
        await MustAsync("holder", "accept-disk", "--node", name);
        await RestartAsync(name);
    }

    public async Task<StorageStatusView> StatusAsync()
    {
        using var admin = AdminClient.ForSocket(Layout.Nodes[0].AdminSocket, Patience);
        return await new StorageClient(admin, CancellationToken.None).StatusAsync();
    }

    public Task<StorageStatusView> WaitAsync(Func<StorageStatusView, bool> fits) => Eventually.ReadAsync(StatusAsync,
        fits, static status => JsonSerializer.Serialize(status, StorageJson.Default.StorageStatusView));

    ValueTask IAsyncDisposable.DisposeAsync() => new(DisposeAsync());

    internal override Devnet CreateDevnet(DevnetLayout layout) => new(layout, allowWrite: false, [.. Quick, .. _sets],
        LocalHolders.Prepare(layout, _holders, _holderBytes, static e => throw e))
    { StartTimeout = Patience };
}
