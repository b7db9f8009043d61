using System.Diagnostics;
using System.Net;
using QuilActors.Host.Hosts;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Hosts;
using QuilActors.Protocols.Services.Joining;

namespace QuilActors.Cli.Up;

/// <summary>Joins and starts the hosts of a local network. It does not undo an operator's removal.</summary>
sealed class LocalHosts(Devnet devnet)
{
    public const string Pool = "web";

    static readonly TimeSpan Patience = TimeSpan.FromMinutes(2), Pause = TimeSpan.FromMilliseconds(250);

    /// <param name="count">Null for the hosts that the home has.</param>
    public static HostHome[] In(string home, int? count) => count is { } wanted
        ? [.. HostHome.Local(home).Take(wanted)] : [.. HostHome.Local(home).Where(static one => one.HasJoined)];

    /// <summary>Null if it has not joined, or its file is damaged.</summary>
    public static string? NameOf(HostHome host)
    {
        try
        {
            return host.ReadState()?.Name;
        }
        catch (SetupException)
        {
            return null;
        }
    }

    /// <returns>The hosts that are connected, by name.</returns>
    public async Task<List<string>> StartAsync(Action<CliException> onFailure, CancellationToken cancel)
    {
        var started = new List<ChildNode>();
        foreach (var (home, node) in devnet.Hosts)
        {
            await TryAsync(async () =>
            {
                await JoinAsync(home, cancel);
                node.TryStart();
                started.Add(node);
            });
        }
        var names = new List<string>();
        foreach (var node in started)
            await TryAsync(async () => names.Add((await WaitAsync(node, cancel)).Name));
        return names;

        async Task TryAsync(Func<Task> step)
        {
            try
            {
                await step();
            }
            catch (Exception e) when (e is CliException or Refusal or SetupException)
            {
                onFailure(e as CliException ?? (e is Refusal refusal ? CliException.From(refusal)
                    : new(ExitCode.Usage, "Setup", e.Message, ((SetupException)e).Hint)));
            }
        }
    }

    static async Task<HostProcessView> WaitAsync(ChildNode node, CancellationToken cancel)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var waiting = HostStart.WaitAsync(node.Layout, stop.Token);
        var isEnded = await Task.WhenAny(waiting, node.WhenEnded(stop.Token)) != waiting;
        await stop.CancelAsync();
        cancel.ThrowIfCancellationRequested();
        return isEnded ? throw node.WhyEnded() : await waiting;
    }

    /// <summary>Retries while the network is still starting.</summary>
    async Task JoinAsync(HostHome home, CancellationToken cancel)
    {
        if (home.ReadState() is { } state)
        {
            state.With(ContactsOf(devnet.Layout)).Write(home.StateFile);
            return;
        }
        JoinToken? token = null;
        for (var clock = Stopwatch.StartNew(); ; await Task.Delay(Pause, cancel))
        {
            var running = devnet.Nodes.Where(static node => node.IsRunning).ToList();
            var member = running.FirstOrDefault(devnet.Nodes[0]);
            using var admin = AdminClient.ForSocket(member.Layout.AdminSocket, Patience);
            try
            {
                token ??= JoinToken.Parse(
                    (await admin.CallAsync(HostRoutes.Invite, new(Pool), cancel)).Token!, Invitee.Host);
                var joining = new JoiningHost(home, token!);
                await joining.ClaimAsync(await joining.CheckAsync(cancel), static _ => { }, cancel);
                return;
            }
            catch (Exception e) when (e is Refusal { Code: Refusal.Unavailable }
                or CliException { ExitCode: ExitCode.Unavailable or ExitCode.Timeout }
                && clock.Elapsed < Patience && 2 * running.Count > devnet.Nodes.Count)
            {
                // Tried again after the pause.
            }
        }
    }

    /// <summary>A home may start with other ports than before.</summary>
    static IEnumerable<MemberContact> ContactsOf(DevnetLayout layout)
        => layout.Nodes.Where(static node => File.Exists(node.KeyFile)).Select(static node => new MemberContact(
            NodeKeys.PublicKeyOf(node.KeyFile), node.Name,
            [Multiaddr.Tcp(IPAddress.Loopback, (ushort)node.P2pPort)]));
}
