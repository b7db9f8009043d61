using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Certificates;

namespace QuilActors.Protocols.Tests.Services;

public sealed class CertificateServiceTests
{
    const long Minute = TimeSpan.MillisecondsPerMinute, Day = TimeSpan.MillisecondsPerDay;

    static readonly OrderStep First = new("shop.test", "first"), Second = new("shop.test", "second");

    Rows _rows = Rows.Empty;
    long _now = 1_000 * Day;

    CertificateRow Row => Assert.Single(Watch(null).Changed);

    [Fact]
    public void One_node_orders_until_its_lease_ends_and_all_use_the_first_account()
    {
        Begin(First);
        Begin(First);
        Run(CertificateCalls.Renew(First.Host));
        Assert.Equal(CertificateCalls.NotDue, Assert.Throws<Refusal>(() => Begin(Second)).Code);
        _now += 2 * Minute;
        Assert.Equal([1], CertificateCalls.Read<AcmeAccount>(Run(CertificateCalls.Begin(Second, new([2])))).Key);
        Assert.Throws<Refusal>(() => Run(CertificateCalls.Publish(First, "late")));
        Assert.Throws<Refusal>(() => Run(CertificateCalls.Fail(First, "late")));
        Assert.Equal(2, Row.Attempts);
    }

    [Fact]
    public void Failed_renewals_keep_the_certificate_and_back_off_as_long_as_the_authority_asks()
    {
        Issue(First, days: 90);
        Assert.Equal(_now + (60 * Day), Row.NextOrder);
        Assert.Equal([2, 4, 8, 16, 32, 64, 128, 256, 360, 360], Enumerable.Range(0, 10).Select(_ => Fail()).ToList());
        Assert.Equal(600, Fail(TimeSpan.FromHours(10)));
        Assert.NotNull(Row.Certificate);
        Run(CertificateCalls.Renew(First.Host));
        Issue(Second, days: 90);
        Assert.Null(Row.Error);
        Assert.Equal(2, Fail());
    }

    [Fact]
    public void A_late_order_replaces_only_an_older_certificate()
    {
        Issue(Second, days: 90);
        Complete(First, days: 89);
        Assert.Equal(Second.Order, Row.Certificate!.Chain);
        Complete(First, days: 91);
        Assert.Equal(First.Order, Row.Certificate!.Chain);
    }

    [Fact]
    public void A_certificate_that_is_due_on_arrival_is_not_ordered_again_at_once()
    {
        Issue(First, days: 0);
        Assert.Equal(_now + (360 * Minute), Row.NextOrder);
    }

    [Fact]
    public void A_row_is_deleted_thirty_days_after_its_certificate_expired()
    {
        Issue(First, days: 90);
        _now += 119 * Day;
        Assert.NotNull(Row.Certificate);
        _now += Day;
        Assert.Empty(Watch(null).Changed);
    }

    [Fact]
    public void Changes_come_in_pages_and_start_over_for_a_node_that_is_ahead()
    {
        for (var i = 0; i < 40; i++)
            Issue(new($"h{i}.test", "order"), days: 90);
        var first = Watch(long.MaxValue);
        var second = Watch(first.Revision);
        Assert.Equal((true, false), (first.HasMore, second.HasMore));
        Assert.Equal(40, first.Changed.UnionBy(second.Changed, row => row.Host).Count());
    }

    [Fact]
    public void The_next_lease_gets_the_order_of_a_node_that_died_until_it_is_complete()
    {
        Begin(First);
        Run(CertificateCalls.Publish(First, new PlacedOrder("account", "url", [7])));
        Run(CertificateCalls.Publish(First, "challenge"));
        _now += 2 * Minute;
        Assert.Equal([7], CertificateCalls.Read<OrderLease>(Run(CertificateCalls.Begin(Second, new([2])))).Placed!.Key);
        Assert.Equal("challenge", Row.KeyAuthorization);
        Complete(Second, days: 90);
        Assert.Null(Row.Placed);
    }

