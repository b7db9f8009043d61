using Microsoft.AspNetCore.Http.Features;
using QuilActors.Gateways.Tunnels;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Apps;

/// <summary>Admits the connections of sandboxes to private names, and gives them to <see cref="AppTunnels"/>. A member
/// decides by its own rows, and ends a connection as soon as they no longer allow it.</summary>
sealed class LinkTunnels(ProcessNetwork network, TimeProvider time)
{
    /// <summary>A host may learn of an instance or a link before the member that it asks.</summary>
    static readonly TimeSpan CatchUpMax = TimeSpan.FromSeconds(10), RetryPause = TimeSpan.FromMilliseconds(100);

    AppTunnels Tunnels => new(network, time);

    /// <summary>For a sandbox on this member. It returns when the connection has ended.</summary>
    /// <exception cref="Refusal">No connection was made.</exception>
    public Task ServeAsync(ITunnelEnd client, LinkUse use, CancellationToken cancel)
        => RelayAsync(client, use, source => LinkRules.Allows(source, use), cancel);

    /// <summary>The same on a host, which asks a member for all but its own services.</summary>
    public async Task ServeOnHostAsync(ITunnelEnd client, LinkUse use, CancellationToken cancel)
    {
        for (var began = time.GetTimestamp(); ; await Task.Delay(RetryPause, time, cancel))
        {
            var app = network.Directory.Find(use.App);
            LinkRules.Require(app, use);
            using var local = use.IsToOwnService ? (await network.RouterAsync()).TryEnter(app!, use.Name) : null;
            try
            {
                using var server = await (local is null ? Tunnels.ForwardAsync(member: default, $"{use}", cancel)
                    : AppTunnels.ConnectAsync(local, new(use.Name, use.Port), cancel));
                var fault = await new TunnelRelay(client, server, time).RunAsync(cancel);
                // The member gives its reason in this way.
                if (fault is IOException { InnerException: null })
                    throw new Refusal(Refusal.Unavailable, fault.Message);
                return;
            }
            catch (ProcessFailure failure)
            {
                if (!failure.IsUnsent || time.GetElapsedTime(began) >= CatchUpMax)
                    throw new Refusal(Refusal.Unavailable, failure.Message);
            }
        }
    }

    /// <summary>A member's end of a host's tunnel. Its refusal does not tell whether an app or a link exists.</summary>
    /// <param name="host">The one whose key the stream's connection has proved.</param>
    public async Task ServeHostAsync(HostRow host, HttpContext http)
    {
        if (LinkUse.Parse(http.Request.Path.Value ?? "") is not { } use
            || http.Features.Get<IHttpUpgradeFeature>()?.IsUpgradableRequest != true
            || !LinkRules.MayOpen(host, network.Directory.Find(use.App), use))
        {
            new ProcessFailure(CallOutcome.Unavailable, "this host runs no app with that link").WriteTo(http.Response);
            return;
        }
        using var client = await AppTunnels.AcceptAsync(http);
        try
        {
            await RelayAsync(client, use, source => LinkRules.MayKeep(host, source, use), http.RequestAborted);
        }
        catch (Refusal refusal)
        {
            await client.RefuseAsync(refusal.Message, http.RequestAborted);
        }
    }

    async Task RelayAsync(ITunnelEnd client, LinkUse use, Func<DeployedApp?, bool> isAllowed, CancellationToken cancel)
    {
        // It is not disposed, since a change may still be on its way to it.
        var revoked = new CancellationTokenSource();
        await using var linked = cancel.Register(revoked.Cancel);
        network.Directory.Changed += Review;
        try
        {
            var (app, target) = LinkRules.Resolve(use, network.Directory.Find);
            Review(use.App);
            await Tunnels.ServeAsync(client, app, target, revoked.Token);
        }
        catch (Refusal refusal) when (refusal.Code == Refusal.Unavailable && !use.IsToOwnService)
        {
            // The cause can have the other app's output, which this app's log and host must not get.
            throw new Refusal(refusal.Code, "it is down, or has no such port; see `quil app ps` for that app");
        }
        catch (OperationCanceledException) when (revoked.IsCancellationRequested)
        {
            // Its client has left, or has lost the link.
        }
        finally
        {
            network.Directory.Changed -= Review;
        }

        // The directory's writer must not run the connection's continuations.
        void Review(string changed)
        {
            if (changed == use.App && !isAllowed(network.Directory.Find(changed)))
                revoked.CancelAfter(TimeSpan.Zero);
        }
    }
}
