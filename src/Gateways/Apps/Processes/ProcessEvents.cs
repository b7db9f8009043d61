using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Apps;

/// <summary>Sends the node's own requests to process apps: triggers, and <c>quil app invoke</c>.</summary>
sealed class ProcessEvents(ProcessNetwork network, AppHosts hosts, TimeProvider time) : IProcessEvents
{
    public async Task<GuestResult> SendAsync(
        DeployedApp app, GuestMessage message, TimeSpan timeout, CancellationToken cancel)
    {
        using var limit = new CancellationTokenSource(timeout, time);
        await using var linked = cancel.Register(limit.Cancel);
        using var client = new HttpMessageInvoker(new RoutedRequest(network, app) { IsEvent = true });
        using var request = RequestOf(app, message);
        try
        {
            using var response = await client.SendAsync(request, limit.Token);
            await response.Content.LoadIntoBufferAsync(AppLimits.MessageBytesMax, limit.Token);
            var body = await response.Content.ReadAsByteArrayAsync(limit.Token);
            return new GuestResult(CallOutcome.Ok)
            {
                Output = GuestMessage.Of(new() { ["status"] = (int)response.StatusCode }, body),
            };
        }
        catch (Exception e) when (e is ProcessFailure or HttpRequestException or OperationCanceledException)
        {
            var failure = ProcessFailure.Of(e);
            return new GuestResult(failure.Outcome, failure.Message);
        }
    }

    HttpRequestMessage RequestOf(DeployedApp app, GuestMessage message)
    {
        using var document = HeaderRules.ParseHead(message);
        var head = document.RootElement;
        var method = HttpMethod.Parse(head.GetProperty("method").GetString());
        var host = app.Manifest.Http.MainHost() ?? hosts.HostOf(app.Name);
        var url = new Uri(new Uri($"http://{host}"), head.GetProperty("url").GetString());
        var request = new HttpRequestMessage(method, url)
        {
            Content = message.Body.IsEmpty && method == HttpMethod.Get ? null : new ReadOnlyMemoryContent(message.Body),
        };
        foreach (var (name, value) in HeaderRules.Read(head))
        {
            if (!request.Headers.TryAddWithoutValidation(name, value))
                request.Content?.Headers.TryAddWithoutValidation(name, value);
        }
        if (!request.Headers.Contains(ProxyHeaders.Event))
            request.Headers.Add(ProxyHeaders.Event, "invoke");
        // An app that forces HTTPS would otherwise redirect.
        request.Headers.Add(ProxyHeaders.Proto, "https");
        return request;
    }
}