    [Fact]
    public void A_certificate_of_a_replaced_account_is_not_served_and_its_revocation_is_tried_until_it_expires()
    {
        Begin(First);
        Complete(First with { Account = new([9]) }, days: 90);
        Assert.Null(Row.Certificate);
        var abandoned = Lease();
        Assert.Throws<Refusal>(Lease);
        _now += 2 * Minute;
        Refuse(Lease());
        Refuse(abandoned);
        Assert.Equal(new(_now + Day, "the stolen certificate of shop.test is not revoked: no"), Watch(0).Revocations);
        _now += 90 * Day;
        Refuse(Lease());
        Assert.Null(Watch(0).Revocations);

        Revocation Lease() => CertificateCalls.Read<Revocation>(Run(CertificateCalls.BeginRevocation()));

        void Refuse(Revocation one) => Run(CertificateCalls.EndRevocation(new(one.Id, one.Due, "no", Day)));
    }

    [Theory]
    [InlineData(6, 3)]
    [InlineData(12, 8)]
    public void A_short_certificate_is_renewed_at_half_its_life(int days, int renewal)
    {
        Issue(First, days);
        Assert.Equal(_now + (renewal * Day), Row.NextOrder);
    }

    [Fact]
    public void Advice_moves_a_renewal_within_limits_and_never_a_pause_after_a_failure()
    {
        Issue(First, days: 90);
        Assert.Equal(_now + (63 * Day), Advise(long.MaxValue));
        Assert.Equal(_now + (Day / 2), Row.NextAdvice);
        Assert.Equal(_now, Advise(_now));
        Fail();
        Assert.Equal(_now + (2 * Minute), Advise(_now));
        _now = Row.NextOrder;
        var stale = Row.Revision;
        Issue(Second, days: 90);
        Assert.Equal(_now + (60 * Day), Advise(_now, stale));
        Assert.Equal(_now + (360 * Minute), Advise(_now));
    }

    [Fact]
    public void Another_authority_gets_one_order_at_once_if_the_present_one_is_known()
    {
        var change = Second with { Directory = "new", ChangesAuthority = true };
        Issue(First, days: 90);
        Assert.Throws<Refusal>(() => Begin(change));
        Advise(null);
        Begin(change);
        Run(CertificateCalls.Fail(change, "refused"));
        Assert.Throws<Refusal>(() => Begin(change));
        Assert.Equal(First.Order, Row.Certificate!.Chain);
    }

    long Advise(long? renewAt, long? revision = null)
    {
        Run(CertificateCalls.Advise(new(First.Host, revision ?? Row.Revision, "old", renewAt)));
        return Row.NextOrder;
    }

    void Begin(OrderStep order) => Run(CertificateCalls.Begin(order, new([1])));

    void Complete(OrderStep order, int days)
        => Run(CertificateCalls.Complete(order, new(order.Order, [], "", _now, _now + (days * Day))));

    void Issue(OrderStep order, int days)
    {
        Begin(order);
        Complete(order, days);
    }

    /// <returns>The minutes until the next order.</returns>
    long Fail(TimeSpan retryAfter = default)
    {
        _now = Row.NextOrder;
        Begin(First);
        Run(CertificateCalls.Fail(First, "refused", retryAfter));
        return (Row.NextOrder - _now) / Minute;
    }

    CertificateChanges Watch(long? after)
        => CertificateCalls.Read<CertificateChanges>(Run(CertificateCalls.Watch(after)));

    Answer Run(Call call)
    {
        var tx = new TableTransaction(_rows, new(default, new byte[32]), _now, _ => [], RowJson.Of);
        while (Alarms.TakeDue(tx) is var (kind, name))
            ServiceDispatcher.FireAlarm(tx, kind, name);
        var answer = ServiceDispatcher.Respond(tx, call);
        _rows = tx.Rows;
        return answer;
    }
}
