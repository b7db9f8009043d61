using System.Buffers.Binary;
using System.Security.Cryptography;
using Akka.Actor;
using QuilActors.Actors.Proving;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Vdf;

namespace QuilActors.TestKit.Sim.House;

/// <summary>A fake VDF that costs only virtual time. The proof is a keyed hash of challenge and difficulty; a node can
/// obtain it only from a prover that has waited.</summary>
static class SimVdf
{
    public static byte[] Token(ReadOnlySpan<byte> secret, ReadOnlySpan<byte> challenge, uint difficulty, int bytes)
    {
        var input = new byte[secret.Length + challenge.Length + sizeof(uint)];
        secret.CopyTo(input);
        challenge.CopyTo(input.AsSpan(secret.Length));
        BinaryPrimitives.WriteUInt32BigEndian(input.AsSpan(input.Length - sizeof(uint)), difficulty);
        var token = new byte[bytes];
        var block = SHA256.HashData(input);
        for (var at = 0; at < bytes; at += block.Length)
        {
            block.AsSpan(0, Math.Min(block.Length, bytes - at)).CopyTo(token.AsSpan(at));
            block = SHA256.HashData(block);
        }
        return token;
    }
}

/// <summary>A fake <see cref="VdfProverActor"/> that waits T x step of virtual time.</summary>
sealed class SimVdfProver : ReceiveActor, IWithTimers
{
    readonly byte[] _secret;
    readonly TimeSpan _step;
    StartVdf? _run;
    TimeSpan _left;
    TimeSpan _resumed;
    bool _isPaused;

    SimVdfProver(byte[] secret, TimeSpan step)
    {
        (_secret, _step) = (secret, step);
        Receive<StartVdf>(OnStart);
        Receive<PauseVdf>(pause => OnPause(pause.RunId));
        Receive<ResumeVdf>(resume => OnResume(resume.RunId));
        Receive<CancelVdf>(cancel =>
        {
            if (_run?.RunId == cancel.RunId)
                End(new VdfCancelled(cancel.RunId));
        });
        Receive<GetVdfProgress>(_ => Sender.Tell(_run is null ? new VdfIdle() : Progress()));
        Receive<Due>(_ => End(new VdfDone(_run!.RunId, SimVdf.Token(
            _secret, _run.Challenge.Span, _run.Difficulty, _run.Profile.ProofBytes))));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    public static Props Props(byte[] secret, TimeSpan step)
        => NodeProps.Of(() => new SimVdfProver(secret, step));

    protected override void PostStop()
    {
        if (_run is { } run)
            End(new VdfCancelled(run.RunId));
    }

    void OnStart(StartVdf start)
    {
        if (_run is { } active)
        {
            Sender.Tell(active.RunId == start.RunId ? Progress() : new VdfBusy(start.RunId, active.RunId));
            return;
        }
        _run = start;
        _left = _step * start.Difficulty;
        _isPaused = false;
        Wait();
    }

    void OnPause(ulong run)
    {
        if (_run?.RunId != run || _isPaused)
            return;
        _isPaused = true;
        _left -= Now - _resumed;
        Timers.Cancel(nameof(Due));
    }

    void OnResume(ulong run)
    {
        if (_run?.RunId != run || !_isPaused)
            return;
        _isPaused = false;
        Wait();
    }

    void Wait()
    {
        _resumed = Now;
        Timers.StartSingleTimer(nameof(Due), new Due(), _left > TimeSpan.Zero ? _left : TimeSpan.Zero);
    }

    VdfProgressed Progress()
    {
        var left = _isPaused ? _left : _left - (Now - _resumed);
        var spent = _step * _run!.Difficulty - left;
        return new VdfProgressed(_run.RunId, VdfProgress.Of(
            (uint)Math.Min(_run.Difficulty, Math.Max(0, spent.Ticks / _step.Ticks)), _run.Difficulty, spent),
            VdfStage.Square, _isPaused);
    }

    void End(object outcome)
    {
        _run = null;
        Timers.Cancel(nameof(Due));
        Context.Parent.Tell(outcome);
    }

    sealed record Due;
}

/// <summary>A fake <see cref="VdfVerifierPool"/> that checks simulated proofs one at a time on each of its
/// two threads.</summary>
sealed class SimVdfVerifiers : ReceiveActor
{
    readonly TimeSpan _checkTime;
    TimeSpan _freeAt, _spareFreeAt;

    SimVdfVerifiers(byte[] secret, TimeSpan checkTime)
    {
        _checkTime = checkTime;
        Receive<VerifyVdf>(verify =>
        {
            var token = SimVdf.Token(
                secret, verify.Challenge.Span, verify.Difficulty, verify.Profile.ProofBytes);
            Answer(new VdfVerified(verify, VdfVerdict.OfToken(token.AsSpan().SequenceEqual(verify.Proof.Span))));
        });
    }

    public static Props Props(byte[] secret, TimeSpan checkTime)
        => NodeProps.Of(() => new SimVdfVerifiers(secret, checkTime));

    void Answer(VdfVerified verified)
    {
        if (_checkTime == TimeSpan.Zero)
        {
            Sender.Tell(verified);
            return;
        }
        var now = Context.System.Scheduler.MonotonicClock;
        ref var freeAt = ref verified.Request.IsSpare ? ref _spareFreeAt : ref _freeAt;
        freeAt = (freeAt > now ? freeAt : now) + _checkTime;
        Context.System.Scheduler.ScheduleTellOnce(freeAt - now, Sender, verified, Self);
    }
}
