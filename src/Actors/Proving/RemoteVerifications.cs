using Akka.Actor;

namespace QuilActors.Actors.Proving;

/// <summary>Verifies a VDF proof on another machine of this node.</summary>
/// <returns>Whether it was found valid in time; null if no worker machine is available.</returns>
delegate Task<bool>? CheckElsewhere(VerifyVdf request);

/// <summary>The checks that a <see cref="VdfVerifierPool"/> has offloaded to other machines.</summary>
sealed class RemoteVerifications(CheckElsewhere? check)
{
    public const int OutMax = 32;

    int _out;

    /// <summary>Proofs that they found valid.</summary>
    public long Valid { get; private set; }

    /// <summary>Tries to offload a check; the pool then receives <see cref="Ended"/>. A challenge supplied by a peer is
    /// never offloaded, because that peer's rate limit is kept here.</summary>
    public bool TryOffload(VerifyItem item, IActorRef pool)
    {
        if (_out == OutMax || item.Request.From is not null || check?.Invoke(item.Request) is not { } answer)
            return false;
        _out++;
        Background.Pipe(() => answer, pool, success: isValid => new Ended(item, isValid),
            failure: fault => new Ended(item, false, fault));
        return true;
    }

    public void OnEnded(Ended ended)
    {
        _out--;
        Valid += ended.IsValid ? 1 : 0;
    }

    internal sealed record Ended(VerifyItem Item, bool IsValid, Exception? Fault = null);
}
