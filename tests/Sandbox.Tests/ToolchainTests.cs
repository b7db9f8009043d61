using QuilActors.Cli.Tests.Os;
using QuilActors.Cli.Tests.Reference;
using QuilActors.Tests.Shared;

namespace QuilActors.Sandbox.Tests;

/// <summary>Real standard libraries on our WASI. Each program in Programs sleeps for two seconds and then prints the
/// last byte of its event, a secret, the time, whether it can open a file, and a random number. An event that ends with
/// "!" makes it exhaust its memory.</summary>
[Trait("speed", "slow")]
public sealed class ToolchainTests : IDisposable
{
    readonly string _folder = Directory.CreateTempSubdirectory("quil-test-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [ClientFact("echo 'int main() {}' | clang --target=wasm32-wasi -x c -o /dev/null -")]
    public Task A_C_program_runs_deterministically() => CheckAsync("c", "main.c");

    [ClientFact("test -d \"$(rustc --target wasm32-wasip1 --print target-libdir)\"")]
    public Task A_Rust_program_runs_deterministically() => CheckAsync("rust", "main.rs");

    [ClientFact("go tool dist list | grep wasip1")]
    public Task A_Go_program_runs_deterministically() => CheckAsync("go", "main.go");

    [ClientFact("type npm")]
    public Task The_prelude_passes_the_type_check_and_the_linter() => Tool.RunAsync(
        "npm", "run", "--silent", "--no-update-notifier", "--prefix", Checkout.PathOf("src/Sandbox/js"), "lint");

    async Task CheckAsync(string sample, string file)
    {
        var template = await BuildAsync(sample, $"samples/apps/{sample}/{file}");
        template.Secrets["GREETING"] = "Hi";
        Assert.Matches(@"^Hi from \w+! The request had 3 bytes", await template.ValueAsync("123"));

        var guest = await BuildAsync(sample, $"tests/Sandbox.Tests/Programs/{file}");
        guest.Secrets["TOKEN"] = "sécret";
        async Task<(string Body, string Log, long Fuel)> RunAsync(byte seed)
        {
            (guest.Now, guest.Seed) = (TestGuest.StartTime, seed);
            var result = await guest.ExpectAsync(CallOutcome.Ok, "7");
            return (TestGuest.Text(result.Output.Body), result.Log, result.FuelUsed);
        }
        var first = await RunAsync(seed: 1);
        Assert.Matches(@"^7 sécret 1800000002 false \d+ logged$", $"{first.Body} {first.Log}");
        Assert.Equal("sleep", Assert.Single(guest.HostCalls).ParseHead().Text("op"));
        Assert.Equal(first, await RunAsync(seed: 1));
        Assert.NotEqual(first.Body, (await RunAsync(seed: 2)).Body);
        await guest.ExpectAsync(CallOutcome.OutOfMemory, "!");
    }

    /// <summary>Compiles a source file with the build command of a sample.</summary>
    async Task<TestGuest> BuildAsync(string sample, string source)
    {
        var command = File.ReadLines(Checkout.PathOf($"samples/apps/{sample}/app.conf"))
            .Single(line => line.StartsWith("build", StringComparison.Ordinal)).Split('"')[1];
        File.Copy(Checkout.PathOf(source), Path.Combine(_folder, Path.GetFileName(source)), overwrite: true);
        await Tool.RunAsync(new System.Diagnostics.ProcessStartInfo("sh", ["-c", command])
        {
            WorkingDirectory = _folder,
        });
        return new(("app.wasm", File.ReadAllBytes(Path.Combine(_folder, "app.wasm"))));
    }
}
