using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using QuilActors.Cli.Hypergraph;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Files.Oblivious;
using QuilActors.Protocols.Oblivious;

namespace QuilActors.Cli.Oblivious;

/// <summary>Runs the clients of oblivious lookups in this process: keys and positions never leave it.</summary>
/// <param name="exchange">Carries a request to the node, and its reply back.</param>
/// <param name="hint">The cached hint of the last large table that was read.</param>
/// <param name="say">Prints a progress message.</param>
/// <param name="cancel">Cancels the lookup.</param>
[Experimental(Experiments.Diagnostic)]
sealed class ObliviousReader(
    Func<byte[], Task<byte[]>> exchange, HintFile hint, Action<string> say, CancellationToken cancel)
{
    const int AttemptsMax = 3;

    static readonly TimeSpan AskAgainAfter = TimeSpan.FromMilliseconds(100);
    static readonly TimeSpan QuietWaitMax = TimeSpan.FromSeconds(1);
    static readonly TimeSpan WaitMax = TimeSpan.FromMinutes(5);

    public static ObliviousReader Over(AdminClient admin, string home, Action<string> say, CancellationToken cancel)
        => new(request => admin.CallAsync(AtomRoutes.Exchange, request, cancel),
            new HintFile(home), say, cancel);

    /// <summary>The atoms of each address.</summary>
    public async Task<IReadOnlyList<AtomSheet>[]> FindAsync(IReadOnlyList<AddressDigits> addresses, int revealedBits)
    {
        // Send every request before decoding any reply, so that what the node sees cannot depend on the results.
        var unopened = new Dictionary<ulong, Func<LookupResult>>();
        foreach (var keys in addresses.Select(static address => address.Key).Order()
            .GroupBy(key => KeyRange.Around(key, revealedBits)))
        {
            foreach (var (key, open) in keys.Zip(await AskAsync(keys.Key, [.. keys])))
                unopened[key] = open;
        }
        return [.. addresses.Select(address => SheetsOf(unopened[address.Key]())
            .Where(sheet => address.Begin(sheet.Address)).ToArray())];
    }

    public async Task<MemberSheet?> MemberAsync(AddressDigits edge, uint position)
    {
        var client = new PositionalClient(edge.Text, position, RandomNumberGenerator.GetBytes);
        Require(await TalkAsync(client));
        return client.Item is { } item ? MemberSheet.Unpack(item) ?? throw Failure(ObliviousStatus.Malformed) : null;
    }

    async Task<IEnumerable<Func<LookupResult>>> AskAsync(KeyRange range, ulong[] keys)
    {
        for (var attempt = 0; attempt < AttemptsMax; attempt++)
        {
            var client = new KeyedClient(range, RandomNumberGenerator.GetBytes) { KeptHint = hint.Read };
            var status = await TalkAsync(client);
            if (status == ObliviousStatus.Stale)
                continue;
            Require(status);
            if (client.NewHint is { } fetched)
                hint.Write(fetched);
            var (lookups, replies) = (client.Ask(keys), new List<byte[]>());
            foreach (var lookup in lookups)
                replies.Add(await exchange(lookup.Request));
            if (replies.Exists(static reply => reply is [(byte)ObliviousStatus.Stale, ..]))
                continue;
            if (client.IsBehind)
                say("the node is under heavy writes: the result dates from when it began building its table");
            return lookups.Zip(replies, static (lookup, reply) => (Func<LookupResult>)(() => lookup.Open(reply)));
        }
        throw Failure(ObliviousStatus.Stale);
    }

    async Task<ObliviousStatus> TalkAsync(IObliviousTalk talk)
    {
        var (waited, hasSaid) = (Stopwatch.StartNew(), false);
        while (talk.Request is { } request)
        {
            var status = talk.Take(await exchange(request));
            if (status == ObliviousStatus.Ok)
                continue;
            if (status != ObliviousStatus.Busy || waited.Elapsed > WaitMax)
                return status;
            if (!hasSaid && waited.Elapsed > QuietWaitMax)
            {
                say("waiting for the node to build its table");
                hasSaid = true;
            }
            await Task.Delay(hasSaid ? QuietWaitMax / 2 : AskAgainAfter, cancel);
        }
        return ObliviousStatus.Ok;
    }

    static IReadOnlyList<AtomSheet> SheetsOf(LookupResult result)
    {
        Require(result.Status);
        return AtomSheet.Unpack(result.Record) ?? throw Failure(ObliviousStatus.CheckFailed);
    }

    static void Require(ObliviousStatus status)
    {
        if (status != ObliviousStatus.Ok)
            throw Failure(status);
    }

    static CliException Failure(ObliviousStatus status)
    {
        var (exit, message, hint) = status switch
        {
            ObliviousStatus.NoSuchList => (ExitCode.NotFound, "no hyperedge has this address", "see `quil hg ls`"),
            ObliviousStatus.OverQuota => (ExitCode.Denied, "the node's quota of oblivious lookups is used up",
                "wait a second for each address"),
            ObliviousStatus.Stale or ObliviousStatus.Busy => (ExitCode.Unavailable,
                "the node is busy with other tables", "try again, or ask another node"),
            ObliviousStatus.TooLarge => (ExitCode.Conflict, "the node has too many atoms for one table",
                "reveal the first bits of the address, e.g. --reveal-bits 4; each bit halves the table"),
            ObliviousStatus.CheckFailed => (ExitCode.Integrity, "the node's answer fails its checks",
                ObliviousReads.AfterFailedCheck),
            _ => (ExitCode.Failed, "the node and this command use incompatible protocols",
                "use the same build for both"),
        };
        return new CliException(exit, status.ToString(), message, hint);
    }
}
