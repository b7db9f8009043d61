using System.Diagnostics.Metrics;

namespace QuilActors.Gateways.Metrics;

/// <summary>The metrics of a standalone holder.</summary>
static class HolderMetrics
{
    public static void Register(Meter meter, Func<HolderProcessView> view)
    {
        Gauge("quil_holder_problem", now => HolderHealth.ProblemOf(now) is null ? 0 : 1, "1 while `/healthz` fails.");
        Gauge("quil_holder_used_bytes", now => now.UsedBytes, "Size of the listed pieces.");
        Gauge("quil_holder_free_bytes", now => now.FreeBytes, "Room for further pieces.");
        Gauge("quil_holder_pieces", now => now.Pieces, "Listed pieces.");
        Gauge("quil_holder_pieces_damaged", now => now.DamagedPieces, "Listed pieces that it cannot read.");
        Gauge("quil_holder_pieces_unlisted", now => now.UnlistedPieces, "Stored pieces that no list has.");
        Gauge("quil_holder_trash_bytes", now => now.TrashBytes, "Size of the dropped pieces that can be restored.");
        OnChain("quil_holder_final_frame", now => now.Frame, "The newest final frame that it has read.");
        OnChain("quil_holder_deals", now => now.Deals.Count, "Accounts that it serves.");
        OnChain("quil_holder_deals_under_notice", now => now.Deals.Count(deal => deal.Notice is not null),
            "Accounts whose pieces it will delete.");
        OnChain("quil_holder_deals_unprovable", now => now.Deals.Count(deal => deal.LastPeriod is { HasFailed: true }),
            "Deals whose current challenge it cannot answer.");
        OnChain("quil_holder_paid_bytes", now => now.Deals.Sum(deal => (double)deal.PaidBytes),
            "Bytes for which the chain pays it.");
        OnChain("quil_holder_rent_units", now => (double)now.RentUnits, "Rent that it has earned in all.");
        OnChain("quil_holder_read_units", now => (double)now.ReadUnits, "Pay for reads that it has redeemed in all.");
        OnChain("quil_holder_work_units", now => (double)now.WorkUnits, "Pay for jobs that it has redeemed in all.");
        OnChain("quil_holder_unredeemed_units", now => (double)now.UnredeemedUnits, "Value of its open vouchers.");
        OnChain("quil_holder_reads_slowed", now => now.Deals.Sum(deal => deal.Vouchers?.SlowedReads ?? 0),
            "Reads of its present accounts that it has delayed since its start, for lack of pay.");
        OnChain("quil_holder_emission_units", now => (double)now.EmissionUnits, "Emission that it has earned in all.");
        ByKind("quil_holder_earned_units", row => (double)row.Units, "What each kind of work has earned in all.");
        ByKind("quil_holder_earned_quantity", row => row.Quantity, "The work that earned it.");
        ByKind("quil_holder_unit_reward_units", row => row.UnitReward, "The mean pay for a quantity of one.");
        ByKind("quil_holder_earned_daily_units", row => (double)row.DailyUnits, "The recent pay for a day.");
        OnChain("quil_holder_bond_units", now => (double)now.BondUnits, "Its bond.");
        OnChain("quil_holder_bond_needed_units", now => (double)now.NeededUnits, "What its bond still lacks.");
        OnChain("quil_holder_ticket_units", now => (double)now.TicketUnits, "Pay for tickets in all.");
        Tickets("quil_holder_tickets_making", now => now.State == TicketStates.Making ? 1 : 0,
            "1 while it makes tickets.");
        Tickets("quil_holder_ticket_tries", now => now.Tries, "Tries for a ticket since its start.");
        Tickets("quil_holder_tickets_won", now => now.Won, "Winning tickets since its start.");
        Tickets("quil_holder_tickets_paid", now => now.Paid, "Those of them whose pay is final.");
        Tickets("quil_holder_tickets_expired", now => now.Expired, "Those of them that expired unpaid.");
        Tickets("quil_holder_bond_expected_seconds", now => now.SecondsToBond,
            "The expected time until tickets complete its bond; 0 if that is unknown or done.");
        Validator("quil_validator_seats", now => now.Record?.Seats, "Its seats in open consensus.");
        Validator("quil_validator_power_units", now => (double?)now.Record?.PowerUnits, "Its weight in the draws.");
        Validator("quil_validator_votes", now => now.Record?.Votes.Count, "Votes of its seats in all.");
        Validator("quil_validator_votes_missed", now => now.Record?.MissedVotes, "Votes that its seats missed in all.");
        Validator("quil_validator_frames", now => now.Record?.Frames.Count, "Frames that it has led in all.");
        Validator("quil_validator_head_frame", now => now.Ledger?.Head, "The head of its chain; 0 without one.");
        Validator("quil_validator_peers", now => now.Ledger?.Peers, "Peers with which it follows the chain.");
        Validator("quil_validator_problem", now => now.Problem is null ? 0 : 1, "1 if its status names a problem.");

        void Gauge(string name, Func<HolderProcessView, double> read, string description)
            => meter.CreateObservableGauge(name, () => read(view()), description: description);

        void ByKind(string name, Func<EarningRowView, double?> read, string description)
            => meter.CreateObservableGauge(name, () =>
                from row in view().Market?.Earnings ?? []
                where read(row) is not null
                select new Measurement<double>(read(row)!.Value, new KeyValuePair<string, object?>("kind", row.Kind)),
                description: description);

        void Validator(string name, Func<ValidatorProcessView, double?> read, string description)
            => OnChain(name, now => now.Validator is { } validator ? read(validator) ?? 0 : 0, description);

        void Tickets(string name, Func<HolderTicketsView, double?> read, string description)
            => OnChain(name, now => now.Tickets is { } tickets ? read(tickets) ?? 0 : 0, description);

        void OnChain(string name, Func<HolderMarketView, double> read, string description)
            => Gauge(name, now => now.Market is { } market ? read(market) : 0, description);
    }
}
