using System.Collections.Concurrent;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Apps;

/// <summary>Keeps requests going while their guests run timers, one of which may abort the request. Thread-safe, given
/// that the host calls of one call arrive one at a time.</summary>
sealed class PendingFetches(Func<HostCall, CancellationToken, Task<GuestMessage>> send)
{
    /// <summary>Each may buffer a response. A further request is awaited in full.</summary>
    public const int PerCallMax = 4;

    readonly ConcurrentDictionary<(string CallId, int Slot), Fetch> _pending = new();

    /// <param name="callEnded">Ends the requests that a guest leaves behind.</param>
    public async Task<GuestMessage> RunAsync(HostCall call, CancellationToken callEnded)
    {
        var wait = (int?)call.Head.Number("waitMs", 0, int.MaxValue);
        if (((int?)call.Head.Number("resume", 1, PerCallMax) ?? (wait is null ? null : Start(call, callEnded)))
            is not { } slot)
            return await send(call, callEnded);
        var fetch = _pending.GetValueOrDefault((call.CallId, slot)) ?? throw Input.Wrong("resume", "a pending request");
        var aborts = call.Head.Flag("abort");
        if (aborts)
            await fetch.Abort.CancelAsync();
        Task waiting = fetch.Response.WaitAsync(
            TimeSpan.FromMilliseconds(aborts ? Timeout.Infinite : wait ?? Timeout.Infinite), CancellationToken.None);
        await waiting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!fetch.Response.IsCompleted)
            return GuestMessage.Of(new() { ["pending"] = slot });
        _pending.TryRemove((call.CallId, slot), out _);
        fetch.Abort.Dispose();
        return aborts ? GuestMessage.Of([]) : await fetch.Response;
    }

    int? Start(HostCall call, CancellationToken callEnded)
    {
        for (var slot = 1; slot <= PerCallMax; slot++)
        {
            var key = (call.CallId, slot);
            if (_pending.ContainsKey(key))
                continue;
            var abort = CancellationTokenSource.CreateLinkedTokenSource(callEnded);
            _pending[key] = new(send(call, abort.Token), abort);
            abort.Token.Register(() => _pending.TryRemove(key, out _));
            return slot;
        }
        return null;
    }

    sealed record Fetch(Task<GuestMessage> Response, CancellationTokenSource Abort);
}
