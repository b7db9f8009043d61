namespace QuilActors.Actors.Files;

/// <summary>Runs the changes of each object key serially, so that what a change has checked still holds when it writes.
/// Different keys run in parallel.</summary>
sealed class PerKeyQueue
{
    /// <summary>The most queued changes across all keys; more are refused.</summary>
    public const int WaitingMax = 1024;

    readonly Dictionary<(string Bucket, string Key), Queue<Action>> _names = [];

    public int Waiting { get; private set; }

    /// <summary>Runs the change now or when its turn comes. It must end with <see cref="Leave"/>.</summary>
    /// <returns>False if the queue is full.</returns>
    public bool Enter(string bucket, string key, Action change)
    {
        if (!_names.TryGetValue((bucket, key), out var behind))
        {
            _names.Add((bucket, key), new Queue<Action>());
            change();
            return true;
        }
        if (Waiting == WaitingMax)
            return false;
        Waiting++;
        behind.Enqueue(change);
        return true;
    }

    public void Leave(string bucket, string key)
    {
        if (!_names[(bucket, key)].TryDequeue(out var next))
        {
            _names.Remove((bucket, key));
            return;
        }
        Waiting--;
        next();
    }
}
