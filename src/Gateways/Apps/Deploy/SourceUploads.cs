using QuilActors.Protocols.Services;

namespace QuilActors.Gateways.Apps;

/// <summary>Limits the pushes and sources that a node holds in temporary files. Thread-safe.</summary>
sealed class SourceUploads(string folder, Func<long> spareBytes)
{
    public const int CountMax = 16, PerCallerMax = 5;

    readonly List<string> _callers = [];

    /// <summary>The file and the caller's place last until <paramref name="use"/> has ended.</summary>
    public async Task<T> UseAsync<T>(HttpRequest request, string caller, Func<SourceFile, Task<T>> use)
    {
        SourceFile.RequireRoom(request.ContentLength ?? 0, request.ContentLength ?? 0, spareBytes);
        lock (_callers)
        {
            if (_callers.Count == CountMax || _callers.Count(one => one == caller) == PerCallerMax)
                throw new Refusal(Refusal.Unavailable, "too many sources are being uploaded; try again after them");
            _callers.Add(caller);
        }
        try
        {
            using var file = await ReceiveAsync(request.Body, request.HttpContext.RequestAborted);
            return await use(file);
        }
        finally
        {
            lock (_callers)
                _callers.Remove(caller);
        }
    }

    public Task<SourceFile> ReceiveAsync(Stream input, CancellationToken cancel)
        => SourceFile.ReceiveAsync(input, folder, spareBytes, cancel);
}
