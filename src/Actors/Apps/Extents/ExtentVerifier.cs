using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>Reads objects ahead of the moments at which a node gives up content without reading: it deletes what a
/// restore has replaced, and an encrypted node drops its cache when it stops. Either may be the last intact copy.
/// </summary>
sealed class ExtentVerifier(DatabaseStore store, ExtentState state)
{
    /// <summary>Bounds the reading of one pass.</summary>
    const long VerifiedMax = 128 << 20;

    /// <summary>Reads some of the objects of replaced content, and deletes that content after the last one.</summary>
    /// <param name="includesCache">Whether it also reads those whose extents the node drops when it stops.</param>
    public async Task RunIfDueAsync(RestorePlan plan, bool includesCache)
    {
        if (!state.IsVerificationDue(store.Now))
            return;
        var due = await state.InTurnAsync(async () =>
        {
            var unread = await state.Copy.SelectAsync(ObjectChoice.SetAside, VerifiedMax);
            if (unread.Count == 0)
                await state.Copy.DropSetAsideAsync(keepsDamaged: plan.HasDamage || state.HasNewDamage);
            return unread;
        });
        if (due is [] && includesCache)
            due = await state.Copy.SelectAsync(ObjectChoice.Unverified, VerifiedMax);
        await new ObjectChecker(store, state).ApplyAsync(ExtentAction.Check, due, waits: true);
        if (due is [])
            state.OnVerified(store.Now);
    }

    /// <summary>Reads all objects of replaced content now, and deletes that content, to make room for a restore.
    /// </summary>
    /// <param name="empty">The copy, into which this loads the manifest to learn the objects.</param>
    public async Task ShrinkSetAsideAsync(RestorePlan plan, IPageWriter empty)
    {
        if (state.Copy.Usage.SetAsideCopies == 0)
            return;
        await DatabaseRestore.VerifyAsync(store, plan, new());
        if (await SharedObjects.RootOfAsync(store, plan) is { Shared: not null, Objects: var manifest })
            await store.DownloadAsync(manifest.Keys(), static key => key, (_, part) => empty.WriteAsync(default, part));
        var all = await state.Copy.SelectAsync(ObjectChoice.SetAside, long.MaxValue);
        await new ObjectChecker(store, state).ApplyAsync(ExtentAction.Check, all, waits: true);
        await state.Copy.DropSetAsideAsync(keepsDamaged: true);
    }
}
