using System.Collections.Frozen;
using System.Globalization;
using QuilActors.Protocols.Peers;

namespace QuilActors.Host.Net;

/// <summary>An injected fault on the link to a peer.</summary>
/// <param name="IsCut">A partition: existing connections stall and new ones are refused.</param>
/// <param name="Delay">Added to everything received from the peer.</param>
/// <param name="LossPercent">Packet loss, simulated as a retransmission delay.</param>
readonly record struct LinkFault(bool IsCut, TimeSpan Delay, int LossPercent);

/// <summary>Per-peer fault injection for test networks, set at run time by `quil lab`. Both ends get the same fault,
/// and each delays what it receives.</summary>
sealed class LinkFaults
{
    /// <summary>TCP's retransmission timeout.</summary>
    static readonly TimeSpan SentAgain = TimeSpan.FromMilliseconds(200);

    volatile State _now = new(FrozenDictionary<PeerId, LinkFault>.Empty);

    /// <summary>Replaces all faults. The format is a space-separated list of <c>PEER=cut,MILLISECONDS,PERCENT</c>, with
    /// <c>open</c> instead of <c>cut</c> for a link that is not partitioned.</summary>
    /// <exception cref="FormatException">The text is malformed.</exception>
    public void Read(string text)
    {
        var faults = new Dictionary<PeerId, LinkFault>();
        foreach (var item in text.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            if (item.Split('=', ',') is not [var peer, "cut" or "open", var delay, var loss]
                || !PeerId.TryParse(peer, out var id))
                throw new FormatException($"'{item}' is not a link fault: use PEER=cut|open,MILLISECONDS,PERCENT");
            faults[id] = new LinkFault(item.Contains("=cut,", StringComparison.Ordinal),
                TimeSpan.FromMilliseconds(int.Parse(delay, CultureInfo.InvariantCulture)),
                int.Parse(loss, CultureInfo.InvariantCulture));
        }
        var before = _now;
        _now = new State(faults.ToFrozenDictionary());
        before.Ended.TrySetResult();
    }

    internal bool IsCut(PeerId peer) => _now.Faults.TryGetValue(peer, out var fault) && fault.IsCut;

    /// <summary>Completes when data received from the peer may be processed.</summary>
    internal ValueTask PassAsync(PeerId peer, TimeProvider time, CancellationToken cancel)
        => _now.Faults.Count == 0 ? default : new ValueTask(HoldUpAsync(peer, time, cancel));

    async Task HoldUpAsync(PeerId peer, TimeProvider time, CancellationToken cancel)
    {
        while (_now is var now && now.Faults.TryGetValue(peer, out var fault))
        {
            if (!fault.IsCut)
            {
                var late = fault.LossPercent > Random.Shared.Next(100) ? SentAgain : TimeSpan.Zero;
                if (fault.Delay + late > TimeSpan.Zero)
                    await Task.Delay(fault.Delay + late, time, cancel);
                return;
            }
            await now.Ended.Task.WaitAsync(cancel);
        }
    }

    sealed record State(FrozenDictionary<PeerId, LinkFault> Faults)
    {
        public TaskCompletionSource Ended { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
