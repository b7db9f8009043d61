using System.Text;
using System.Text.Json;
using QuilActors.Cli.Shell;
using QuilActors.Cli.Tests.Up;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Comms;

namespace QuilActors.Cli.Tests.Key;

/// <summary>The verbs against a real node. What takes frames is tested in virtual time, with its actor.</summary>
[Trait("speed", "slow")]
[Collection(nameof(RunningNetwork))]
public sealed class KeyCommandTests(RunningNetwork network)
{
    string? _passphrase = "right";

    [Fact]
    public async Task An_identity_that_was_erased_comes_back_from_its_backup()
    {
        var file = Path.Combine(network.Home, "my key");
        var first = await Key(ExitCode.Ok, "", "backup", file);
        Assert.False(OwnerOnly.IsOpen(file));
        await Key(ExitCode.Denied, "is in use", "rm", first!);
        Assert.NotEqual(first, await Key(ExitCode.Ok, "safety number", "create"));
        await Key(ExitCode.Conflict, "already exists", "backup", file);
        await Key(ExitCode.Ok, "", "rm", first!);
        await Key(ExitCode.NotFound, "does not hold", "backup", file + 2, first!);
        await Key(ExitCode.Usage, "60 characters", "show", first![..^1]);
        await File.WriteAllLinesAsync(file, await File.ReadAllLinesAsync(file), Encoding.Unicode);
        await Key(ExitCode.Ok, "groups must add", "restore", file);
        Assert.Equal(first, await Key(ExitCode.Ok, "", "show"));
        Assert.Equal(first, await Key(ExitCode.Ok, "", "verify", file));
        await Key(ExitCode.Integrity, "not a usable backup", "verify", Path.Combine(network.Home, "genesis.json"));
        _passphrase = "wrong";
        await Key(ExitCode.Denied, "does not open", "verify", file);
        _passphrase = null;
        await Key(ExitCode.Usage, "--passphrase-file", "verify", file);
    }

    /// <returns>The address that it prints.</returns>
    async Task<string?> Key(int exit, string said, params string[] arguments)
    {
        using StringWriter output = new(), error = new();
        var context = new CliContext(output, error,
            name => name switch { "QUIL_HOME" => network.Home, "QUIL_PASSPHRASE" => _passphrase, _ => null });
        string[] options = ["-o", "json", "--node", "n2", "--timeout", $"{RunningNetwork.Patience.TotalSeconds}"];
        Assert.True(exit == await CommandTree.RunAsync(context, ["key", .. arguments, .. options]), $"{error}");
        Assert.StartsWith(Experiments.Notice, $"{error}", StringComparison.Ordinal);
        Assert.Contains(said, $"{error}{output}", StringComparison.Ordinal);
        return exit == ExitCode.Ok ? JsonSerializer.Deserialize($"{output}", KeyJson.Default.KeyView)!.Address : null;
    }
}
