using QuilActors.Actors.Stripes;
using QuilActors.Protocols.Stripes;

namespace QuilActors.Actors.Tests.Stripes;

public sealed class StripeReaderTests : VirtualTest
{
    static readonly byte[] Block = [.. Enumerable.Range(0, 200).Select(static i => (byte)i)];

    readonly ScriptedHolders _holders = new();
    readonly StripeReader _reader;
    readonly Stripe _stripe;

    public StripeReaderTests()
    {
        (_reader, _stripe) = (_holders.ReaderOn(Sys), _holders.Store(Block));
        Sys.EventStream.Subscribe(TestActor, typeof(HolderMisbehaved));
    }

    [Fact]
    public void A_silent_holder_delays_one_read_and_is_tried_again_later()
    {
        Assert.InRange(SecondsToRead("S...", Block), 0.3, 1);
        Assert.Equal(Lapse(0, HolderLapse.Slow), Expect<HolderMisbehaved>());
        Assert.InRange(SecondsToRead("S...", Block), 0, 0.1);
        Run(2 * HolderRanking.AvoidMax);
        Assert.InRange(SecondsToRead("S...", Block), 0.3, 1);
    }

    [Fact]
    public void A_slow_link_blames_no_holder()
    {
        Assert.InRange(SecondsToRead("DDDD", Block), 3, 3.1);
        ExpectQuiet(this, TimeSpan.FromMinutes(1));
    }

    [Fact]
    public void A_liar_is_reported_and_then_avoided()
    {
        SecondsToRead(".L..", Block);
        Assert.Equal(Lapse(1, HolderLapse.WrongBytes), Expect<HolderMisbehaved>());
        SecondsToRead(".L..", Block);
        ExpectQuiet(this, TimeSpan.FromMinutes(1));
    }

    [Fact]
    public void Too_few_holders_fail_within_the_deadline_and_then_fast_until_they_return()
    {
        Assert.InRange(SecondsToRead("SSS.", null), 1, Deadlines.Sync.TotalSeconds);
        Assert.InRange(SecondsToRead("SSS.", null), 0, 0.1);
        Run(TimeSpan.FromSeconds(5));
        SecondsToRead("....", Block);
    }

    HolderMisbehaved Lapse(int piece, HolderLapse lapse) => new(_stripe.Holders![piece], lapse, _stripe.Roots[piece]);

    double SecondsToRead(string script, byte[]? expected)
    {
        _holders.Script = script;
        var start = Sys.Scheduler.MonotonicClock;
        var read = Await(() => _reader.ReadAsync(_stripe, ScriptedHolders.Records, _stripe.Blocks[0].Hash));
        Assert.Equal(expected, read?.ToArray());
        return (Sys.Scheduler.MonotonicClock - start).TotalSeconds;
    }
}
