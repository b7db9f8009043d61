using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Services.Apps;

public sealed class ActorRoutingTests
{
    readonly Recorder _output = new();
    readonly ActorMailboxes<int> _mailboxes;
    int _sent;

    public ActorRoutingTests() => _mailboxes = new(_output, activeMax: 2);

    [Fact]
    public void Homes_are_spread_evenly_and_only_those_of_a_lost_member_move()
    {
        Bytes32[] members = [.. "abc".Select(c => new Bytes32(Enumerable.Repeat((byte)c, 32).ToArray()))];
        var homes = Enumerable.Range(0, 900).Select(n => Key($"{n}")).ToLookup(key => key.HomeAmong(members, "shop"));

        Assert.All(members, member => Assert.InRange(homes[member].Count(), 250, 350));
        Assert.All(homes[members[1]], key => Assert.Equal(members[1], key.HomeAmong(members[1..], "shop")));
    }

    [Fact]
    public void Once_an_attempt_is_in_doubt_only_a_final_reply_settles_the_call()
    {
        var (retries, busy) = (new ActorRetries(At(0), TimeSpan.FromHours(1)), ActorReply.Overloaded("busy"));
        Assert.Equal(busy, retries.OnReply(busy, At(0)));

        Assert.Null(retries.OnReply(ActorReply.InDoubt("no response"), At(1)));
        Assert.Null(retries.OnReply(busy, At(2)));

        Assert.True(retries.Next(new(new(Key("a"), "m", [])), At(3)).IsInDoubt);
        var error = retries.OnReply(ActorReply.Retry("no majority"), At(60))!.ToResponse().ParseHead().Object("error");
        Assert.Equal((ActorReply.OutcomeUnknown, false), (error.Text("code"), error.Flag("retryable")));
    }

    [Fact]
    public void An_actor_runs_one_message_at_a_time_and_skips_those_that_nobody_awaits()
    {
        Send("a");
        Send("a");
        Send("a", at: 20);
        _mailboxes.OnHandled(Key("a"), ActorReply.Done, At(30));

        Assert.Equal(["run a 1", "1 Done", "2 Retry", "run a 3"], _output.Effects);
    }

    [Theory]
    [InlineData(0, ActorLimits.MailboxMax + 1)]
    [InlineData(1 << 20, 64)]
    public void Mailboxes_are_bounded_in_messages_and_bytes(int bytes, int accepted)
    {
        var arguments = new byte[bytes];
        while (_sent <= accepted)
            Send("a", arguments: arguments);
        _mailboxes.OnHandled(Key("a"), ActorReply.Done, At(0));
        Send("a", arguments: arguments);

        Assert.Equal(["run a 1", $"{accepted + 1} Overloaded", "1 Done", "run a 2"], _output.Effects);
    }

    [Fact]
    public void A_message_that_arrives_during_passivation_waits_for_the_next_activation()
    {
        Send("a");
        _mailboxes.OnHandled(Key("a"), ActorReply.Done, At(1));
        Assert.Equal(At(61), _mailboxes.NextPassivation);
        _mailboxes.OnTick(At(61));
        Send("a", at: 61);
        Assert.Equal("stop a", _output.Effects[^1]);

        _mailboxes.OnStopped(Key("a"), At(61));

        Assert.Equal(("run a 2", null), (_output.Effects[^1], _mailboxes.NextPassivation));
    }

    [Fact]
    public void Only_an_idle_actor_is_evicted_and_a_crash_leaves_its_message_in_doubt()
    {
        Send("a");
        Send("b");
        Send("c");
        _mailboxes.OnHandled(Key("b"), ActorReply.Done, At(0));
        Send("c");
        _mailboxes.OnStopped(Key("b"), At(0));
        _mailboxes.OnStopped(Key("a"), At(0));

        Assert.Equal(["3 Overloaded", "2 Done", "stop b", "run c 4", "1 InDoubt"], _output.Effects[2..]);
        Assert.Equal(1, _mailboxes.Active);
    }

    static ActorKey Key(string id) => new("Cart", id);

    static Instant At(int seconds) => new(seconds * TimeSpan.TicksPerSecond);

    void Send(string id, int at = 0, byte[]? arguments = null) => _mailboxes.OnRequest(
        new(new(Key(id), $"{++_sent}", arguments ?? [])) { TimeLeft = TimeSpan.FromSeconds(30) }, _sent, At(at));

    sealed class Recorder : IMailboxOutput<int>
    {
        public List<string> Effects { get; } = [];

        public void Run(ActorRequest request, Instant deadline)
            => Effects.Add($"run {request.Message.Actor.Id} {request.Message.Method}");

        public void Passivate(ActorKey actor) => Effects.Add($"stop {actor.Id}");

        public void Reply(int sender, ActorReply reply) => Effects.Add($"{sender} {reply.Outcome}");
    }
}
