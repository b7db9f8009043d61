namespace QuilActors.Sandbox.Tests;

public sealed class MemoryImageTests
{
    const string Counter = """
        const started = Date.now(), url = new URL('https://example.com/a?b=c');
        let calls = 0;
        export const handler = event => {
          calls++;
          if (event === 'grow') globalThis.kept = new Uint8Array(8 << 20);
          while (event === 'loop');
          return event === 'all' ? [calls, started, url.href, Math.random(), crypto.randomUUID(), Date.now()] : calls;
        };
        """;

    [JavaScriptFact]
    public async Task An_instance_is_reused_until_it_traps_and_never_by_a_fresh_call()
    {
        var guest = new TestGuest(Counter);
        guest.Limits = guest.Limits with { Fuel = 10_000_000 };
        Assert.Equal(("1", "2"), (await guest.ValueAsync(), await guest.ValueAsync()));
        guest.IsFresh = true;
        Assert.Equal(("1", "1"), (await guest.ValueAsync(), await guest.ValueAsync()));
        guest.IsFresh = false;
        Assert.Equal("3", await guest.ValueAsync());
        await guest.ExpectAsync(CallOutcome.OutOfFuel, "\"loop\"");
        Assert.Equal("1", await guest.ValueAsync());
    }

    [JavaScriptFact]
    public async Task A_fresh_call_is_identical_after_other_calls_and_in_another_process()
    {
        var guest = new TestGuest(Counter) { IsFresh = true };
        async Task<object> ObserveAsync()
        {
            var (program, result) = (await guest.LoadAsync(), await guest.ExpectAsync(CallOutcome.Ok, "\"all\""));
            var output = TestGuest.Text(result.Output.Bytes);
            return (program.Engine, program.Image, output, result.FuelUsed, result.MemoryBytes);
        }
        var first = await ObserveAsync();
        Assert.Equal(first, await ObserveAsync());
        await guest.ValueAsync("\"grow\"");
        Assert.Equal(first, await ObserveAsync());
        await using var other = TestGuest.NewRunner();
        guest.Runner = other;
        Assert.Equal(first, await ObserveAsync());
    }

    [JavaScriptTheory]
    [InlineData("Math.random()")]
    [InlineData("crypto.randomUUID()")]
    [InlineData("await key({ name: 'HMAC', hash: 'SHA-256' })")]
    [InlineData("await key({ name: 'ECDSA', namedCurve: 'P-256' })")]
    public async Task Randomness_comes_from_the_seed_and_not_from_the_image(string expression)
    {
        var guest = TestGuest.Handler($$"""
            const key = async algorithm => {
              const made = await crypto.subtle.generateKey(algorithm, true, ['sign', 'verify']);
              return new Uint8Array(await crypto.subtle.exportKey('raw', made.publicKey ?? made)).join();
            };
            return {{expression}};
            """);
        guest.IsFresh = true;
        var first = await guest.ValueAsync();
        Assert.Equal(first, await guest.ValueAsync());
        guest.Seed++;
        Assert.NotEqual(first, await guest.ValueAsync());
    }

    [JavaScriptFact]
    public async Task Calls_leak_no_memory_in_a_reused_instance()
    {
        var guest = TestGuest.Handler("console.log(event); await Promise.reject(event).catch(() => {}); return event;");
        var json = $"\"{new string('é', 10_000)}\"";
        var first = await guest.ExpectAsync(CallOutcome.Ok, json);
        for (var call = 0; call < 300; call++)
            Assert.InRange((await guest.InvokeAsync(json)).MemoryBytes - first.MemoryBytes, 0, 2 << 20);
    }

    [JavaScriptFact]
    public async Task A_changed_secret_gives_a_new_image()
    {
        var guest = new TestGuest("const token = process.env.TOKEN; export const handler = () => token;");
        foreach (var token in (string[])["old", "new"])
        {
            guest.Secrets["TOKEN"] = token;
            Assert.Equal($"\"{token}\"", await guest.ValueAsync());
        }
    }
}
