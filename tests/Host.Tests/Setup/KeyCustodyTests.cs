using QuilActors.Actors;
using QuilActors.Actors.Chain;
using QuilActors.Actors.Validating;
using QuilActors.Crypto.Files;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Stripes;
using QuilActors.Storage.Journal;

namespace QuilActors.Host.Tests.Setup;

public sealed class KeyCustodyTests : IAsyncLifetime
{
    static readonly Genesis Genesis = new(ConsensusProfile.Devnet, default, 0, new byte[1], default, 0, [default]);

    readonly string _home = Directory.CreateTempSubdirectory("quil-").FullName;

    NodeIdentity Key => field ??= Folder("source").NewKey();

    KeyCustody Source => new(Folder("source"));

    public async Task InitializeAsync()
    {
        Source.Install(Key);
        var vote = Canonical.ToArray(new Vote(default, new(8, default), new(16, default), Key.Address, new byte[64]));
        await using var store = SqliteStore.Open(Folder("source").Journal);
        await store.Journal.Write(
            [new(FinalityActor.IdOf(Genesis), [new(1, 0, vote, 1001, ChainCodecs.VoteManifest, "")], null, 0)]);
    }

    public Task DisposeAsync()
    {
        Directory.Delete(_home, recursive: true);
        return Task.CompletedTask;
    }

    [Fact]
    public void The_binding_of_a_key_in_use_is_that_of_0_4_0() => Assert.Equal(
        $"{Key.PublicKey} {FileIdentity.Of(Folder("source").Journal):x16}\n", Folder("source").Binding);

    [Theory]
    [InlineData("journal.db")]
    [InlineData("signing.key")]
    [InlineData("signing.binding")]
    public void A_missing_file_is_doubt_and_a_new_key_keeps_the_others(string name)
    {
        File.Delete(Path.Combine(_home, "source", "ledger", name));
        var before = Contents();

        Assert.IsType<KeyStanding.Doubted>(Source.Inspect());
        Source.Install(Folder("source").NewKey());

        Assert.NotEqual(Key.PublicKey, KeyOf(Source).PublicKey);
        Assert.Superset(before, Contents());

        HashSet<string> Contents()
            => [.. Directory.GetFiles(_home, "*", SearchOption.AllDirectories).Select(File.ReadAllText)];
    }

    [Fact]
    public async Task A_move_retires_the_source_and_only_a_whole_copy_from_after_it_resumes_without_force()
    {
        var backup = Copy("backup");
        await Assert.ThrowsAsync<KeyOrderException>(() => backup.CarryOutAsync(KeyOrder.Move));
        Assert.Contains("last vote: 8-16", (await Source.CarryOutAsync(KeyOrder.Move)).Report);
        var (target, damaged) = (Copy("target"), Copy("damaged"));
        await File.AppendAllTextAsync(Folder("damaged").Journal, "x");

        Assert.IsType<KeyStanding.Moved>(target.Inspect());
        Assert.False((await target.CarryOutAsync(KeyOrder.Resume)).AcceptsLoss);
        Assert.Equal(Key.PublicKey, KeyOf(target).PublicKey);
        foreach (var other in (KeyCustody[])[Source, backup, damaged, Copy("later", of: "target")])
        {
            var refusal = await Assert.ThrowsAsync<KeyOrderException>(() => other.CarryOutAsync(KeyOrder.Resume));
            Assert.Contains("can cost the bond", refusal.Remedy);
            Assert.IsNotType<KeyStanding.Usable>(other.Inspect());
            await other.CarryOutAsync(KeyOrder.ForceResume);
            Assert.Equal(Key.PublicKey, KeyOf(other).PublicKey);
        }
    }

    [Fact]
    public async Task A_damaged_key_names_the_command_that_replaces_it()
    {
        await File.WriteAllTextAsync(Path.Combine(_home, "source", "ledger", "signing.key"), "x");
        Assert.Contains("`quil validator rekey`", Assert.Throws<IOException>(Source.Inspect).Message);

        await Source.CarryOutAsync(KeyOrder.Rekey);

        Assert.IsType<KeyStanding.Doubted>(Source.Inspect());
    }

    [Theory]
    [InlineData("signing.key")]
    [InlineData("signing.binding")]
    [Trait("wrong-bit", "Validator's files")]
    public void No_wrong_bit_lets_another_key_sign(string name)
        => Assert.All(WrongBitTests.EachFlip(Path.Combine(_home, "source", "ledger", name)), _ =>
        {
            KeyStanding? standing = null;
            Assert.True(Record.Exception(() => standing = Source.Inspect()) is null or IOException);
            Assert.True(standing is not KeyStanding.Usable(var key) || key.PublicKey == Key.PublicKey);
        });

    static NodeIdentity KeyOf(KeyCustody custody) => Assert.IsType<KeyStanding.Usable>(custody.Inspect()).Key;

    SigningFolder Folder(string name) => new("h1", Path.Combine(_home, name), Genesis);

    KeyCustody Copy(string name, string of = "source")
    {
        var folder = Directory.CreateDirectory(Path.Combine(_home, name, "ledger")).FullName;
        foreach (var file in Directory.GetFiles(Path.Combine(_home, of, "ledger")))
            File.Copy(file, Path.Combine(folder, Path.GetFileName(file)));
        return new KeyCustody(Folder(name));
    }
}
