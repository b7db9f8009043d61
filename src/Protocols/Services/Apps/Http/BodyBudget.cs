namespace QuilActors.Protocols.Services.Apps;

/// <summary>Bounds the memory of request and response bodies in transit. One app may use half. Thread-safe.</summary>
sealed class BodyBudget(long bytesMax)
{
    readonly Lock _gate = new();
    readonly Dictionary<long, long> _perApp = [];
    long _total;

    /// <summary>Opens the account of one request.</summary>
    /// <param name="app">The app's serial.</param>
    public Lease Open(long app) => new(this, app);

    bool Add(long app, long bytes, bool mustFit)
    {
        lock (_gate)
        {
            var ofApp = _perApp.GetValueOrDefault(app) + bytes;
            if (mustFit && (ofApp > bytesMax / 2 || _total + bytes > bytesMax))
                return false;
            // Responses can take an app beyond its half. That stops its own requests, not those of the others.
            _total += Math.Min(ofApp, bytesMax / 2) - Math.Min(ofApp - bytes, bytesMax / 2);
            if (ofApp == 0)
                _perApp.Remove(app);
            else
                _perApp[app] = ofApp;
            return true;
        }
    }

    /// <summary>The bytes that one request holds until it is disposed.</summary>
    public sealed class Lease(BodyBudget budget, long app) : IDisposable
    {
        long _held;

        public bool TryAdd(long bytes)
        {
            var fits = budget.Add(app, bytes, mustFit: true);
            _held += fits ? bytes : 0;
            return fits;
        }

        /// <summary>Counts memory that is allocated already. New requests are refused while it exceeds the budget.
        /// </summary>
        public void Add(long bytes)
        {
            budget.Add(app, bytes, mustFit: false);
            _held += bytes;
        }

        public void Dispose() => Add(-_held);
    }
}
