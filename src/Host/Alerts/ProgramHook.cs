using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using QuilActors.Protocols.Services.Alerts;
using QuilActors.Sandbox;

namespace QuilActors.Host.Alerts;

/// <summary>Runs the operator's own program, with the serving addresses as its arguments.</summary>
static class ProgramHook
{
    const int OutputCharsMax = 2 * DnsHook.CredentialCharsMax;

    /// <param name="program">From this machine's settings, since an administrator must not choose what runs here.
    /// </param>
    public static async Task RunAsync(string? program, DnsUpdate update, CancellationToken cancel)
    {
        var start = new ProcessStartInfo(
            program ?? throw new SendException("quil.dns.hook is not set on every server"), update.Add);
        start.Environment.Clear();
        start.Environment["PATH"] = Environment.GetEnvironmentVariable("PATH");
        start.Environment["QUIL_DNS_NAMES"] = string.Join(' ', update.Hook.Names);
        start.Environment["QUIL_DNS_REMOVE"] = string.Join(' ', update.Remove);
        start.Environment["QUIL_DNS_TTL"] = $"{update.Hook.TtlSeconds}";
        start.Environment["QUIL_DNS_CREDENTIAL"] = update.Hook.Credential;
        var (exitCode, _, output) = await Programs.RunAsync(start, cancel, charsMax: OutputCharsMax);
        var said = update.Hook.Credential is [_, ..] secret ? output.Replace(secret, "***") : output;
        if (exitCode != 0)
            throw new SendException($"{program} exited with code {exitCode}: {said.Trim()}");
    }

    /// <summary>A program cannot list its records, so this asks the machine's resolver.</summary>
    public static async Task<DnsRecord[]> ReadAsync(DnsHook hook, CancellationToken cancel)
    {
        return [.. (await Task.WhenAll(hook.Names.Select(ResolveAsync))).SelectMany(static records => records)];

        async Task<IEnumerable<DnsRecord>> ResolveAsync(string name)
        {
            try
            {
                var found = await Dns.GetHostAddressesAsync(name.Replace("*", "quil-wildcard-probe"), cancel);
                return found.Select(address => new DnsRecord(name, $"{address}"));
            }
            catch (SocketException e) when (e.SocketErrorCode is SocketError.HostNotFound or SocketError.NoData)
            {
                return [];
            }
        }
    }
}
