using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;
using QuilActors.Actors;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Ports;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Host.Setup;

/// <summary>Follows the files beside the genesis that change when a member is replaced. A restart would do the same,
/// but with one of three members lost it would cost the network its quorum.</summary>
sealed class HomeWatcher
{
    const string Subject = "recovery";

    readonly string _home;
    readonly Genesis _genesis;
    readonly NodeIdentity _self;
    readonly Lock _gate = new();
    DateTime? _rosterWritten;

    public HomeWatcher(string genesisFile, Genesis genesis, NodeIdentity self)
    {
        (_home, _genesis, _self) = (Path.GetDirectoryName(genesisFile)!, genesis, self);
        ReadNames();
    }

    /// <summary>Node names by consensus address.</summary>
    public ConcurrentDictionary<Bytes32, string> Names { get; } = new();

    public ConcurrentDictionary<string, string> PeerNames { get; } = new();

    public IReadOnlyList<Bytes32> ReplacedKeys { get; private set; } = [];

    public void Start(ActorSystem system, AdminFeed feed)
        => Background.OfNode(system).Run(() => WatchAsync(system, feed));

    /// <summary>Writes the recovery file, and follows it.</summary>
    /// <exception cref="GenesisException">It changes a known recovery, or comes too late.</exception>
    public void Adopt(Recovery recovery, ulong head)
    {
        using var held = _gate.EnterScope();
        // Tried on a copy, because a file that the node cannot follow would break its next start.
        (_genesis with { Recovery = _genesis.Recovery }).Adopt(recovery, head);
        ReplacementSetup.WriteRecovery(_home, recovery);
        _genesis.Adopt(recovery, head);
    }

    /// <summary>Adopts what was added to the recovery file.</summary>
    /// <returns>Why the file cannot be used; null if it matches what the node follows.</returns>
    public string? ReadRecovery(ulong head)
    {
        using var held = _gate.EnterScope();
        var path = Path.Combine(_home, GenesisSetup.RecoveryFile);
        try
        {
            if (!File.Exists(path))
                return _genesis.Recovery is null ? null : $"{path} is missing; the next start needs it: put it back";
            if (new FileInfo(path).Length > GenesisFile.BytesMax)
                throw new GenesisException($"larger than {GenesisFile.BytesMax} bytes");
            _genesis.Adopt(Recovery.Parse(File.ReadAllText(path), _genesis), head);
            return null;
        }
        catch (Exception e) when (e is GenesisException or IOException or UnauthorizedAccessException)
        {
            return $"{path} is not used: {e.Message}; correct it before the next start (docs/operations/recovery.md)";
        }
    }

    async Task WatchAsync(ActorSystem system, AdminFeed feed)
    {
        string? reported = null;
        var before = _genesis.Recovery;
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1));
        while (await timer.WaitForNextTickAsync(Background.Stopping))
        {
            ReadNames();
            if (feed.Status?.Head is not { } head)
                continue;
            var fault = ReadRecovery(head.Number);
            if (_genesis.Recovery is { } now && now != before)
            {
                before = now;
                system.Log.Warning("recovery: only {1} members remain from frame {0}", now.From, now.MemberKeys.Count);
            }
            if (fault == reported)
                continue;
            reported = fault;
            if (fault is not null)
                system.Log.Error("{0}", fault);
            system.EventStream.Publish(
                fault is null ? new SubjectRestored(Subject) : new SubjectDegraded(Subject, fault));
        }
    }

    void ReadNames()
    {
        try
        {
            var written = File.GetLastWriteTimeUtc(Path.Combine(_home, Roster.FileName));
            if (written == _rosterWritten)
                return;
            _rosterWritten = written;
            var roster = Roster.Read(_home).WithKeysOf(HomeKeys.Widest(_home));
            ReplacedKeys = [.. roster.Replaced.Select(static one => one.Key)];
            foreach (var (name, key) in roster.Replaced)
                Name(key, $"{name}-replaced");
            foreach (var (name, key) in roster.Nodes)
                Name(key, name);
        }
        catch (Exception e) when (e is SetupException or IOException or UnauthorizedAccessException)
        {
            // Nodes without a name are shown by their address.
        }
        Name(_self.PublicKey, _self.Name);
    }

    void Name(Bytes32 key, string name)
        => Names[NodeIdentity.AddressOf(key)] = PeerNames[PeerId.FromEd25519(key.ToArray()).ToString()] = name;
}
