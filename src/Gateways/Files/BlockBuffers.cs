using System.Diagnostics.CodeAnalysis;

namespace QuilActors.Gateways.Files;

/// <summary>Bounds the memory used by request bodies, however many clients upload. A limited number of blocks is being
/// read and a limited number being stored; other senders wait with a small buffer (backpressure). Storing always
/// finishes, and a slow sender loses its slot, so one client cannot stall another.</summary>
/// <param name="blocksMax">The limit on blocks being stored, and on blocks being read, across all uploads.</param>
/// <param name="time">Used to detect slow senders.</param>
[SuppressMessage("Design", "CA1001", Justification = "No wait handles, and requests use them to the very end.")]
sealed class BlockBuffers(int blocksMax, TimeProvider time)
{
    /// <summary>How long a sender may hold a read slot while others wait and store slots are free.</summary>
    public static readonly TimeSpan TurnMax = TimeSpan.FromMilliseconds(250);

    readonly SemaphoreSlim _storing = new(blocksMax, blocksMax);
    readonly SemaphoreSlim _reading = new(blocksMax, blocksMax);
    readonly List<(BodyBlock Block, long Since)> _turns = [];

    /// <summary>Waits for a read slot, then grows the block to its full size.</summary>
    public async Task GrowAsync(BodyBlock block, CancellationToken cancellation)
    {
        var turn = _reading.WaitAsync(cancellation);
        while (!turn.IsCompleted)
        {
            await Task.WhenAny(turn, Task.Delay(TurnMax / 2, time, cancellation));
            PassSlow();
        }
        await turn;
        lock (_turns)
            _turns.Add((block, time.GetTimestamp()));
        block.Grow();
    }

    /// <summary>Releases the read slot of a block that is complete or abandoned.</summary>
    public void EndTurn(BodyBlock block)
    {
        lock (_turns)
        {
            if (_turns.RemoveAll(turn => turn.Block == block) == 0)
                return;
        }
        _reading.Release();
    }

    /// <summary>Waits for a store slot.</summary>
    public Task EnterAsync(CancellationToken cancellation) => _storing.WaitAsync(cancellation);

    public void Leave() => _storing.Release();

    /// <summary>Revokes the oldest read slot if it has been held too long. The slow sender keeps its buffer, which
    /// holds the bytes received so far.</summary>
    internal void PassSlow()
    {
        BodyBlock? slow = null;
        lock (_turns)
        {
            if (_storing.CurrentCount > 0 && _turns.Count > 0 && time.GetElapsedTime(_turns[0].Since) >= TurnMax)
                slow = _turns[0].Block;
        }
        if (slow is not null)
            EndTurn(slow);
    }
}
