using Akka.Actor;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Proving;

/// <summary>Has another machine of this node check a proof.</summary>
/// <returns>Whether it found it valid; it fails when that one is silent. Null when no machine works for this one.
/// </returns>
public delegate Task<bool>? CheckElsewhere(VerifyVdf request);

/// <summary>The checks that a <see cref="VdfVerifierPool"/> has given to other machines.</summary>
sealed class FarChecks(CheckElsewhere? check)
{
    public const int OutMax = 32;

    /// <summary>After a machine was silent, none is asked for so long.</summary>
    static readonly TimeSpan Rest = TimeSpan.FromSeconds(30);

    int _out;
    Instant _restUntil;

    /// <summary>Proofs that they found valid.</summary>
    public long Valid { get; private set; }

    /// <summary>Answer, unless this gives false: <see cref="Ended"/>. A challenge that a peer claims stays here, where
    /// its budget is.</summary>
    public bool TryGive(VerifyItem item, Instant now, IActorRef pool)
    {
        if (_out >= OutMax || now < _restUntil || item.Request.From is not null
            || check?.Invoke(item.Request) is not { } answer)
            return false;
        _out++;
        _ = answer.PipeTo(pool, success: isValid => new Ended(item, isValid), failure: _ => new Ended(item, null));
        return true;
    }

    public void OnEnded(Ended ended, Instant now)
    {
        _out--;
        if (ended.IsValid is null)
            _restUntil = now + Rest;
        else if (ended.IsValid.Value)
            Valid++;
    }

    /// <param name="IsValid">Null when no answer came.</param>
    internal sealed record Ended(VerifyItem Item, bool? IsValid);
}
