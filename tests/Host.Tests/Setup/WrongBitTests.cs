using QuilActors.Host.Setup;
using QuilActors.Protocols.Rollback;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Journal;

namespace QuilActors.Host.Tests.Setup;

/// <summary>One bit flips in a key, or in a small file beside it.</summary>
public sealed class WrongBitTests : IDisposable
{
    readonly string _home = Directory.CreateTempSubdirectory("quil-test-").FullName;
    readonly byte[] _key = [.. Enumerable.Range(1, 32).Select(static one => (byte)(one * 7))];

    string KeyFile => Path.Combine(_home, "node.key");

    public void Dispose() => Directory.Delete(_home, recursive: true);

    [Fact]
    [Trait("wrong-bit", "Keys")]
    public void A_locked_key_is_called_damaged_and_never_read_wrongly()
    {
        var keys = new KeyLock(static () => "a passphrase");
        KeyLock.Current = keys;
        SecretFile.Write(KeyFile, keys.Lock(SecretFile.HexLine(_key)));

        AssertRefusedOrHarmless(() => Assert.Equal(_key, SecretFile.ReadKey(KeyFile)));
    }

    [Fact]
    [Trait("wrong-bit", "Keys")]
    public void A_plain_cluster_key_is_refused_by_its_fingerprint()
    {
        SecretFile.Write(KeyFile, SecretFile.HexLine(_key));
        RequiredKeys.RecordClusterKey(KeyFile, _home);

        AssertRefusedOrHarmless(() =>
        {
            RequiredKeys.CheckClusterKey(KeyFile, _home);
            Assert.Equal(_key, SecretFile.ReadKey(KeyFile));
        });
    }

    [Fact]
    [Trait("wrong-bit", "Keys")]
    public async Task A_plain_node_key_is_refused_by_its_encrypted_journal()
    {
        await using var store = SqliteStore.Open(Path.Combine(_home, DataFolder.JournalFile));
        await StorageEncryption.BeginAsync(store.Database, _key);

        _key[5] ^= 1;

        await Assert.ThrowsAsync<SetupException>(() => StorageEncryption.AttachAsync(store.Database, _key));
    }

    [Fact]
    [Trait("wrong-bit", "State files")]
    public async Task A_wrong_stamp_in_the_marker_is_ignored_and_a_wrong_seal_looks_like_a_moved_folder()
    {
        var (running, file) = (NewDetector(), new StateMarkerFile(KeyFile, _home));
        running.Start(StateHistory.Empty, default, file.FolderIdentity, TimeSpan.Zero);
        await file.WriteAsync(running.Marker);

        Assert.All(EachFlip(Path.Combine(_home, StateMarkerFile.MarkerName)), _ => Assert.False(IsLearner()));
        Assert.All(EachFlip(Path.Combine(_home, StateMarkerFile.SealName)), _ => Assert.True(IsLearner()));

        bool IsLearner()
        {
            var (started, stored) = (NewDetector(), new StateMarkerFile(KeyFile, _home));
            started.Start(running.History, stored.Marker, stored.FolderIdentity, TimeSpan.Zero);
            return started.History.Learners != StateParts.None;
        }
    }

    [Fact]
    [Trait("wrong-bit", "Journal's write-ahead log")]
    public async Task A_member_whose_journal_loses_commits_counts_as_restored()
    {
        var (running, log) = (Path.Combine(_home, "running.db"), Path.Combine(_home, DataFolder.JournalFile + "-wal"));
        await using var store = SqliteStore.Open(running);
        for (var row = 1; row <= 4; row++)
            await store.Journal.Write([new("a", [new(row, 1, [1], 1001, "m", "w")], null, 0)]);
        var (content, before) = (await File.ReadAllBytesAsync(running + "-wal"), IdentityAfterStart());

        await File.WriteAllBytesAsync(log, content);
        Assert.Equal(before, IdentityAfterStart());
        content[100] ^= 1;
        await File.WriteAllBytesAsync(log, content);
        Assert.NotEqual(before, IdentityAfterStart());

        ulong IdentityAfterStart()
        {
            StateMarkerFile.BreakSealIfCommitsAreLost(_home, static _ => { });
            return new StateMarkerFile(KeyFile, _home).FolderIdentity;
        }
    }

    /// <summary>Flips the lowest bit of each byte in turn.</summary>
    internal static IEnumerable<int> EachFlip(string path)
    {
        var content = File.ReadAllBytes(path);
        for (var at = 0; at < content.Length; at++)
        {
            File.WriteAllBytes(path, [.. content[..at], (byte)(content[at] ^ 1), .. content[(at + 1)..]]);
            yield return at;
        }
        File.WriteAllBytes(path, content);
    }

    RollbackDetector NewDetector() => new(default(Bytes32), _key, 1, dialsPeers: false);

    void AssertRefusedOrHarmless(Action read) => Assert.All(EachFlip(KeyFile), _ => Assert.True(
        Record.Exception(read) is null or SetupException { Fault: not SetupFault.Locked }));
}
