using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>Why a holder on a market takes no new pieces from an account, and deletes its pieces after a term.
/// </summary>
enum DealNotice : byte
{
    None,
    Arrears,
    OverLimit,
    Ended,
    Leaving,
}

/// <summary>What a holder last learned about a deal on its market. It is durable, so that a restart neither extends a
/// notice period nor stops writes while the market is unreachable.</summary>
/// <param name="NoticeAt">The final frame in which the current or last notice period began.</param>
/// <param name="LiftedAt">The final frame in which the last notice was withdrawn.</param>
/// <param name="NoticeTime">When the notice began, by the holder's own clock.</param>
readonly record struct DealStanding(
    ulong LimitBytes, DealNotice Notice, ulong NoticeAt, ulong LiftedAt, Instant NoticeTime)
{
    /// <summary>After a restart, the first head can be older than the last one before it.</summary>
    public bool IsNewerThan(ulong frame) => frame < Math.Max(NoticeAt, LiftedAt);

    /// <summary>The standing after an observation at a final frame that is not older.</summary>
    public DealStanding Next(ulong limitBytes, DealNotice notice, ulong frame, Instant now)
    {
        // A clock that was far ahead must not keep unpaid pieces forever.
        var time = now < NoticeTime ? now : NoticeTime;
        var next = this with { LimitBytes = limitBytes, Notice = notice, NoticeTime = time };
        if ((notice == DealNotice.None) == (Notice == DealNotice.None))
            return next;
        if (notice == DealNotice.None)
            return next with { LiftedAt = frame };
        // That time is never billed, so a briefly raised limit or reopened deal must not buy another free term.
        var (unpaid, paid) = (LiftedAt - NoticeAt, frame - LiftedAt);
        return notice is DealNotice.OverLimit or DealNotice.Ended && unpaid > paid
            ? next with { NoticeAt = frame - unpaid + paid } : next with { NoticeAt = frame, NoticeTime = now };
    }

    public void Write(CanonicalWriter writer)
    {
        writer.U64(LimitBytes);
        writer.U8((byte)Notice);
        writer.U64(NoticeAt);
        writer.U64(LiftedAt);
        writer.I64(NoticeTime.Ticks);
    }

    public static DealStanding Read(ref CanonicalReader reader)
    {
        var standing = new DealStanding(
            reader.U64(), (DealNotice)reader.U8(), reader.U64(), reader.U64(), new Instant(reader.I64()));
        if (standing.Notice > DealNotice.Leaving)
            reader.Fail();
        return standing;
    }
}
