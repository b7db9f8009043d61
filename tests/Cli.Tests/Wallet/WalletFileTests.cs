using QuilActors.Cli.Accounts;
using QuilActors.Cli.Shell;
using QuilActors.Hocon;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;
using QuilActors.Host.Wallets;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Peers;

namespace QuilActors.Cli.Tests.Wallet;

/// <summary>The commands of wallets and holders that ask no market.</summary>
public sealed class WalletFileTests : IDisposable
{
    readonly WalletUser _user = new(Directory.CreateTempSubdirectory("quil-test-").FullName);
    readonly string _market;

    public WalletFileTests() => _market = NewMarket("market.json");

    string Holder => $"holder init --market {_market} --size 1GiB --price 3";

    public void Dispose() => Directory.Delete(_user.Home, recursive: true);

    [Fact]
    public async Task What_new_prints_restores_the_wallet_and_no_command_overwrites_a_key()
    {
        var printed = await _user.OkAsync($"wallet new --market {_market}");
        var address = await _user.OkAsync("wallet address");
        var restore = $"wallet restore --market {_market} --of wallet";
        Assert.Equal(ExitCode.Conflict, (await _user.RunAsync($"wallet new --market {_market} --name MAIN")).Exit);
        Assert.Equal(ExitCode.Conflict, (await _user.RunAsync(restore, RecoveryPhrase.Table(new byte[32]))).Exit);
        await _user.OkAsync(restore, await _user.OkAsync("wallet phrase"));
        await _user.OkAsync($"{restore} --name copy", printed.ToUpperInvariant().ReplaceLineEndings("\r\n"));
        Assert.Equal([address, address],
            (await _user.JsonAsync("wallet ls"))["items"]!.AsArray().Select(static one => $"{one!["chainAddress"]}"));
        Assert.DoesNotContain(Directory.GetFileSystemEntries(
            Path.Combine(_user.Home, WalletFolder.Parent), "*", SearchOption.AllDirectories), OwnerOnly.IsOpen);
    }

    [Fact]
    public async Task Of_several_commands_at_once_one_creates_the_wallet()
    {
        var results = await Task.WhenAll(
            Enumerable.Range(0, 4).Select(_ => Task.Run(() => _user.RunAsync($"wallet new --market {_market}"))));
        var (_, output, _) = Assert.Single(results, static one => one.Exit != ExitCode.Conflict);
        Assert.Contains(await _user.OkAsync("wallet address"), output, StringComparison.Ordinal);
        Assert.Single(Directory.GetDirectories(Path.Combine(_user.Home, WalletFolder.Parent)));
    }

    [Theory]
    [InlineData("wallet.key", "")]
    [InlineData("wallet.json", "\"owner\": \"")]
    [InlineData("wallet.json", "\"signer\": \"")]
    [InlineData("wallet.json", "quil1")]
    [Trait("wrong-bit", "Wallet's files")]
    public async Task A_wallet_with_a_wrong_bit_shows_neither_an_address_nor_words(string file, string before)
    {
        await _user.OkAsync($"wallet new --market {_market}");
        var path = Path.Combine(_user.Home, WalletFolder.Parent, WalletFolder.DefaultName, file);
        var text = await File.ReadAllTextAsync(path);
        var at = text.IndexOf(before, StringComparison.Ordinal) + before.Length;
        await File.WriteAllTextAsync(path, text.Remove(at, 1).Insert(at, $"{(char)(text[at] ^ 1)}"));
        foreach (var verb in (string[])["address", "phrase"])
            Assert.Equal(ExitCode.Integrity, (await _user.RunAsync($"wallet {verb}")).Exit);
    }

    [Fact]
    public async Task A_wallet_of_the_first_format_is_read()
    {
        var folder = Path.Combine(_user.Home, WalletFolder.Parent, "old");
        SecretFile.Write(Path.Combine(folder, "wallet.key"),
            "9d61b19deffd5a60ba844af492ec2cc44449c5697b326919703bac031cae7f60\n"u8);
        SecretFile.Write(Path.Combine(folder, "wallet.json"), """
            { "format": "quilactors-wallet/1", "source": "https://market.example/market.json", "isOfAccount": false,
              "chainAddress": "quil1pgdjc0t0jgf7e7t0uexjmunvmgzylg5yq6ksd9hm9v5c9r6gcdyaegj4kq8v38nx",
              "owner": "d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a",
              "signer": "d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a" }
            """u8);
        Assert.Equal(new ChainId(0x0a1b2c3d), CoinAddress.ChainOf(await _user.OkAsync("wallet address")));
    }

