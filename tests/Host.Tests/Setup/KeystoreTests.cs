using System.Text;
using QuilActors.Host.Setup;
using QuilActors.Storage.Ports;

namespace QuilActors.Host.Tests.Setup;

public sealed class KeystoreTests : IDisposable
{
    readonly string _file = Path.GetTempFileName();
    readonly OneSlot _slots = new();
    readonly byte[] _seed = new byte[32];

    public void Dispose() => File.Delete(_file);

    async Task<byte[]> OpenAsync(string? text, Encoding? encoding = null)
    {
        await File.WriteAllTextAsync(_file, text, encoding ?? new UTF8Encoding(false));
        return await Keystore.OpenAsync(_slots, _seed, text is null ? null : _file);
    }

    async Task RefusedAsync(string? text, string cause, Encoding? encoding = null)
    {
        var before = _slots.Slot;
        var refusal = await Assert.ThrowsAsync<SetupException>(() => OpenAsync(text, encoding));
        Assert.Contains(cause, refusal.Message, StringComparison.Ordinal);
        Assert.Same(before, _slots.Slot);
    }

    [Fact]
    public async Task The_master_key_stays_while_a_passphrase_is_set_changed_and_taken_away()
    {
        var key = await OpenAsync(null);
        Assert.Equal(key, await OpenAsync("old"));
        await RefusedAsync(null, "encrypted with a passphrase");
        await RefusedAsync("new", "does not open");
        Assert.Equal(key, await OpenAsync("new\nold\n"));
        await RefusedAsync("old", "does not open");
        Assert.Equal(key, await OpenAsync("-\nnew"));
        Assert.Equal(key, await OpenAsync(null));
    }

    /// <summary>The slot was made apart from this program, in Python on libsodium.</summary>
    [Fact]
    public async Task A_slot_of_the_first_version_opens_however_the_file_was_saved_and_is_not_written_again()
    {
        var slot = _slots.Slot = Convert.FromBase64String(
            "AQGO3Nn+OM0gPo6oJ2Ys5M1VM5MvRdziDMtmdiN7yY34vivfZ8lpsxJgCI/INhjtbR17tkC6I6SufR5sNpkRQWGoPlqMAOQ8"
            + "MxfL9TP9+wQ6JH53PriTeCOeAkTBojLmtc2qeFFxOPLvG2UeCNSWCN4sdJ+w37d2ifL/Dgqe97CPsQ==");
        foreach (var encoding in new[] { Encoding.UTF8, Encoding.Unicode })
            Assert.Equal(Enumerable.Repeat((byte)7, 32), await OpenAsync("\r\n päss word \r\n", encoding));
        Assert.Same(slot, _slots.Slot);
    }

    [Fact]
    public async Task What_does_not_fit_is_named_and_destroys_nothing()
    {
        await OpenAsync(null);
        await RefusedAsync(" \n", "is empty");
        await RefusedAsync("a\nb\nc", "3 lines");
        await RefusedAsync("päss", "not text", Encoding.Latin1);
        await Assert.ThrowsAsync<SetupException>(() => Keystore.OpenAsync(_slots, _seed, _file + ".missing"));
        _seed[0]++;
        await RefusedAsync(null, "another node key");
        _slots.Slot![0]++;
        await RefusedAsync(null, "newer version");
    }

    sealed class OneSlot : IKeySlots
    {
        public byte[]? Slot { get; set; }

        public Task<byte[]?> Read(string id) => Task.FromResult(Slot);

        public Task Write(string id, byte[] slot) => Task.FromResult(Slot = slot);
    }
}
