using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>What the owner of a <see cref="HolderCore"/> does next for one request or one step of the scrub.</summary>
abstract record HolderStep
{
    public static HolderStep Done { get; } = new Reply(HolderResponse.Success());

    public static implicit operator HolderStep(HolderFault fault) => new Reply(HolderResponse.Of(fault));

    public static HolderStep Success(Action<CanonicalWriter> body) => new Reply(HolderResponse.Success(body));

    /// <summary>Runs a step, and turns a failure of the disk into its reply.</summary>
    public static HolderStep Guard(Func<HolderStep> run)
    {
        try
        {
            return run();
        }
        catch (HolderDiskException e)
        {
            return new Reply(HolderResponse.Of(e.Fault)) { Problem = e.Problem };
        }
    }

    /// <summary>Runs all remaining steps on this thread, without their delays.</summary>
    public Reply RunToEnd() => this switch
    {
        DiskWork work => Guard(work.Run).RunToEnd(),
        Update update => Guard(update.Run).RunToEnd(),
        Delayed delayed => delayed.Next.RunToEnd(),
        Work => new Reply(HolderResponse.Success(new WorkStatus(WorkState.Declined).Write)),
        _ => (Reply)this,
    };

    /// <param name="Lent">The pooled buffer of the response, if any.</param>
    internal sealed record Reply(ReadOnlyMemory<byte> Response, LentBytes? Lent = null) : HolderStep
    {
        /// <summary>What to tell the holder's operator.</summary>
        public string? Problem { get; init; }
    }

    /// <summary>Uses only the disk, so it may run on any thread while the core serves other requests.</summary>
    /// <param name="IsLong">It flushes or hashes, rather than reading one range.</param>
    internal sealed record DiskWork(Func<HolderStep> Run, bool IsLong = true) : HolderStep;

    internal sealed record Delayed(TimeSpan Delay, HolderStep Next) : HolderStep;

    /// <summary>An authenticated request for the holder's worker. A holder without one declines it.</summary>
    internal sealed record Work(WorkRequest Request) : HolderStep;

    /// <summary>Changes the core, so it runs in the owner's turn.</summary>
    internal sealed record Update(Func<HolderStep> Run) : HolderStep;
}
