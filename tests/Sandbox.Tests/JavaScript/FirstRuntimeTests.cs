using static QuilActors.Sandbox.Tests.JavaScript.Guests;

namespace QuilActors.Sandbox.Tests.JavaScript;

/// <summary>Runtime 1 keeps its results, and the upgrade guide's calls read its values in runtime 2.</summary>
public sealed class FirstRuntimeTests
{
    const string Helpers = """
        const { subtle } = crypto, bytes = length => Uint8Array.from({ length }, (_, index) => index + 1);
        const hex = async data => new Uint8Array(await data).toHex();
        const key = (length, algorithm, usage) => subtle.importKey('raw', bytes(length), algorithm, false, [usage]);
        const kdf = (name, hash) => ({ name, hash, salt: bytes(4), info: bytes(3), iterations: 2 });
        const derive = async (name, hash) => subtle.deriveBits(kdf(name, hash), await key(8, name, 'deriveBits'), 64);
        const encrypt = async params => subtle.encrypt(params, await key(16, params.name, 'encrypt'), bytes(40));
        const gcm = tagLength => encrypt({ name: 'AES-GCM', iv: bytes(16), additionalData: bytes(3), tagLength });
        const ctr = length => encrypt({ name: 'AES-CTR', counter: bytes(16).fill(255, 14), length });
        const hmac = async (hash, length) => subtle.exportKey('raw', await subtle.deriveKey(kdf('PBKDF2', 'SHA-256'),
          await key(8, 'PBKDF2', 'deriveKey'), { name: 'HMAC', hash, length }, true, ['sign']));
        """;

    /// <param name="ending">Of the result in release 77feb290.</param>
    [JavaScriptTheory]
    [InlineData("derive('PBKDF2', 'SHA-512')", "derive('PBKDF2', 'SHA-256')", "d51452afd4b8")]
    [InlineData("derive('HKDF', 'SHA-1')", "derive('HKDF', 'SHA-256')", "c9e4b2a3ec42")]
    [InlineData("gcm(96)", "gcm(128)", "309ad932ce9f")]
    [InlineData("ctr(8)", "ctr(128)", "c96541107c42")]
    [InlineData("hmac('SHA-256')", "hmac('SHA-256', 256)", "76127cd2a27b")]
    [InlineData("hmac('SHA-512')", "hmac('SHA-512', 512)", "59e93dd97289")]
    public async Task A_wrong_result_stays_and_has_a_standard_call(string call, string standard, string ending)
    {
        var old = await Script($"return hex({call});").InFirstRuntime().ValueAsync();
        Assert.EndsWith($"{ending}\"", old);
        Assert.Equal(old, await Script($"return hex({standard});").ValueAsync());
        Assert.NotEqual(old, await Script($"return hex({call});").ValueAsync());
    }

    [JavaScriptTheory]
    [InlineData("ECDSA")]
    [InlineData("RSA-PSS")]
    public async Task Its_exported_keys_and_its_signatures_are_read_by_the_next(string name)
    {
        var algorithm = $$"""
            const algorithm = { name: '{{name}}', namedCurve: 'P-256', hash: 'SHA-256', modulusLength: 1024,
              publicExponent: Uint8Array.of(1, 0, 1), saltLength: 32 };
            """;
        var old = Script(algorithm + """
            const { publicKey, privateKey } = await subtle.generateKey(algorithm, true, ['sign', 'verify']);
            return Promise.all([subtle.exportKey('spki', publicKey), subtle.exportKey('pkcs8', privateKey),
              subtle.sign({ ...algorithm, saltLength: 0 }, privateKey, bytes(3))].map(hex));
            """).InFirstRuntime();
        old.Limits = AppLimits.Highest;
        Assert.Equal("[true,true]", await Script(algorithm + """
            const [spki, pkcs8, signature] = event.map(text => Uint8Array.fromHex(text));
            const publicKey = await subtle.importKey('spki', spki, algorithm, false, ['verify']);
            const privateKey = await subtle.importKey('pkcs8', pkcs8, algorithm, false, ['sign']);
            return Promise.all([signature, await subtle.sign(algorithm, privateKey, bytes(3))]
              .map(one => subtle.verify(algorithm, publicKey, one, bytes(3))));
            """).ValueAsync(await old.ValueAsync()));
    }

    [JavaScriptFact]
    public async Task It_converts_values_as_before_and_warns_once()
    {
        var guest = Fetch("await env.Topic.publish([Uint8Array.of(1), NaN]); return new Response();").InFirstRuntime();
        Assert.Matches("^Runtime 2 will refuse this: .* no Uint8Array.*\n$", (await guest.SendAsync()).Log);
        Assert.Equal("[{'0':1},null]", Show(Assert.Single(guest.HostCalls).Body));
    }

    [JavaScriptTheory]
    [InlineData("new Response('a', 404).status", "200")]
    [InlineData("new Request('http://a', 'POST').method", "\"GET\"")]
    [InlineData("Object.assign(new Request('http://a'), { credentials: 1 }).credentials", "1")]
    public async Task It_tolerates_what_the_standard_refuses(string expression, string result)
    {
        Assert.Equal(result, await Script($"return {expression};").InFirstRuntime().ValueAsync());
        await Script($"return {expression};").ExpectAsync(CallOutcome.Exception);
    }

    [JavaScriptFact]
    public async Task It_ignores_the_locales_that_the_next_refuses()
    {
        const string Code = """
            return [
              () => 1..toLocaleString('de'), () => [1].toLocaleString('de'), () => bytes(1).toLocaleString('de'),
              () => new Date(0).toLocaleTimeString(undefined, { timeZone: 'Asia/Tokyo' }),
              () => 'a'.localeCompare('b', undefined, { numeric: true }), () => 'I'.toLocaleLowerCase('tr-TR'),
              () => [1].toLocaleString(undefined), () => 'a'.localeCompare('b'), () => 'i'.toLocaleUpperCase('en-US'),
            ].map(call => { try { call(); return 0; } catch (error) { return /no Intl/.test(error) ? 1 : 2; } });
            """;
        Assert.Equal("[0,0,0,0,0,0,0,0,0]", await Script(Code).InFirstRuntime().ValueAsync());
        Assert.Equal("[1,1,1,1,1,1,0,0,0]", await Script(Code).ValueAsync());
    }

    static TestGuest Script(string body) => TestGuest.Handler(Helpers + body);
}
