using QuilActors.Protocols.Comms.Identities;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;
using QuilActors.Tests.Shared;

namespace QuilActors.Protocols.Tests.Comms.Identities;

/// <summary>What people copy: addresses and backups.</summary>
public sealed class IdentityTextTests
{
    /// <summary>As the first version wrote it, under "pässword".</summary>
    const string Backup = """
        quilactors-identity/1
        Qxsmd673fdcm2dip36afgxnlb4migjfyihgtlwwwxdfw4itcgv2ts7lee5pi
        hcZpo8ellGYWAGbnHXEJzfun1GnyWPqv6yyRYXo6v/173MIksjwrx1kR6H2m4zam
        NQMmjkCqnlDvA0nRSebWHWzjloCFTBCUsMDEz8gDO1xvT0vsfIE+SK4Q4KmDk7Y4
        CQ7gyVBqV0FgZnTf5b8wY4TQzyT3WrtTy4TM3Un0+gxqDwbEqGdX/ATYgRbPqyE0
        6lRur1DlGmBi+ChubnpOxwPN/vMdbTMnjqwaOc1+UZ8TC05bXI0M98HxGmC2vHx+
        CuNXXbe3F7OVzPf3wSIpzrFGtXL3CvXs2fywqZ/wGp4KBuZfEtF0lV/AMEFBBSvA
        vAX/IdoI7C4h1ssC2LXvUpkiXYM5CLmhFehMjRfigQp1JCaPLEcvzhdDEGPMGjiF
        zhkinWrXQkTctFgWTy4LkkCGxR7o7FYfM1vXH7A267+mkLLYNIep5CrCkkN1zRjh
        Bj3DGchtlU29eEGbmrOFXCf0PMIO52OsE3oToV6/GVnTq7+tGDnRAQdXVWFzcOhK
        eU7HWCFxRp8rLdf8b7SohHEjmQ/DVL8fPxmhI/R/euTYv14wbTE3k79Lcdxr+nze
        /vMIcb75MbpN1J7fzwmKUYcxNz/Mg7WA0ALBaK+Wuw==
        """;

    static IdentityAddress Address(int seed) => new(new Bytes32(new SeededBytes(seed).Next(32)));

    [Fact]
    public void An_address_is_read_as_it_is_printed_in_any_case() => Assert.All(Enumerable.Range(0, 200), seed =>
    {
        var text = Address(seed).ToString();
        Assert.Matches("^Qx[a-z2-7]{58}$", text);
        Assert.True(IdentityAddress.TryParse(
            seed % 2 == 0 ? text : $" {text.ToUpperInvariant()}\r\n", out var read, out _));
        Assert.Equal(Address(seed), read);
    });

    [Fact]
    public void Any_single_changed_character_of_an_address_is_refused() => Assert.Empty(
        from seed in Enumerable.Range(0, 10)
        let text = Address(seed).ToString()
        from place in Enumerable.Range(0, text.Length)
        from other in "abcdefghijklmnopqrstuvwxyz0123456789 =é"
        let changed = text[..place] + other + text[(place + 1)..]
        where other != char.ToLowerInvariant(text[place]) && IdentityAddress.TryParse(changed, out _, out _)
        select changed);

    [Theory]
    [InlineData("Qm", 58, "must begin with Qx")]
    [InlineData("Qx", 57, "60 characters, not 59")]
    [InlineData("Qxab1", 55, "character 5 is '1'")]
    [InlineData("Qx", 58, "checksum")]
    public void The_fault_of_an_address_is_named(string start, int more, string expected)
    {
        Assert.False(IdentityAddress.TryParse(start + new string('a', more), out _, out var fault));
        Assert.Contains(expected, fault, StringComparison.Ordinal);
    }

    [Fact]
    public void A_backup_of_the_first_version_opens_with_its_passphrase_however_its_lines_are_broken()
    {
        Assert.True(IdentityBackup.TryParse(Backup.ReplaceLineEndings(" \r\n\r\n\t"), out var backup, out _));
        Assert.Equal(Backup + "\n", backup.ToString());
        var held = backup.Open("pässword")!;
        Assert.Equal(Backup.Split('\n')[1], held.Address.ToString());
        Assert.True(held.Record.HasSigned("t"u8, "m"u8, held.Keys!.Sign("t"u8, "m"u8)));
        Assert.Null(backup.Open("password"));
    }

    [Fact]
    public void Damage_anywhere_in_a_backup_shows_without_the_passphrase()
    {
        for (var place = 0; place < Backup.Length; place++)
        {
            var changed = Backup[..place] + (Backup[place] is 'b' or 'B' ? 'x' : 'b') + Backup[(place + 1)..];
            Assert.False(IdentityBackup.TryParse(changed, out _, out _));
            Assert.False(IdentityBackup.TryParse(Backup[..place], out _, out _));
        }
        Assert.False(IdentityBackup.TryParse("quilactors-identity/2", out _, out var fault));
        Assert.Contains("newer version", fault, StringComparison.Ordinal);
    }

    [Fact]
    public void Secrets_that_are_not_those_of_the_record_are_no_identity()
    {
        var held = HeldIdentity.Create(new SeededBytes(1).Next, Instant.FromUnixMilliseconds(1), PcasSuite.Standard);
        var bytes = Fields.Join(held.Write);
        Assert.True(Canonical.TryRead<HeldIdentity>(bytes, out _));
        for (var place = 2 + Canonical.ToArray(held.Record).Length; place < bytes.Length; place++)
        {
            bytes[place] ^= 0x10;
            Assert.False(Canonical.TryRead<HeldIdentity>(bytes, out _));
            bytes[place] ^= 0x10;
        }
    }
}
