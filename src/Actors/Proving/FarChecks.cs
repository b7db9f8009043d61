using Akka.Actor;

namespace QuilActors.Actors.Proving;

/// <summary>Has another machine of this node check a proof.</summary>
/// <returns>Whether it found it valid, in time. Null when no machine works for this one.</returns>
public delegate Task<bool>? CheckElsewhere(VerifyVdf request);

/// <summary>The checks that a <see cref="VdfVerifierPool"/> has given to other machines.</summary>
sealed class FarChecks(CheckElsewhere? check)
{
    public const int OutMax = 32;

    int _out;

    /// <summary>Proofs that they found valid.</summary>
    public long Valid { get; private set; }

    /// <summary>Answer, unless this gives false: <see cref="Ended"/>. A challenge that a peer claims stays here, where
    /// its budget is.</summary>
    public bool TryGive(VerifyItem item, IActorRef pool)
    {
        if (_out == OutMax || item.Request.From is not null || check?.Invoke(item.Request) is not { } answer)
            return false;
        _out++;
        _ = answer.PipeTo(
            pool, success: isValid => new Ended(item, isValid), failure: fault => new Ended(item, false, fault));
        return true;
    }

    public void OnEnded(Ended ended)
    {
        // An earlier life of the pool may have given it.
        _out = Math.Max(0, _out - 1);
        Valid += ended.IsValid ? 1 : 0;
    }

    internal sealed record Ended(VerifyItem Item, bool IsValid, Exception? Fault = null);
}
