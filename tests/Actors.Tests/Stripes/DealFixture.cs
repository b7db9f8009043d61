using QuilActors.Actors.Stripes;
using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;
using QuilActors.TestKit;
using QuilActors.Tests.Shared;

namespace QuilActors.Actors.Tests.Stripes;

/// <summary>A holder's core and a member's client, joined without a network.</summary>
sealed class DealFixture
{
    public DealFixture()
    {
        var seed = Random.Next(32);
        (Account, Member) = (new AccountKey(Random.Next(32)), NewKey());
        Options = new(new Bytes32(Ed25519.PublicKeyFromSeed(seed)), seed) { Account = Account.PublicKey };
        (Core, Client) = (new HolderCore(Options, Disk), ClientOf(Member));
    }

    public SeededBytes Random { get; } = new(1);

    public AccountKey Account { get; }

    public Bytes32 Member { get; }

    public HolderOptions Options { get; private set; }

    public HolderAddress Address => new(Options.Key, []);

    public MemoryHolderDisk Disk { get; private set; } = new();

    public HolderCore Core { get; private set; }

    public HolderClient Client { get; }

    /// <summary>The last revision that <see cref="AmendAsync"/> made.</summary>
    public Deal Deal { get; set; } = Deal.None;

    public Instant Now { get; private set; }

    public int Requests { get; set; }

    /// <summary>Changes each response.</summary>
    public Func<byte[], byte[]> Distort { get; set; } = static response => response;

    public Bytes32 NewKey() => new(Random.Next(32));

    public void Restart(HolderOptions? options = null, MemoryHolderDisk? disk = null)
        => Core = new HolderCore(Options = options ?? Options, Disk = disk ?? Disk);

    public HolderClient ClientOf(Bytes32 member, uint epoch = 0, AccountKey? key = null)
        => ClientOf(member, new AccountKeys([key ?? Account]), epoch);

    public HolderClient ClientOf(Bytes32 member, AccountKeys keys, uint epoch = 0) => new((_, head, body, _) =>
    {
        Requests++;
        return Task.FromResult<HolderResult<HolderBytes>>(
            new HolderBytes(Distort(Core.Serve(member, [.. head, .. body.Span], Now).ToArray())));
    }, member, () => keys, epoch, Random.Next);

    public byte[] Encode(HolderRequest request, HolderCredential? credential = null)
        => [.. request.Encode(credential ?? HolderCredential.Issue(Account, Member, Options.Key, 0)),
            .. request.Body.Span];

    public async Task<PieceEntry> PutAsync(int length = 3_000, HolderFault? expected = null, HolderClient? by = null)
    {
        var bytes = Random.Next(length);
        var root = StripeCodec.RootOf(bytes);
        Assert.Equal(expected, (await (by ?? Client).PutAsync(Address, root, bytes))?.Fault);
        return new PieceEntry(root, length);
    }

    public async Task<HolderFault?> AmendAsync(PieceEntry[] added, params Bytes32[] dropped)
    {
        var result = await Client.AmendAsync(Address, Deal, added, dropped);
        Deal = result.Value ?? Deal;
        return result.Failure?.Fault;
    }

    public async Task<PieceEntry> StoreAsync(int length = 3_000)
    {
        var piece = await PutAsync(length);
        Assert.Null(await AmendAsync([piece]));
        return piece;
    }

    public async Task<HolderReport> StatusAsync(Deal? known = null)
    {
        var result = await Client.StatusAsync(Address, known ?? Deal);
        Assert.Null(result.Failure);
        return result.Value!;
    }

    /// <summary>Runs the holder's background work once a second.</summary>
    public void Run(int seconds)
    {
        for (var i = 0; i < seconds; i++)
        {
            Core.Maintain(Now += TimeSpan.FromSeconds(1));
            Core.Scrub.Next(Now)?.RunToEnd();
        }
    }
}
