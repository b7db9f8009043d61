using System.Net;
using System.Text;
using QuilActors.Protocols.PortMapping;

namespace QuilActors.Protocols.Tests.PortMapping;

/// <summary>The expected bytes follow the diagrams of RFC 6886 and RFC 6887.</summary>
public sealed class MappingFormatTests
{
    const string Mapped = "00000000000000000000FFFF", Nonce = "000000000000000000000000";
    const string Type = "urn:schemas-upnp-org:service:WANIPConnection:1";

    static readonly IPAddress Router = IPAddress.Parse("192.168.1.1"), Outside = IPAddress.Parse("203.0.113.7");
    static readonly Uri Location = new("http://192.168.1.1:5000/root.xml");
    static readonly UpnpCall Call = Upnp.GetAddress(new(Type, Location));
    static readonly byte[] PcpRequest = Pcp.Request(IPAddress.Parse("192.168.1.2"), default, 8670, 8671, 3600);
    static readonly byte[] PcpAnswer = Convert.FromHexString(
        $"028100000000007800000005{new string('0', 24)}{Nonce}0600000021DE21E0{Mapped}CB007107");
    static readonly byte[] PmpAnswer = Convert.FromHexString("008200000000000521DE21E000000078");

    [Fact]
    public void Datagrams_have_the_layouts_of_their_standards()
    {
        Assert.Equal($"0201000000000E10{Mapped}C0A80102{Nonce}0600000021DE21DF{Mapped}00000000",
            Convert.ToHexString(PcpRequest));
        Assert.Equal(new MappingGrant(MappingProtocol.Pcp, Outside, 8672, 120), Pcp.Read(PcpRequest, PcpAnswer));
        Assert.Equal("0002000021DE21DF00000E10", Convert.ToHexString(NatPmp.Request(8670, 8671, 3600)));
        Assert.Equal(new MappingGrant(MappingProtocol.NatPmp, Outside, 8672, 120),
            NatPmp.Read(PmpAnswer, 8670, Outside));
        Assert.Equal(MappingFailure.Silent, Pcp.Read(PcpRequest, Convert.FromHexString("0081000100000005")));
    }

    [Fact]
    public void An_answer_to_another_request_or_a_shortened_one_is_ignored()
    {
        Assert.All((int[])[0, 1, 24, 35, 36, 40, 41], at => Assert.Null(Pcp.Read(PcpRequest, Changed(PcpAnswer, at))));
        Assert.All((int[])[0, 1, 8, 9], at => Assert.Null(NatPmp.Read(Changed(PmpAnswer, at), 8670, Outside)));
        for (var length = 0; length < PcpAnswer.Length; length++)
            Assert.Null(Pcp.Read(PcpRequest, PcpAnswer.AsSpan(0, length)));
        for (var length = 0; length < PmpAnswer.Length; length++)
            Assert.Null(NatPmp.Read(PmpAnswer.AsSpan(0, length), 8670, Outside));
        Assert.Null(NatPmp.ReadAddress([0, 128, 0, 0, 0, 0, 0, 5, 203, 0, 113]));

        static byte[] Changed(byte[] bytes, int at) => [.. bytes[..at], (byte)(bytes[at] ^ 4), .. bytes[(at + 1)..]];
    }

    [Theory]
    [InlineData("203.0.113.7", null)]
    [InlineData("100.64.0.7", "PrivateAddress")]
    [InlineData("192.168.0.2", "PrivateAddress")]
    [InlineData("0.0.0.0", "NoAddress")]
    [InlineData("127.0.0.1", "NoAddress")]
    [InlineData("224.0.0.1", "NoAddress")]
    [InlineData("2001:db8::1", "NoAddress")]
    public void Only_a_public_outside_address_is_accepted(string address, string? fault)
        => Assert.Equal(fault, MappingOutcome.FailureOf(IPAddress.Parse(address))?.Fault.ToString());

    [Theory]
    [InlineData("http://192.168.1.1:49000/a", true)]
    [InlineData("http://192.168.1.9:5000/a", false)]
    [InlineData("http://192.168.1.1@router.example/a", false)]
    [InlineData("http://me@192.168.1.1/a", false)]
    [InlineData("https://192.168.1.1/a", false)]
    [InlineData("file://192.168.1.1/a", false)]
    public void No_URL_leads_away_from_the_router(string url, bool isTaken)
    {
        var answer = "HTTP/1.1 200 OK\r\nst:urn:schemas-upnp-org:device:InternetGatewayDevice:1\r\nLocation: " + url;
        Assert.Equal(isTaken, Upnp.ReadLocation(Encoding.ASCII.GetBytes(answer + "\r\n\r\n"), Router) is not null);
        Assert.Equal(isTaken, Services(Service(url)).Count == 1);
        Assert.Equal(isTaken ? "http://192.168.1.1:49000/c" : "http://192.168.1.1:5000/c",
            $"{Services($"<URLBase>{url}</URLBase>{Service("c")}").Single().Control}");
    }

    [Fact]
    public void A_description_is_bounded_and_may_have_a_wrong_encoding()
    {
        Assert.Equal(Upnp.ServicesMax, Services(string.Concat(Enumerable.Repeat(Service("/c"), 100))).Count);
        Assert.Empty(Services(Service("/c") + new string(' ', Upnp.DocumentBytesMax)));
        Assert.Empty(Services(Service("/c"), "<!DOCTYPE root [<!ENTITY a 'b'>]>"));
        Assert.Empty(Services(Service("/c").Replace(Type, $"{Type}\"&gt;", StringComparison.Ordinal)));
        Assert.Single(Services($"<friendlyName>Café</friendlyName>{Service("/c")}", "<?xml version='1.0'?>"));
        var deep = string.Concat(Enumerable.Repeat("<a>", 9000).Concat(Enumerable.Repeat("</a>", 9000)));
        Assert.Empty(Services($"<service><serviceType>{deep}</serviceType></service>"));
    }

    [Theory]
    [InlineData("<e><u:GetExternalIPAddressResponse xmlns:u='x'/></e>", 0U)]
    [InlineData("<e><Fault><errorCode> 606 </errorCode></Fault></e>", 606U)]
    [InlineData("<e><Fault><errorCode>0</errorCode></Fault></e>", null)]
    [InlineData("<html><body>Please log in</body></html>", null)]
    [InlineData("<e><GetExternalIPAddressResponse>", null)]
    public void Only_the_response_to_a_call_is_a_success(string body, uint? error)
        => Assert.Equal(error, Upnp.ReadAnswer(Call, Encoding.ASCII.GetBytes(body))?.Error);

    static string Service(string url)
        => $"<service><serviceType>{Type}</serviceType><controlURL>{url}</controlURL></service>";

    static List<UpnpService> Services(string content, string prolog = "")
        => Upnp.ReadServices(Encoding.Latin1.GetBytes($"{prolog}<root xmlns='urn:x'>{content}</root>"), Location);
}
