using QuilActors.Host.Setup;
using QuilActors.Protocols.Stripes;

namespace QuilActors.Host.Tests.Setup;

public sealed class ValidatorFilesTests : IDisposable
{
    readonly string _home = Directory.CreateTempSubdirectory("quil-").FullName;

    ValidatorFiles Files => new(Path.Combine(_home, "node.key"), Path.Combine(_home, "data"));

    public void Dispose() => Directory.Delete(_home, recursive: true);

    [Theory]
    [InlineData("journal deleted")]
    [InlineData("journal restored")]
    [InlineData("old key restored")]
    [InlineData("folder deleted")]
    public void A_signing_key_is_valid_only_with_its_own_journal(string incident)
    {
        var (keyFile, backup) = (Path.Combine(Files.Folder, "signing.key"), Path.Combine(_home, "backup"));
        Files.Choice = ValidatorChoice.Validate;
        var (old, key) = (Files.ReplaceKey("h1"), Files.ReplaceKey("h1"));
        File.Copy(Files.Journal, backup);
        File.AppendAllText(Files.Journal, "votes");
        Assert.Equal((key.PublicKey, true), (Files.ReadKey("h1")!.PublicKey, Files.HasRun));

        if (incident == "journal deleted")
            File.Delete(Files.Journal);
        else if (incident == "journal restored")
            File.Move(backup, Files.Journal, overwrite: true);
        else if (incident == "old key restored")
            SecretFile.WriteKey(keyFile, old.Seed.Span);
        else
            Directory.Delete(Files.Folder, recursive: true);

        Assert.Null(Files.ReadKey("h1"));
        Assert.DoesNotContain(Files.ReplaceKey("h1").PublicKey, new[] { old.PublicKey, key.PublicKey });
        Assert.Equal((ValidatorChoice.Validate, false), (Files.Choice, Files.HasRun));
    }
}
