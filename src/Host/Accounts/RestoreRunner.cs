using System.Security.Cryptography;
using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Market;
using QuilActors.Actors.Stripes;
using QuilActors.Crypto.Sodium;
using QuilActors.Host.Net;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Keys;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;

namespace QuilActors.Host.Accounts;

/// <summary>Restores from holders or from a scheduled backup, with real sockets and files. It opens no port.</summary>
static class RestoreRunner
{
    /// <param name="home">Null to only check the recovery point.</param>
    /// <exception cref="SetupException">The home is in use or cannot be written.</exception>
    /// <exception cref="RecoveryException">The account cannot be restored now.</exception>
    public static Task<RestoreReport> RunAsync(RestoreRequest request, string? home, CancellationToken cancel)
        => ExplainAsync(async () =>
        {
            await using var target = home is null ? null : new RestoredHome(home);
            return await ConnectAsync(request, async (restore, member, system) =>
            {
                if (target is null)
                    return await restore.CheckAsync().WaitAsync(cancel);
                var (header, report) = await restore.RunAsync(() => target.NewJournalAsync(member)).WaitAsync(cancel);
                await target.CompleteAsync(
                    header.Successor(member.PublicKey, report.Epoch, Clock.Now(system), RandomNumberGenerator.GetBytes),
                    member, restore.Keys, header);
                return report;
            }, cancel);
        });

    /// <inheritdoc cref="AccountRestore.ListPointsAsync"/>
    public static Task<IReadOnlyList<RecoveryPointView>> ListAsync(RestoreRequest request, CancellationToken cancel)
        => ExplainAsync(
            () => ConnectAsync(request, (restore, _, _) => restore.ListPointsAsync().WaitAsync(cancel), cancel));

    /// <exception cref="SetupException">The home is in use or cannot be written.</exception>
    /// <exception cref="RecoveryException">The backup is damaged.</exception>
    public static Task RunAsync(OpenedBackup backup, string home) => ExplainAsync(async () =>
    {
        var (member, header) = (NewMember(), backup.Manifest.Header);
        await using var target = new RestoredHome(home);
        var journal = await target.NewJournalAsync(member);
        KeyRing keys;
        using (var blobs = target.NewBlobs())
            keys = await backup.RestoreAsync(member, journal, blobs, Now(), RandomNumberGenerator.GetBytes);
        var genesis = header.Successor(member.PublicKey, backup.NextEpoch, Now(), RandomNumberGenerator.GetBytes);
        if (backup.Settings is { } settings)
            ServerSettings.Placeholder.Matching(settings).WriteRestored(home);
        await target.CompleteAsync(genesis, member, keys, header);
        return genesis;

        static Instant Now() => new(TimeProvider.System.GetUtcNow().UtcTicks);
    });

    static NodeIdentity NewMember()
    {
        var seed = RandomNumberGenerator.GetBytes(Ed25519.SeedBytes);
        return new NodeIdentity("n1", seed, new Bytes32(Ed25519.PublicKeyFromSeed(seed)));
    }

    static async Task<T> ExplainAsync<T>(Func<Task<T>> run)
    {
        try
        {
            return await run();
        }
        catch (GenesisException e)
        {
            throw new SetupException($"the account's genesis cannot be used: {e.Message}", "upgrade this program");
        }
        catch (BlobStoreException e)
        {
            throw new SetupException(e.Message, "restore to a working disk with room for all data",
                e.Fault == BlobFault.DiskFull ? SetupFault.DiskFull : SetupFault.Setup);
        }
        catch (Exception e) when (StartErrors.Explain(e) is { } explained)
        {
            throw explained;
        }
    }

    static async Task<T> ConnectAsync<T>(
        RestoreRequest request, Func<AccountRestore, NodeIdentity, ActorSystem, Task<T>> run, CancellationToken cancel)
    {
        var member = NewMember();
        return await PeerClient.RunAsync("restore", member, async (system, net) =>
        {
            // The words authenticate a recovery point, so even an expired file may lead to the holders.
            var client = request.Market is not { } market ? null
                : MarketClient.Over(
                    system, net, market, MarketChecker.Real(market.Genesis) with { AcceptsExpired = true });
            var discovery = new AccountDiscovery(
                new NetHolderLink(net).SendAsync, member, SignatureScheme.Ed25519, RandomNumberGenerator.GetBytes);
            var restore = await discovery.PrepareAsync(system, request, client).WaitAsync(cancel);
            return await run(restore, member, system);
        });
    }
}
