using System.Text.Json;
using System.Text.Json.Serialization;
using QuilActors.Actors.Ports;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Keys;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Joining;
using QuilActors.Protocols.Wire;

namespace QuilActors.Host.Joining;

/// <summary>The shared files in the home of a running member.</summary>
sealed class SharedFiles(
    IdentitySettings node, Genesis genesis, HomeWatcher watcher, NodeKeyRing keys, NodeCredentials credentials)
    : ISharedFiles
{
    readonly Lock _gate = new();

    public MemberDirectory? Members { get; private set; }
        = MemberDirectoryFile.Find(node.KeyFile, Path.GetDirectoryName(node.GenesisFile)!, genesis.Filter);

    string Home => Path.GetDirectoryName(node.GenesisFile)!;

    public byte[] Export() => Use(() =>
    {
        var settings = ServerSettings.Read(Home) ?? throw new SetupException(
            "it has no settings to share, because `quil server init` has not set it up",
            "run that command on it, or add a member as in docs/operations/members.md");
        var (ring, folder) = (keys.Current, Path.GetDirectoryName(node.ClusterKeyFile)!);
        if (credentials.Refresh() is { } outdated)
            throw new Refusal(JoinCalls.Conflict, outdated);
        LocalAuthority.Prepare(folder);
        var files = new ExportedFiles(
            File.ReadAllText(node.GenesisFile), genesis.Recovery?.ToJson(), settings.ToJson(), ring.KeyOf(0).ToArray(),
            credentials.RootKey.ToJson(), SecretFile.Read(LocalAuthority.KeyFile(folder)), ring.Epoch,
            KeyLock.IsLocked(node.ClusterKeyFile), new EncryptionRecord(node).IsOn);
        return JsonSerializer.SerializeToUtf8Bytes(files, ExportedFilesJson.Default.ExportedFiles);
    });

    public IReadOnlyDictionary<string, Bytes32> ReadNames()
        => Use(() => Roster.Read(Home).WithKeysOf(HomeKeys.Widest(Home)).Nodes);

    public void AddNames(IReadOnlyList<ServerRow> servers) => Use(() => AddNames(Home, servers));

    public void StoreMembers(MemberDirectory directory)
        => Use(() => MemberDirectoryFile.Write(node.KeyFile, Members = directory));

    public void Adopt(Recovery recovery, ulong head) => Use(() => watcher.Adopt(recovery, head));

    public static void AddNames(string home, IReadOnlyList<ServerRow> servers)
    {
        var roster = Roster.Read(home);
        var added = servers.Where(one => !roster.Knows(one.PublicKey())).ToList();
        added.ForEach(one => roster.Set(one.Name, one.PublicKey()));
        if (added.Count > 0)
            roster.Write(home);
    }

    void Use(Action work) => Use(() =>
    {
        work();
        return true;
    });

    T Use<T>(Func<T> work)
    {
        try
        {
            lock (_gate)
                return work();
        }
        catch (GenesisException e)
        {
            throw new Refusal(Refusal.Unavailable, $"{node.Name} cannot use the recovery: {e.Message}; try again");
        }
        catch (Exception e) when (e is SetupException or IOException or UnauthorizedAccessException)
        {
            throw new Refusal(JoinCalls.Conflict,
                $"{node.Name}: {e.Message}; {(e as SetupException)?.Hint ?? $"make {Home} writable on it"}");
        }
    }
}

/// <summary>What a new server gets. It has no node's key, and no key of a later epoch.</summary>
/// <param name="KeyEpoch">That of the root access key and the TLS authority.</param>
sealed record ExportedFiles(
    string Genesis, string? Recovery, byte[] Settings, byte[] ClusterKey, byte[] AccessKey, byte[] TlsAuthority,
    uint KeyEpoch, bool AreKeysLocked, bool IsDataEncrypted);

[JsonSourceGenerationOptions(RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(ExportedFiles))]
sealed partial class ExportedFilesJson : JsonSerializerContext;
