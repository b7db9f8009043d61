using System.Security.Cryptography;
using QuilActors.Actors.Stripes;
using QuilActors.Crypto.Sodium;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Keys;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Host.Accounts;

/// <summary>Restores an account that has only money: an empty network of one member, with the account's cluster key,
/// that has joined the market.</summary>
static class MoneyRestore
{
    /// <summary>The budget is zero, so that it rents nothing unasked. The account epoch is not raised, so holders of
    /// its own that still have its data would make the new member read-only rather than follow it.</summary>
    /// <exception cref="SetupException">The home is in use or cannot be written.</exception>
    public static async Task CreateAsync(string home, ReadOnlyMemory<byte> clusterKey, MarketFile market, uint epoch)
    {
        var now = new Instant(TimeProvider.System.GetUtcNow().UtcTicks);
        var member = NodeKeys.Identity("n1", RandomNumberGenerator.GetBytes(Ed25519.SeedBytes));
        var genesis = GenesisSetup.Create([member.PublicKey], ConsensusProfile.Devnet) with { AccountEpoch = epoch };
        var header = new RecoveryHeader
        {
            Point = new RecoveryPointView(0, now, 0, 0, 0, 0, 0),
            GenesisJson = GenesisFile.ToJson(genesis),
            Epoch = epoch,
            RootAccessKey = AccessKey.Derive(RandomNumberGenerator.GetBytes(Bytes32.Length)).ToJson(),
            TableTerm = 0,
        };
        var import = new RecoveryImport(header, new Account(genesis.FirstFilter, clusterKey),
            new OpSigner(member.Seed), now, RandomNumberGenerator.GetBytes);
        await using var target = new RestoredHome(home);
        await new RestoreJournal(await target.NewJournalAsync(member), import, now)
            .WriteAsync([[.. StorageAtoms.SetMarket(new MarketChoice(market.ToJson(), Budget: 0))]], []);
        await target.CompleteAsync(genesis, member, KeyRing.Of(clusterKey), header);
    }
}
