using QuilActors.Host.Alerts;
using QuilActors.Protocols.Services.Alerts;

namespace QuilActors.Host.Tests.Alerts;

public sealed class DnsHookTests
{
    static readonly DnsHook Hook = new(DnsHook.Program, ["example.org", "*.example.org"], 30, "canary");

    [Fact]
    public async Task A_program_gets_the_update_and_its_error_does_not_show_the_credential()
    {
        const string Script
            = "echo \"$1|$QUIL_DNS_REMOVE|$QUIL_DNS_NAMES|$QUIL_DNS_TTL|$QUIL_DNS_CREDENTIAL\" >&2; exit 3";
        var failure = await RunAsync("/bin/sh", new(Hook, ["-c", Script, "hook", "192.0.2.1"], ["192.0.2.2"]));
        Assert.EndsWith("code 3: 192.0.2.1|192.0.2.2|example.org *.example.org|30|***", failure!.Error);
        Assert.Null(await RunAsync("true", new(Hook, ["192.0.2.1"], [])));
        Assert.Equal(DnsPlan.NoAddress, await RunAsync("true", new(Hook, [], ["192.0.2.1"])));
    }

    [Theory]
    [InlineData("canary")]
    [InlineData("hmac-md5:canary:AAAA")]
    [InlineData("quil:canary!")]
    public void A_malformed_key_is_refused_without_being_shown(string text)
        => Assert.DoesNotContain("canary", Assert.Throws<SendException>(() => TsigKey.Parse(text)).Message);

    [Fact]
    public void Both_forms_of_a_key_sign_alike_and_an_echo_is_no_signed_answer()
    {
        var (key, empty) = (TsigKey.Parse("Quil.:AAAA"), new byte[DnsWire.HeaderBytes]);
        var file = TsigKey.Parse("key \"quil\" {\n\talgorithm hmac-sha256;\n\tsecret \"AAAA\";\n};\n");
        var (signed, mac) = key.Sign(empty, DateTimeOffset.UnixEpoch);
        Assert.Equal(signed, file.Sign(empty, DateTimeOffset.UnixEpoch).Signed);
        Assert.All(Enumerable.Range(0, signed.Length + 1), end => Assert.False(key.HasSigned(signed[..end], mac)));
    }

    static Task<SendFailure?> RunAsync(string program, DnsUpdate update)
        => new AlertPorts("example.org", new(Hook: program), TimeProvider.System).UpdateDnsAsync(update, default);
}
