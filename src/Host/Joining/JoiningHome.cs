using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using QuilActors.Actors;
using QuilActors.Actors.Joining;
using QuilActors.Actors.Net;
using QuilActors.Crypto.Sodium;
using QuilActors.Host.Net;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Joining;

namespace QuilActors.Host.Joining;

/// <summary>Fills the home of a new server. Its key is stored before the token binds to it, and moves into the node's
/// folder last, so a join can be repeated after any step.</summary>
sealed class JoiningHome
{
    public const string PendingKeyName = "joining.key";

    /// <summary>Beside the node's key: the hash of the token that it has claimed.</summary>
    const string ClaimName = "invitation.hash";

    readonly DevnetLayout _layout;
    readonly JoinToken _token;

    /// <exception cref="SetupException">The home belongs to another network.</exception>
    public JoiningHome(string home, JoinToken token)
    {
        (_layout, _token) = (HomeKeys.Widest(home), token);
        var isForeign = File.Exists(_layout.GenesisFile)
            ? GenesisSetup.Read(_layout.GenesisFile).FirstSelector() != token.Network
            : File.Exists(_layout.ClusterKeyFile) || Node is not null;
        var hasOtherData = _layout.Nodes.Any(one => one != Node && Directory.Exists(Path.Combine(one.Folder, "data")));
        if (isForeign || hasOtherData)
        {
            throw new SetupException($"{home} has the files of another {(isForeign ? "network" : "node")}",
                "run this on the new server; to reuse this one, stop its node and move that folder's contents away",
                SetupFault.Conflict);
        }
        Identity = NodeKeys.Identity("joining",
            File.Exists(KeyFile) ? SecretFile.ReadKey(KeyFile) : RandomNumberGenerator.GetBytes(Ed25519.SeedBytes));
    }

    public NodeIdentity Identity { get; }

    /// <summary>Null until the home is complete.</summary>
    public NodeLayout? Node => ServerHome.NodesIn(_layout.Home).FirstOrDefault();

    /// <summary>The rest of the join needs no token, so it may outlast it.</summary>
    public bool HasClaimed => Node is { } node && File.Exists(ClaimFileOf(node))
        && File.ReadAllText(ClaimFileOf(node)) == _token.Hash && ServerHome.Is(_layout.Home);

    string KeyFile => Node?.KeyFile ?? Path.Combine(_layout.Home, PendingKeyName);

    /// <summary>Changes nothing, here or in the network.</summary>
    /// <returns>The network's time and profile.</returns>
    /// <exception cref="Refusal">The token is not valid, or no member could serve it.</exception>
    /// <exception cref="SetupException">This program cannot read the network's genesis.</exception>
    public async Task<(DateTimeOffset Time, ConsensusProfile Profile)> CheckAsync(CancellationToken cancel)
    {
        var grant = await PresentAsync(new(_token.Bytes, false, []), cancel);
        return (DateTimeOffset.FromUnixTimeMilliseconds(grant.Now),
            Decode(() => GenesisFile.Parse(grant.Genesis ?? "").Profile));
    }

    /// <exception cref="Refusal">The token is not valid, or no member could serve it.</exception>
    /// <inheritdoc cref="Install"/>
    public async Task<string[]> ClaimAsync(IEnumerable<Multiaddr> addresses, CancellationToken cancel)
    {
        StoreKey();
        return Install(await PresentAsync(new(_token.Bytes, true, AddressList.Best(addresses)), cancel));
    }

    public void StoreKey()
    {
        if (!File.Exists(KeyFile))
            SecretFile.WriteKey(KeyFile, Identity.Seed.Span);
    }

