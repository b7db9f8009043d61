using System.Text;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Services.Apps;

public sealed class ReceiptCheckTests
{
    static readonly byte[] Seed = new byte[32];
    static readonly Bytes32 Node = new OpSigner(Seed).PublicKey, Network = Hash("network"), Other = Hash("other");
    static readonly LoadedProgram Program = new(Hash("engine"), Hash("image"), null);

    static readonly CallTape Tape = new CallTape(App().Program.Id, Text("get a"), AppLimits.Default, Hash("seed"), 5)
        .Add(Text("get a"), new HostResponse(Text("value"), 6));

    [Fact]
    public async Task A_receipt_verifies_and_no_altered_or_truncated_copy_does()
    {
        var stored = Store(Tape);
        Assert.Equal("Verified: ", await VerifyAsync(stored));
        for (var at = 0; at < stored.Length; at++)
        {
            var altered = stored.ToArray();
            altered[at] ^= 1;
            Assert.StartsWith("Differs", await VerifyAsync(altered));
            Assert.StartsWith("Differs", await VerifyAsync(stored[..at]));
        }
    }

    [Fact]
    public async Task A_false_statement_with_a_valid_signature_names_the_first_difference()
    {
        (byte[] Stored, string Reason)[] cases =
        [
            (Store(Tape, one => one with { Output = Other }), "the output"),
            (Store(Tape, one => one with { Fuel = 1 }), "the replay used 7 units"),
            (Store(Tape, one => one with { Outcome = "Trap" }), "the replay ended with Ok"),
            (Store(Tape, one => one with { Image = Other }), "the memory image"),
            (Store(Tape, one => one with { Manifest = Other }), "the code"),
            (Store(Tape, one => one with { CallId = "other" }), "the receipt belongs"),
            (Store(Tape with { Event = Text("get b") }), "host call 1"),
            (Store(Tape with { HostCalls = [] }), "host call 1"),
            (Store(Tape with { HostCalls = [(Hash("get a"), new(Text("false"), 6))] }), "the output"),
            (Store(Tape.Add(Text("more"), default)), "the replay made 1 host calls instead of 2"),
            (Store(Tape with { Limits = AppLimits.Default with { Fuel = long.MaxValue } }), "the tape is malformed"),
        ];
        foreach (var (stored, reason) in cases)
            Assert.StartsWith($"Differs: {reason}", await VerifyAsync(stored));
    }

    [Fact]
    public void Only_members_of_this_network_can_sign()
    {
        Assert.Contains("signature", new ReceiptCheck(Store(Tape)).CheckSignature("id", Other, [Node])?.Reason);
        Assert.Contains("member", new ReceiptCheck(Store(Tape)).CheckSignature("id", Network, [Other])?.Reason);
    }

    [Fact]
    public async Task What_depends_on_the_machine_or_is_gone_cannot_be_checked()
    {
        string[] findings =
        [
            await VerifyAsync(Store(Tape, one => one with { Engine = Other })),
            await VerifyAsync(Store(Tape, one => one with { Outcome = "TimedOut" })),
            await VerifyAsync(Store(Tape), App(serial: 2)),
            await VerifyAsync(Store(Tape), App(secret: "rotated")),
        ];
        Assert.All(findings, finding => Assert.StartsWith("CannotBeChecked", finding));
    }

    [Fact]
    public void A_full_tape_still_takes_small_responses()
    {
        var large = new HostResponse(new(new byte[CallTape.BytesMax / 2]), 0);
        Assert.True(Tape.HasRoomFor(large.Message));
        Assert.False(Tape.Add(default, large).HasRoomFor(large.Message));
        Assert.True(Tape.Add(default, large).Add(default, large).HasRoomFor(CallTape.Full));
    }

    static GuestMessage Text(string text) => new(Encoding.UTF8.GetBytes(text));

    static Bytes32 Hash(string text) => CallTape.HashOf(Text(text).Bytes);

    static GuestResult Result(GuestMessage output) => new(CallOutcome.Ok) { Output = output, FuelUsed = 7 };

    static DeployedApp App(long serial = 1, string secret = "first") => new()
    {
        Serial = serial,
        Version = 1,
        Manifest = new() { Name = "shop" },
        Secrets = new Dictionary<string, string> { ["TOKEN"] = secret },
        User = IAppObjects.Root,
    };

    static byte[] Store(CallTape tape, Func<CallReceipt, CallReceipt>? change = null)
    {
        var receipt = CallReceipt.Of("id", Node, App(), Program, tape.Encode(), Result(Text("value")));
        return SignedReceipt.Sign(change?.Invoke(receipt) ?? receipt, tape.Encode(), Network, Seed).Encode();
    }

    // The guest sends its event as a host call, and outputs the response.
    static async Task<string> VerifyAsync(byte[] stored, DeployedApp? app = null)
    {
        var check = new ReceiptCheck(stored);
        var finding = check.CheckSignature("id", Network, [Node]) ?? check.CheckVersion(app ?? App())
            ?? check.CheckProgram(Program)
            ?? check.CheckResult(Result((await check.AskAsync(check.Replay(App()).Event, default)).Message));
        return $"{finding.Verdict}: {finding.Reason}";
    }
}
