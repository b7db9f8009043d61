namespace QuilActors.Actors.Shards;

/// <summary>Waits for a quorum of tasks, and completes as soon as success or failure is certain.</summary>
sealed class Quorum
{
    readonly TaskCompletionSource<bool> _reached = new();
    readonly Lock _gate = new();
    int _needed;
    int _open;

    public Quorum(int needed, IReadOnlyList<Task<bool>> all)
    {
        (_needed, _open) = (needed, all.Count);
        foreach (var one in all)
            Background.Run(() => CountAsync(one));
        if (_needed <= 0)
            _reached.TrySetResult(true);
    }

    public Task<bool> Reached => _reached.Task.WaitAsync(Background.Stopping);

    async Task CountAsync(Task<bool> one)
    {
        var isGood = await one;
        bool? decided;
        lock (_gate)
        {
            _needed -= isGood ? 1 : 0;
            _open--;
            decided = _needed <= 0 ? true : _needed > _open ? false : null;
        }
        if (decided is { } value)
            _reached.TrySetResult(value);
    }
}
