using System.Diagnostics;
using System.Security.Cryptography;
using System.Text;
using QuilActors.Cli.Fs;
using QuilActors.Cli.Stripes;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Cli.Up;

/// <summary>What <c>quil up --market</c> does for open consensus. It owns all the nodes, so it can trust any of them
/// for a new market file.</summary>
sealed class LocalConsensus(DevnetLayout layout, LocalMarket market)
{
    public const int ValidatorsMax = 8;

    const string Bucket = "sample";

    static readonly TimeSpan RenewalInterval = TimeSpan.FromMinutes(1), Timeout = TimeSpan.FromSeconds(3);

    readonly Stopwatch _sinceRenewal = Stopwatch.StartNew();

    public bool IsRenewalDue => _sinceRenewal.Elapsed >= RenewalInterval;

    /// <summary>The founders keep a seat until every validator has proved a deal, which gives half its bond as power.
    /// </summary>
    public OpenConsensusRequest Terms => new(
        market.Validators.Aggregate(UInt128.Zero, static (sum, validator) => sum + (validator.Stake / 2)),
        market.File.Terms.OfferBond(0, LocalMarket.Bond) / 2);

    /// <summary>Stores an object with a piece on every holder, so that each validator has a deal to prove.</summary>
    public async Task<ObjectView> StoreSampleAsync(AdminClient account, CancellationToken cancel)
    {
        var holders = Math.Min(market.Holders.Count, ErasureCode.PiecesMax);
        await new StorageClient(account, cancel).SetCodeAsync($"{holders / 2}/{holders}");
        if ((await account.CallAsync(BucketRoutes.List, cancel)).Items.All(static one => one.Name != Bucket))
            await account.CallAsync(RemotePath.ParseBucket(Bucket).BucketRoute(BucketRoutes.Create), cancel);
        using var body = new ByteArrayContent(RandomNumberGenerator.GetBytes(1 << 20));
        return await account.UploadAsync(
            ObjectRoutes.Put.With(ObjectRoutes.Bucket, Bucket).With(ObjectRoutes.Key, "random.bin"), body, cancel);
    }

    /// <summary>Gives the home and the holders a file with a recent checkpoint, if the market has opened consensus.
    /// </summary>
    /// <returns>Null while no node has one.</returns>
    public async Task<MarketFile?> RenewFileAsync(CancellationToken cancel)
    {
        _sinceRenewal.Restart();
        foreach (var node in layout.Nodes.Concat(market.Validators.Select(static validator => validator.Node)))
        {
            if (await FetchAsync(node, cancel) is not { } file)
                continue;
            if (file.Checkpoint is not { } checkpoint)
                return market.File;
            if (new Instant(DateTime.UtcNow.Ticks) - checkpoint.Time > 2 * RenewalInterval)
                continue;
            foreach (var folder in market.Holders.Select(static holder => holder.Folder).Append(layout.Home))
                SettingsFile.WriteIfRoom(Path.Combine(folder, MarketFile.Name), Encoding.UTF8.GetBytes(file.ToJson()));
            return file;
        }
        return null;
    }

    static async Task<MarketFile?> FetchAsync(NodeLayout node, CancellationToken cancel)
    {
        using var admin = AdminClient.ForSocket(node.AdminSocket, Timeout);
        try
        {
            return MarketFile.Parse((await admin.CallAsync(MarketRoutes.GetFile, cancel)).Text);
        }
        catch (CliException)
        {
            return null;
        }
    }
}
