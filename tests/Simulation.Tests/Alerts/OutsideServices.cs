using QuilActors.Actors;
using QuilActors.Protocols.Services.Alerts;
using QuilActors.TestKit.Sim;

namespace QuilActors.Simulation.Tests.Alerts;

/// <summary>The services that take a simulated network's messages, heartbeats and DNS updates.</summary>
sealed class OutsideServices
{
    public static AlertChannel Ops { get; } = new("ops", AlertChannel.Slack, "https://hooks.example");

    public List<AlertMessage> Messages { get; } = [];

    /// <summary>The sender of each heartbeat.</summary>
    public List<SimNode> Beats { get; } = [];

    /// <summary>A node's address is its name.</summary>
    public SortedSet<string> Records { get; } = [];

    public SendFailure? MessageFailure { get; set; }

    public SendFailure? DnsFailure { get; set; }

    public SimNode? BrokenSurveyor { get; set; }

    public IAlertPorts PortsOf(SimNode node) => new Ports(this, node);

    sealed class Ports(OutsideServices outside, SimNode node) : IAlertPorts
    {
        public string Domain => "example.org";

        public string[] Addresses => [node.Name];

        public string[]? IPv6Candidates => null;

        public bool HasProgram => outside.BrokenSurveyor == node ? throw new IOException("a read error") : true;

        public Task<SendFailure?> SendAsync(AlertChannel channel, AlertMessage message, CancellationToken cancel)
        {
            var isBeat = channel.Kind == AlertChannel.Heartbeat;
            if (isBeat)
                outside.Beats.Add(node);
            else if (outside.MessageFailure is null)
                outside.Messages.Add(message);
            return Task.FromResult(isBeat ? null : outside.MessageFailure);
        }

        public Task<SendFailure?> UpdateDnsAsync(DnsUpdate update, CancellationToken cancel)
        {
            if (outside.DnsFailure is null)
            {
                outside.Records.UnionWith(update.Add);
                outside.Records.ExceptWith(update.Remove);
            }
            return Task.FromResult(outside.DnsFailure);
        }

        public Task<DnsRecord[]?> ReadDnsAsync(DnsHook hook, CancellationToken cancel)
            => Task.FromResult<DnsRecord[]?>([.. outside.Records.Select(one => new DnsRecord(Domain, one))]);

        public Task<string?> FindZoneAsync(DnsHook hook, CancellationToken cancel) => Task.FromResult<string?>(Domain);
    }
}
