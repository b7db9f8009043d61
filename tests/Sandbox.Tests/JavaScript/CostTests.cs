using QuilActors.Tests.Shared;

namespace QuilActors.Sandbox.Tests.JavaScript;

/// <summary>The fuel of built-in functions, and the limits on the host's cryptography.</summary>
public sealed class CostTests
{
    const string Helpers = """
        const { subtle } = crypto, data = new Uint8Array(8), hash = 'SHA-256';
        const pbkdf2 = async iterations => subtle.deriveBits({ name: 'PBKDF2', hash, salt: data, iterations },
          await subtle.importKey('raw', data, 'PBKDF2', false, ['deriveBits']), 256);
        const rsa = modulusLength => subtle.generateKey(
          { name: 'RSA-PSS', hash, modulusLength, publicExponent: Uint8Array.of(1, 0, 1) }, true, ['sign']);
        """;

    [JavaScriptTheory]
    [InlineData("structuredClone(all.map(id => ({ id })))")]
    [InlineData("structuredClone(new Map(all.map(id => [[id], new Date(id)])))")]
    [InlineData("const url = new URL('http://a'); for (const id of all) url.searchParams.set(id, id); url.href")]
    [InlineData("const params = new URLSearchParams(all.join('&')); params.sort(); all.map(id => params.get(id))")]
    [InlineData("const form = new FormData(); all.map(id => form.set(id, id)); all.map(id => form.delete(id))")]
    [InlineData("all.map(id => setTimeout(() => {}, id)).reverse().forEach(clearTimeout)")]
    [InlineData("await new Response(ReadableStream.from(all.map(id => Uint8Array.of(id)))).blob()")]
    public async Task The_cost_is_close_to_linear(string code)
    {
        var guest = TestGuest.Handler($"const all = Array.from({{ length: event }}, (_, id) => event - id); {code};");
        guest.IsFresh = true;
        var small = await guest.ExpectAsync(CallOutcome.Ok, "500");
        var large = await guest.ExpectAsync(CallOutcome.Ok, "4000");
        Assert.InRange(large.FuelUsed, small.FuelUsed, 12 * small.FuelUsed);
    }

    [JavaScriptTheory]
    [InlineData("pbkdf2(600_000)", "Ok")]
    [InlineData("rsa(2048)", "Ok")]
    [InlineData("pbkdf2(2 ** 31 - 1).catch(() => {})", "OutOfFuel")]
    [InlineData("rsa(8192)", "OutOfFuel")]
    [InlineData("rsa(2 ** 20)", "Exception")]
    public Task Cryptography_is_paid_with_fuel(string call, string outcome)
        => TestGuest.Handler($"{Helpers} await {call};").ExpectAsync(Enum.Parse<CallOutcome>(outcome));

    [JavaScriptTheory]
    [InlineData("pbkdf2(800_000_000)")]
    [InlineData("rsa(8192)")]
    public async Task Cryptography_stops_at_the_deadline(string call)
    {
        var guest = TestGuest.Handler($"{Helpers} await {call};");
        // Calls of one app share its processors, so another test could keep this one from starting.
        guest.Manifest = guest.Manifest with { Name = "deadline" };
        guest.Limits = AppLimits.Highest with { Time = TimeSpan.FromMilliseconds(200) };
        // On a busy machine, the deadline can pass before the code has started.
        await Eventually.ReadAsync(() => guest.ExpectAsync(CallOutcome.TimedOut), static call => call.FuelUsed > 0);
    }

    [JavaScriptFact]
    public async Task A_replay_in_another_process_has_the_same_keys_signatures_and_fuel()
    {
        var guest = TestGuest.Handler(Helpers + """
            const pairs = [await rsa(1024), await subtle.generateKey('Ed25519', true, ['sign']),
              await subtle.generateKey({ name: 'ECDSA', namedCurve: 'P-384' }, true, ['sign'])];
            return Promise.all(pairs.map(async ({ privateKey: key }) =>
              new Uint8Array(await subtle.sign({ ...key.algorithm, hash, saltLength: 9 }, key, data)).toHex()));
            """);
        guest.IsFresh = true;
        await guest.ValueAsync();
        var first = await guest.ExpectAsync(CallOutcome.Ok);
        await using var other = TestGuest.NewRunner();
        guest.Runner = other;
        var replay = await guest.ExpectAsync(CallOutcome.Ok);
        Assert.Equal((first.Output.Show(), first.FuelUsed), (replay.Output.Show(), replay.FuelUsed));
        Assert.Empty(guest.HostCalls);
        guest.Seed++;
        Assert.Empty(TestGuest.Text(first.Output.Body).Split(',').Intersect((await guest.ValueAsync()).Split(',')));
    }

    [JavaScriptFact]
    public async Task Top_level_code_may_derive_keys_but_not_generate_them() => Assert.Contains(
        "Secure randomness", await new TestGuest($"{Helpers} await pbkdf2(1); await rsa(1024);").LoadErrorAsync());
}
