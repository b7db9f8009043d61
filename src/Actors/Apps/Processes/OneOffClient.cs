using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>The caller's end of a one-off command. As with a remote shell, a lost connection ends the command, which is
/// never repeated.</summary>
/// <param name="ask">Gives null if the member did not answer.</param>
sealed class OneOffClient(long id, Func<InstanceRequest, Task<InstanceResponse?>> ask)
{
    const int InputBytes = 64 << 10;

    public async Task<ProcessExit> RunAsync(
        IReadOnlyList<string> command, string? service, ProcessConsole console, CancellationToken cancel)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var ended = ending.Token;
        var begin = new InstanceRequest(id, InstanceOperation.Begin) { Command = command, Service = service };
        await AskAsync(begin with { Options = console.Options }, ended);
        // A read of the input may not be cancellable, so nothing waits for it.
        Background.Run(() => CopyAsync(() => SendAsync(console.Input, ended)));
        var exits = await Task.WhenAll(
            ReceiveAsync(InstanceOperation.ReadOutput, console.Output, End, ended),
            ReceiveAsync(InstanceOperation.ReadError, console.Error, End, ended));
        End();
        return exits[0];

        void End() => ending.Cancel();
    }

    /// <summary>Waits until the command has started, and then leaves it to its member.</summary>
    /// <returns>Null unless it has ended already.</returns>
    public async Task<ProcessExit?> DetachAsync(DetachedCommand command, CancellationToken cancel)
    {
        var request = new InstanceRequest(id, InstanceOperation.Detach)
        { Command = command.Words, Service = command.Service, Options = command.Options, Timeout = command.Timeout };
        InstanceResponse response;
        do
            response = await AskAsync(request, cancel);
        while (response.IsStarting);
        return response.Exit;
    }

    /// <summary>A command must not take broken input for complete, so it is stopped instead.</summary>
    async Task CopyAsync(Func<Task> send)
    {
        try
        {
            await send();
        }
        catch (Exception fault) when (fault is Refusal or IOException or OperationCanceledException
            or InvalidOperationException)
        {
            await ask(new(id, InstanceOperation.Leave));
        }
    }

    async Task SendAsync(Stream input, CancellationToken cancel)
    {
        var buffer = new byte[InputBytes];
        while (await input.ReadAsync(buffer, cancel) is > 0 and var count)
        {
            var request = new InstanceRequest(id, InstanceOperation.WriteInput) { Data = buffer[..count] };
            while ((await AskAsync(request, cancel)).IsFull)
                request = request with { Data = null };
        }
        await AskAsync(new(id, InstanceOperation.CloseInput), cancel);
    }

    async Task<ProcessExit> ReceiveAsync(
        InstanceOperation read, Stream target, Action onFailure, CancellationToken cancel)
    {
        try
        {
            while (true)
            {
                var response = await AskAsync(new(id, read), cancel);
                if (response.Data is { } data)
                    await target.WriteAsync(data, cancel);
                if (response.Exit is { } exit)
                    return exit;
            }
        }
        catch
        {
            onFailure();
            throw;
        }
    }

    async Task<InstanceResponse> AskAsync(InstanceRequest request, CancellationToken cancel)
        => await ask(request).WaitAsync(cancel) ?? throw new Refusal(Refusal.Unavailable,
            "the node that runs the command no longer answers; the command may have had an effect");
}
