using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text.RegularExpressions;
using QuilActors.Protocols.Services.Alerts;
using QuilActors.Protocols.Wire;

namespace QuilActors.Host.Alerts;

/// <summary>Signs DNS messages with a shared secret (RFC 8945).</summary>
sealed partial class TsigKey(string name, string algorithm, byte[] secret)
{
    const ushort Tsig = 250, AnyClass = 255, FudgeSeconds = 300;
    const int TimersBytes = 8, AdditionalCountAt = DnsWire.HeaderBytes - 1;

    /// <summary>No error, and no other data.</summary>
    static readonly byte[] Trailer = new byte[4];

    [GeneratedRegex("""
        ^(?:(?<algorithm>[\w-]+):)?(?<name>[\w.-]+):(?<secret>\S+)$
        | key \s+ "?(?<name>[\w.-]+)"? \s* \{
          \s* algorithm \s+ "?(?<algorithm>[\w-]+)"?; \s* secret \s+ "(?<secret>\S+)"
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Syntax();

    /// <param name="text">The output of <c>tsig-keygen</c>, or <c>[algorithm:]name:secret</c>.</param>
    /// <exception cref="SendException">It is neither.</exception>
    public static TsigKey Parse(string text)
    {
        var parts = Syntax().Match(text.Trim()).Groups;
        var (name, secret) = (parts["name"].Value.TrimEnd('.'), parts["secret"].Value);
        var algorithm = parts["algorithm"].Success ? parts["algorithm"].Value.ToLowerInvariant() : "hmac-sha256";
        return DnsHook.IsName(name) && Base64.IsValid(secret)
            && algorithm is "hmac-sha256" or "hmac-sha384" or "hmac-sha512"
                ? new(name, algorithm, Convert.FromBase64String(secret))
                : throw new SendException("the key must be the output of tsig-keygen, or ALGORITHM:NAME:SECRET, "
                    + "with hmac-sha256, hmac-sha384 or hmac-sha512");
    }

    public (byte[] Signed, byte[] Mac) Sign(byte[] message, DateTimeOffset now)
    {
        var timers = Fields.Join(writer => writer.I64((now.ToUnixTimeSeconds() << 16) | FudgeSeconds));
        var mac = MacOf(message, timers);
        byte[] data = [.. DnsWire.Name(algorithm), .. timers, .. DnsWire.Counted(mac), .. message[..2], .. Trailer];
        byte[] signed = [.. message, .. DnsWire.Record(name, Tsig, AnyClass, 0, data)];
        signed[AdditionalCountAt]++;
        return (signed, mac);
    }

    /// <summary>The MAC of a response covers that of its request, so an old one cannot be replayed.</summary>
    public bool HasSigned(byte[] response, byte[] requestMac)
    {
        if (DnsWire.Records(response) is not [.., var (offset, _, data)])
            return false;
        var unsigned = response[..offset];
        unsigned[AdditionalCountAt]--;
        var reader = new CanonicalReader(data);
        DnsWire.SkipName(ref reader);
        var expected = MacOf([.. DnsWire.Counted(requestMac), .. unsigned], reader.Raw(TimersBytes));
        return CryptographicOperations.FixedTimeEquals(expected, reader.Raw(reader.U16()));
    }

    byte[] MacOf(byte[] message, ReadOnlySpan<byte> timers)
    {
        byte[] classAndTtl = [0, (byte)AnyClass, 0, 0, 0, 0];
        byte[] all =
            [.. message, .. DnsWire.Name(name), .. classAndTtl, .. DnsWire.Name(algorithm), .. timers, .. Trailer];
        return CryptographicOperations.HmacData(new(algorithm["hmac-".Length..].ToUpperInvariant()), secret, all);
    }
}
