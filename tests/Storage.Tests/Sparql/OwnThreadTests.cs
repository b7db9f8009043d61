using QuilActors.Query;
using QuilActors.Tests.Shared;

namespace QuilActors.Storage.Tests.Sparql;

public sealed class OwnThreadTests
{
    [Fact]
    public async Task Work_never_waits_for_other_work_however_many_threads_are_idle()
    {
        for (var count = 1; count <= 12; count++)
        {
            using var all = new Barrier(count);
            var met = await Task.WhenAll(
                Enumerable.Range(0, count).Select(_ => OwnThread.Run(() => all.SignalAndWait(Hang.Limit))));
            Assert.DoesNotContain(false, met);
        }
    }
}
