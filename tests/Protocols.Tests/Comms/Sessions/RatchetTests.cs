using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Comms.Sessions;
using QuilActors.Protocols.Wire;
using QuilActors.Tests.Shared;

namespace QuilActors.Protocols.Tests.Comms.Sessions;

public sealed class RatchetTests
{
    readonly Entropy _entropy = new SeededBytes(3).Next;
    readonly Ratchet _a, _b;

    public RatchetTests()
    {
        var (caller, called) = (new Party(1), new Party(2));
        (_a, var hello, var first) = caller.Call(called.Bundle, called.PreKeys.Give(default, Party.Start));
        called.PreKeys.Answer(caller.Keys.Record, hello, first, Party.Start, out var answered);
        _b = answered!.Ratchet;
    }

    // Other bytes from the same chance are another protocol, or another stored format.
    [Fact]
    public void The_transcript_and_the_stored_state_are_frozen()
    {
        byte[] transcript = [.. Enumerable.Range(0, 6).SelectMany(turn => turn % 3 == 0 ? Pass(_b, _a) : Pass(_a, _b))];
        Assert.Equal("e81116434da53d87e36cef5e7556e0a2", Kdf.Hash(transcript, Fields.Join(_b.Write)).ToString()[..32]);
    }

    [Theory]
    [InlineData(0, 256)]
    [InlineData(251, 256)]
    [InlineData(252, 1_024)]
    [InlineData(4_091, 4_096)]
    [InlineData(Padding.DataBytesMax, 16_384)]
    public void A_message_has_one_of_four_sizes(int bytes, int padded)
    {
        var data = _entropy(bytes);
        var message = _a.Encrypt(7, data, _entropy);
        Assert.Equal(99 + padded, message.Length);
        Assert.Null(_b.Decrypt(message, _entropy, Party.Start, out var plain));
        Assert.Equal([7, .. data], (byte[])[plain.Type, .. plain.Data]);
    }

    [Fact]
    public void Any_flipped_bit_is_refused_in_order_late_and_at_a_turn()
    {
        var (late, next) = (Send(_a), Send(_a));
        foreach (var (reader, message) in new[] { (_b, next), (_b, late), (_a, Send(_b)) })
        {
            for (var bit = 0; bit < 8 * message.Length; bit++)
            {
                byte[] changed = [.. message];
                changed[bit / 8] ^= (byte)(1 << bit % 8);
                Assert.Equal(bit / 8 < 3 ? CommsError.UnknownSuite : bit / 8 < 83 ? CommsError.BadHeader
                    : CommsError.BadBody, Read(reader, changed));
            }
            Assert.Null(Read(reader, message));
            Assert.Equal(CommsError.Replay, Read(reader, message));
        }
    }

    [Fact]
    public void Odd_lengths_and_own_messages_are_refused()
    {
        Assert.Equal(CommsError.BadHeader, Read(_b, []));
        Assert.Equal(CommsError.BadHeader, Read(_b, Send(_a)[..^1]));
        Assert.Equal(CommsError.TooLarge, Read(_b, new byte[20_000]));
        Assert.Equal(CommsError.BadHeader, Read(_a, Send(_a)));
    }

    [Fact]
    public void A_message_overtakes_a_thousand_and_two_thousand_keys_are_kept()
    {
        var messages = Enumerable.Range(0, 2_004).Select(_ => Send(_a)).ToList();
        Assert.Equal(CommsError.TooFarAhead, Read(_b, messages[1_001]));
        Assert.All([1_000, 2_001, 2_003], number => Assert.Null(Read(_b, messages[number])));
        Assert.Equal(2_000, _b.SkippedKeys);
        Assert.Equal(CommsError.Replay, Read(_b, messages[0]));
        Assert.Null(Read(_b, messages[1]));
    }

    [Theory]
    [InlineData(5, 7, null)]
    [InlineData(6, 0, CommsError.BadHeader)]
    [InlineData(1, 8, CommsError.BadHeader)]
    void A_skipped_key_lasts_five_turns_and_a_week(int turns, int days, CommsError? error)
    {
        var late = Send(_a);
        for (var turn = 0; turn < turns; turn++)
        {
            Pass(_b, _a);
            Pass(_a, _b);
        }
        _b.Expire(Party.Start + TimeSpan.FromDays(days));
        Assert.Equal(error, Read(_b, late));
    }

    [Fact]
    public void A_stolen_state_opens_nothing_before_it_and_nothing_after_its_owner_has_had_a_new_key_answered()
    {
        var before = Pass(_a, _b);
        var thief = Fields.Split(Fields.Join(_b.Write), Ratchet.Read);
        Assert.Equal(CommsError.Replay, Read(thief, before));
        Pass(_b, _a);
        Assert.Null(Read(thief, Pass(_a, _b)));
        for (var turn = 0; turn < 3; turn++)
        {
            Pass(_b, _a);
            Assert.NotNull(Read(thief, Pass(_a, _b)));
        }
    }

    byte[] Send(Ratchet from) => from.Encrypt(0, "hello"u8, _entropy);

    byte[] Pass(Ratchet from, Ratchet to)
    {
        var message = Send(from);
        Assert.Null(Read(to, message));
        return message;
    }

    /// <summary>The state changes if and only if the message is read.</summary>
    CommsError? Read(Ratchet reader, byte[] message)
    {
        var before = Fields.Join(reader.Write);
        var error = reader.Decrypt(message, _entropy, Party.Start, out var plain);
        Assert.Equal(error is null ? "hello"u8.ToArray() : null, plain.Data);
        Assert.Equal(error is not null, before.SequenceEqual(Fields.Join(reader.Write)));
        return error;
    }
}