    [Fact]
    public async Task A_locked_wallet_shows_its_address_but_its_words_only_with_the_passphrase()
    {
        _user.Variables[KeyLock.Variable] = "open sesame";
        var words = (await _user.JsonAsync($"wallet new --market {_market}"))["phrase"];
        Assert.Equal($"{words}", $"{(await _user.JsonAsync("wallet phrase"))["phrase"]}");
        _user.Variables.Clear();
        await _user.OkAsync("wallet address");
        Assert.Equal(ExitCode.Denied, (await _user.RunAsync("wallet phrase")).Exit);
        var restore = $"wallet restore --market {_market} --of wallet";
        Assert.Contains("--name NEW", (await _user.RunAsync(restore, $"{words}")).Error);
        await _user.OkAsync($"{restore} --name new", $"{words}");
    }

    [Fact]
    public async Task A_passphrase_is_set_changed_and_removed_for_every_wallet_of_a_home()
    {
        await _user.OkAsync($"wallet new --market {_market}");
        await _user.OkAsync($"wallet new --market {_market} --name second");
        var (words, next) = (await _user.OkAsync("wallet phrase"), Path.Combine(_user.Home, "next"));
        await File.WriteAllTextAsync(next, "another phrase");

        _user.Variables[KeyLock.Variable] = "open sesame";
        await _user.OkAsync("encryption lock");
        Assert.Equal(["locked", "locked"], await LocksAsync());
        await _user.OkAsync($"encryption change-passphrase --new-passphrase-file {next}");
        Assert.Equal(ExitCode.Denied, (await _user.RunAsync("wallet phrase")).Exit);
        _user.Variables[KeyLock.Variable] = "another phrase";
        await _user.OkAsync("encryption unlock --only main");

        _user.Variables.Clear();
        Assert.Equal(words, await _user.OkAsync("wallet phrase"));
        Assert.Equal(["unlocked", "locked"], await LocksAsync());

        async Task<IEnumerable<string>> LocksAsync()
            => (await _user.JsonAsync("encryption status"))["items"]!.AsArray().Select(static one => $"{one!["keys"]}");
    }

    [Fact]
    public async Task An_empty_market_file_and_a_payee_without_a_checksum_are_refused()
    {
        Assert.Contains("checksum", (await _user.RunAsync($"{Holder} --pay-to {new string('7', 64)}")).Error);
        await File.WriteAllTextAsync(_market, "\n");
        Assert.Contains("is empty", (await _user.RunAsync($"wallet new --market {_market}")).Error);
    }

    [Fact]
    public async Task Another_chain_s_address_or_file_is_refused()
    {
        var other = NewMarket("other.json");
        await _user.OkAsync($"wallet new --market {_market}");
        var foreign = (await _user.JsonAsync($"wallet new --market {other} --name other"))["chainAddress"];
        Assert.Equal(ExitCode.Conflict, (await _user.RunAsync($"wallet renew --market {other}")).Exit);
        foreach (var command in (string[])[$"wallet send {foreign} 1", $"{Holder} --pay-to {foreign}",
            $"token verify {foreign} --market {_market}"])
            Assert.Contains("\"OtherChain\"", (await _user.RunAsync($"{command} -o json")).Error);
    }

    [Fact]
    public async Task A_holder_s_words_restore_its_key_beside_its_pieces_and_overwrite_no_other()
    {
        var wallet = $"{(await _user.JsonAsync($"wallet new --market {_market}"))["chainAddress"]}";
        var (init, folder) = ($"{Holder} --pay-to {wallet}", Path.Combine(_user.Home, "h1"));
        Assert.DoesNotContain("24.", (await _user.RunAsync(init)).Error, StringComparison.Ordinal);
        var settings = SettingsLoader.Read(SettingsLoader.LoadTree([Path.Combine(folder, "node.conf")], []));
        var (words, key) = (await _user.OkAsync("holder phrase"), NodeKeys.PeerOf(settings.Node.KeyFile));
        Assert.Equal(ExitCode.Conflict,
            (await _user.RunAsync($"{init} --restore --of holder", await _user.OkAsync("wallet phrase"))).Exit);
        File.Delete(settings.Node.KeyFile);
        await _user.OkAsync($"{init} --restore --of holder", words);
        Assert.Equal((key, wallet), (NodeKeys.PeerOf(settings.Node.KeyFile), settings.Holder.PayTo));
        Assert.Throws<SettingsException>(() => SettingsLoader.Read(
            SettingsLoader.LoadTree([Path.Combine(folder, "node.conf")], [$"quil.holder.pay-to={wallet[..^1]}"])));
    }

    string NewMarket(string name)
    {
        var (member, path) = (NodeKeys.Identity("n1", new byte[32]), Path.Combine(_user.Home, name));
        var node = new Multiaddr(HostKind.Ip4, "127.0.0.1", 1).WithPeer(member.PeerId);
        File.WriteAllText(
            path, new MarketFile(GenesisSetup.Create([member.PublicKey], ConsensusProfile.Devnet), [node]).ToJson());
        return path;
    }
}
