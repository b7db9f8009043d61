using System.Diagnostics;

namespace QuilActors.Host.Apps;

/// <summary>Verifies the pages of an attached database in slices, so that damage does not last where nobody writes.
/// </summary>
/// <param name="pause">Between two slices.</param>
sealed class PageScrub(TimeSpan pause)
{
    const int SliceBytes = 256 << 10;

    /// <summary>Before each pass, so that a small file is not read all the time.</summary>
    const int PausesPerRest = 30;

    long _since = Stopwatch.GetTimestamp();
    int _verified;

    public bool IsDue => Stopwatch.GetElapsedTime(_since) >= (_verified == 0 ? pause * PausesPerRest : pause);

    public void Step(WalTailer tailer)
    {
        var last = Math.Min(tailer.PageCount, _verified + (SliceBytes / tailer.PageSize));
        tailer.VerifyPages(_verified + 1, last);
        (_verified, _since) = (last == tailer.PageCount ? 0 : last, Stopwatch.GetTimestamp());
    }
}
