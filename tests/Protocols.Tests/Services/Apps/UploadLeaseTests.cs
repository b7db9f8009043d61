using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Tests.Services.Apps;

public sealed class UploadLeaseTests
{
    [Theory]
    [InlineData(0, false)]
    [InlineData(TimeSpan.MillisecondsPerDay, true)]
    public void A_new_leader_ends_a_lease_only_if_the_clocks_were_ahead(long grantedAt, bool isEnded)
    {
        var granting = At(grantedAt, Rows.Empty);
        UploadLeases.Grant(granting);

        Assert.Equal(isEnded, new AlarmReview().Take(At(1, granting.Rows)) is not null);
    }

    static TableTransaction At(long now, Rows rows)
        => new(rows, account: null!, now, static count => new byte[count], RowJson.Of);
}
