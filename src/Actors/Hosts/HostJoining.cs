using QuilActors.Actors.Services;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Hosts;
using QuilActors.Protocols.Services.Joining;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Hosts;

/// <summary>Both ends of a <see cref="HostStream.Join"/> stream, on which a machine presents its token.</summary>
static class HostJoining
{
    /// <summary>It may be repeated, also through another member.</summary>
    /// <param name="onlyChecks">Leaves the invitation unused.</param>
    /// <exception cref="Refusal">The member has refused the token.</exception>
    /// <exception cref="IOException">The member has not answered.</exception>
    public static async Task<HostWelcome> JoinAsync(
        IHostConnection connection, JoinToken token, bool onlyChecks, CancellationToken cancel)
    {
        await using var stream = await connection.OpenAsync(HostStream.Join, cancel);
        var frames = new FrameStream(stream);
        await frames.WriteAsync(HostFrame.Of(HostFrameKind.Join, writer =>
        {
            writer.Bytes(token.Bytes);
            writer.Flag(onlyChecks);
        }), cancel);
        var welcome = (await frames.ReadAsync(HostLimits.RequestBytesMax, cancel)).Expect().Read(HostWelcome.Read);
        try
        {
            var time = await frames.ReadAsync(HostLimits.RequestBytesMax, cancel);
            return welcome with { Time = Instant.FromUnixMilliseconds(time.Read(static (ref r) => r.I64())) };
        }
        catch (IOException)
        {
            return welcome;
        }
    }

    /// <summary>A token that no member has issued costs the service table nothing.</summary>
    /// <param name="key">What the handshake of the connection has proved.</param>
    /// <param name="onToken">Gets the token's hash before the call of the table, and may refuse it.</param>
    public static async Task ServeAsync(
        HostServices services, Bytes32 key, Stream stream, Func<string, Task> onToken, CancellationToken cancel)
    {
        using var limit = new TimeLimit(services.System, HostLimits.RequestWaitMax, cancel);
        var frames = new FrameStream(stream);
        var request = await frames.ReadAsync(HostLimits.RequestBytesMax, limit.Token);
        HostFrame[] response;
        try
        {
            var (token, onlyChecks) = request.Read(static (ref r) => (r.Bytes(JoinToken.BytesMax).ToArray(), r.Flag()));
            if (request.Kind != HostFrameKind.Join || !JoinToken.WasIssued(services.Node.Account, token, Invitee.Host))
                throw HostInvitations.Unknown;
            var claim = new HostClaim(JoinToken.HashOf(token), key);
            await onToken(claim.Hash);
            limit.Reset(TableClient.Deadline);
            var listing = PoolCalls.Read(await services.Table.AskAsync(
                onlyChecks ? PoolCalls.Check(claim) : PoolCalls.Claim(claim), limit.Token));
            var name = listing.Hosts is [var host] ? host.Row.Name : "";
            var now = (Clock.Agreed(services.System) ?? Clock.Now(services.System)).UnixMilliseconds;
            response = [new HostWelcome(name, listing.Invitations[0].Row.Pool).ToFrame(),
                HostFrame.Of(HostFrameKind.Time, writer => writer.I64(now))];
        }
        catch (Refusal refusal)
        {
            response = [HostFrame.Refusing(refusal)];
        }
        await frames.WriteAsync(response, limit.Token);
    }
}
