using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Services;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Services;

namespace QuilActors.Actors.Hosts;

/// <summary>/user/table on a host: takes the table calls that /user/os takes on a member. It tries the next member only
/// after a call that has had no effect, so an unknown outcome means what it does there.</summary>
sealed class RemoteTable : ReceiveActor
{
    readonly MemberLinks _members;
    readonly Dictionary<MakeCall, Action> _withdrawals = [];

    RemoteTable(MemberLinks members)
    {
        _members = members;
        Receive<MakeCall>(made =>
        {
            var (sender, self) = (Sender, Self);
            if (made.TrySubmit())
                Background.Run(() => CallAsync(made, sender, self));
            else
                sender.Tell(TableActor.Withdrawn);
        });
        Receive<WithdrawCall>(withdraw => _withdrawals.GetValueOrDefault(withdraw.Made)?.Invoke());
        Receive<Ended>(ended => _withdrawals.Remove(ended.Made));
    }

    public static Props Props(MemberLinks members) => NodeProps.Of(() => new RemoteTable(members));

    /// <summary>It begins in the actor's turn.</summary>
    async Task CallAsync(MakeCall made, IActorRef sender, IActorRef self)
    {
        var withdrawn = new TimeLimit(Context.System, null, default);
        _withdrawals[made] = () => withdrawn.Reset(TimeSpan.Zero);
        try
        {
            sender.Tell(new CallAnswered(await _members.TryEachAsync(
                prefersLeader: true, session => AttemptAsync(session, made.Call, withdrawn.Token))), self);
        }
        catch (Refusal unavailable)
        {
            sender.Tell(new CallAnswered(unavailable.Answer), self);
        }
        finally
        {
            withdrawn.Dispose();
            self.Tell(new Ended(made), self);
        }
    }

    async Task<Answer> AttemptAsync(MemberSession session, Call call, CancellationToken cancel)
    {
        var (outcome, answer) = await session.Client.CallAsync(call, cancel);
        if (answer.Code != Refusal.Unavailable || cancel.IsCancellationRequested)
            return answer;
        if (outcome == TableOutcome.Refused)
            throw new Refusal(answer.Code, answer.Message);
        _members.Blame(session);
        return answer;
    }

    [Secret]
    sealed record Ended(MakeCall Made) : IDeadLetterSuppression;
}
