using QuilActors.Protocols.Audit;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Keys;
using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Keys;

public sealed class KeyRingTests
{
    readonly KeyWorld _world = new(members: 1);

    [Fact]
    public void The_newest_key_opens_all_earlier_ones()
    {
        KeyRing[] rings = [_world.First, _world.Rotate(), _world.Rotate()];
        var exported = rings[^1].Export();

        Assert.Equal(
            rings.Select(ring => ring.Newest.ToArray()), KeyRing.Import(exported)!.All.Select(key => key.ToArray()));
        rings[1].Newest.CopyTo(exported);
        Assert.Null(KeyRing.Import(exported));
    }

    [Fact]
    public void A_stored_history_does_not_open_with_another_cluster_key() => Assert.Throws<InvalidDataException>(
        () => KeyRing.Of(new byte[32]).FollowStored(_world.Rotate().History, _world.Keys[0], _world.Seeds[0]));

    [Fact]
    public void An_upload_that_outlasts_a_rotation_gets_a_key_that_the_old_ring_lacks()
    {
        var key = _world.Bytes(32);
        var wrapped = ObjectKey.Wrap(_world.First.Newest.Span, default, key, _world.Bytes(12));

        var after = ObjectKeys.Of(_world.Rotate(), default, wrapped).ToList();

        Assert.Equal(key, after[0]);
        Assert.DoesNotContain(after[^1], ObjectKeys.Of(_world.First, default, wrapped));
        Assert.Contains(after[^1], ObjectKeys.Of(_world.Rotate(), default, wrapped));
    }

    [Fact]
    public void Each_file_has_a_wrapping_key_of_its_own()
    {
        var (key, cluster, other) = (_world.Bytes(32), _world.First.Newest.ToArray(), new Bytes32(_world.Bytes(32)));
        var wrapped = ObjectKey.Wrap(ObjectKey.WrappingKey(cluster, default), default, key, _world.Bytes(12));

        Assert.Equal(key, ObjectKeys.Of(_world.Rotate(), default, wrapped).First());
        Assert.False(ObjectKey.TryUnwrap(cluster, default, wrapped, out _));
        Assert.False(ObjectKey.TryUnwrap(ObjectKey.WrappingKey(cluster, other), default, wrapped, out _));
    }

    [Fact]
    public void The_table_journal_changes_its_key_while_it_runs()
    {
        var (account, stolen) = (new Account(default, _world.First.Newest), new Account(default, _world.First.Newest));
        var (log, replayed, copy) = (LogOf(account), LogOf(account), LogOf(stolen));
        log.SaveTermAndVote(1, default);
        account.Keys.Publish(_world.Rotate(), TrustView.Unknown);
        log.SaveTermAndVote(2, default);
        var events = log.TakeWrite();

        replayed.Replay(1, events[0]);
        replayed.Replay(2, events[1]);
        copy.Replay(1, events[0]);

        Assert.Equal(2, replayed.Term);
        Assert.Throws<InvalidDataException>(() => copy.Replay(2, events[1]));

        TableLog LogOf(Account of) => new(of.JournalKeys(), _world.Bytes, null);
    }

    [Fact]
    public void The_audit_log_changes_its_key_while_it_runs()
    {
        var (ring, id) = (new NodeKeyRing(_world.First), new AuditLogId(default, AuditKinds.Change));
        var (cipher, stolen) = (new AuditCipher(ring, id), new AuditCipher(new NodeKeyRing(_world.First), id));
        var before = cipher.Encrypt(new AuditBatch(new(), []), _world.Bytes);
        ring.Publish(_world.Rotate(), TrustView.Unknown);
        var after = cipher.Encrypt(new AuditBatch(before.End, []), _world.Bytes);

        Assert.NotNull(cipher.Decrypt(before.Row));
        Assert.NotNull(cipher.Decrypt(after.Row));
        Assert.Null(stolen.Decrypt(after.Row));
    }
}