    /// <exception cref="SetupException">The grant is not for the network of the token.</exception>
    /// <returns>Warnings about protections that the member has and this server lacks.</returns>
    public string[] Install(JoinGrant grant)
    {
        var files = Open(grant);
        var own = grant.Servers.Single(one => one.PublicKey() == Identity.PublicKey);
        var layout = ServerHome.LayoutOf(_layout.Home, Node?.Name ?? own.Name);
        var node = layout.Nodes[^1];
        Write(layout.GenesisFile, files.Genesis);
        if (files.Recovery is { } recovery)
            Write(Path.Combine(layout.Home, GenesisSetup.RecoveryFile), recovery);
        var settings = SettingsOf(files).ForNewServer();
        if (!ServerHome.Is(layout.Home))
            SettingsFile.Write(Path.Combine(layout.Home, ServerSettings.FileName), settings.ToJson());
        SharedFiles.AddNames(layout.Home, grant.Servers);
        // A node that has run keeps its secrets current by itself.
        if (Node is null)
        {
            WriteSecrets(files);
            DevnetSetup.WriteConfig(node, grant.Servers.Except([own]).SelectMany(AddressesOf), null, layout);
            File.Move(KeyFile, node.KeyFile);
            SecretFile.SyncName(node.KeyFile);
        }
        MemberDirectoryFile.Write(node.KeyFile, grant.DirectoryOf(GenesisFile.Parse(files.Genesis).Filter));
        Write(ClaimFileOf(node), _token.Hash);
        return [.. WarningsOf(files, node)];
    }

    IEnumerable<string> WarningsOf(ExportedFiles files, NodeLayout node)
    {
        if (SettingsOf(files).NotCopied() is [_, ..] paths)
        {
            yield return $"the member's own settings are not copied: {string.Join(", ", paths)}; "
                + "if this server needs them, run `quil server init --set PATH=VALUE` here";
        }
        if (files.AreKeysLocked && !KeyLock.IsLocked(_layout.ClusterKeyFile))
            yield return "the member's key files are locked, but this server's are not; see `quil encryption lock`";
        var settings = SettingsLoader.Read(SettingsLoader.LoadTree([node.ConfigFile], [], static _ => null));
        if (files.IsDataEncrypted && !StorageEncryption.IsDefault(settings.Node))
            yield return "the member encrypts its journal, but this server does not; see `quil encryption enable`";
    }

    static ServerSettings SettingsOf(ExportedFiles files)
        => ServerSettings.Parse(files.Settings, $"the member's {ServerSettings.FileName}");

    static string ClaimFileOf(NodeLayout node) => Path.Combine(node.Folder, ClaimName);

    static Multiaddr[] AddressesOf(ServerRow server)
        => Visitors.AddressesOf(PeerId.FromEd25519(server.PublicKey().ToArray()), server.Addresses);

    static void Write(string path, string text) => SettingsFile.Write(path, Encoding.UTF8.GetBytes(text));

    ExportedFiles Open(JoinGrant grant) => Decode(() =>
    {
        var files = JsonSerializer.Deserialize(grant.Files, ExportedFilesJson.Default.ExportedFiles)
            ?? throw new JsonException();
        return GenesisFile.Parse(files.Genesis).FirstSelector() == _token.Network ? files
            : throw new SetupException("the member belongs to another network than the token",
                "get a new token with `quil server invite`", SetupFault.Conflict);
    });

    static T Decode<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is JsonException or GenesisException)
        {
            throw new SetupException($"this program cannot read the network's files: {e.Message}",
                "install the version that `quil server ls` shows on a member");
        }
    }

    void WriteSecrets(ExportedFiles files)
    {
        SecretFile.WriteKey(_layout.ClusterKeyFile, files.ClusterKey);
        RequiredKeys.RecordClusterKey(_layout.ClusterKeyFile, _layout.Home);
        SecretFile.WriteKeyFile(_layout.AccessKeyFile, files.AccessKey);
        SecretFile.WriteKeyFile(LocalAuthority.KeyFile(_layout.KeysFolder), files.TlsAuthority);
        NodeCredentials.WriteEpoch(Path.Combine(_layout.KeysFolder, NodeCredentials.EpochFile), files.KeyEpoch);
    }

    Task<JoinGrant> PresentAsync(JoinRequest request, CancellationToken cancel) => PeerClient.RunAsync(
        "join", Identity,
        (system, net) => new JoinClient(system, net).PresentAsync(request, _token.Contacts).WaitAsync(cancel));
}
