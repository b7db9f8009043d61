using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>Changes the committee one seat at a time. A change is announced after the previous one, and takes effect
/// once the announcement is final. Branches that share a final checkpoint therefore make the same next change, and
/// differ in at most one seat until another checkpoint is final.</summary>
readonly struct SeatChanges(ulong frame, ValidatorTerms terms)
{
    /// <summary>Applies the announced change if it is final, and announces the next.</summary>
    public ValidatorState Advance(ValidatorState state, ulong final)
    {
        var last = state.Rotation.Next?.Index ?? 0;
        if (state.Rotation.Next is { } next)
        {
            if (next.Frame > final)
                return state;
            state = Replace(state with { Rotation = state.Rotation with { Next = null } }, next.Index, next.Seat);
        }
        state = AnnounceWinner(state);
        // Round robin, so that a validator that keeps replacing its key cannot starve the others.
        for (var step = 1; step <= state.Committee.Seats.Length && state.Rotation.Next is null; step++)
        {
            var index = (last + step) % state.Committee.Seats.Length;
            if (Successor(state, state.Committee.Seats[index]) is { } successor)
                state = Announce(state, index, successor);
        }
        return state;
    }

    /// <summary>Gives all other seats to the survivors at once, provided that one of their keys is known.</summary>
    public ValidatorState Recover(ValidatorState state, Recovery recovery, ProverRing founders)
    {
        var survivors = new List<Seat>();
        foreach (var address in recovery.MemberKeys.Select(ChainHashes.AddressOf).Distinct().Order())
        {
            if (state.Keys.Find(address) is { } key)
                survivors.Add(new Seat(key.Owner, key.PublicKey, IsFounder: false));
            else if (founders.Find(Bytes32.Zero, address) is { } founder)
                survivors.Add(Seat.Of(founder.Member));
        }
        if (survivors.Count == 0)
            return state;
        for (int index = 0, given = 0; index < state.Committee.Seats.Length; index++)
        {
            if (!survivors.Contains(state.Committee.Seats[index]))
                state = Replace(state, index, survivors[given++ % survivors.Count]);
        }
        return state with { Rotation = Rotation.Of(terms.Seats) };
    }

    ValidatorState AnnounceWinner(ValidatorState state)
    {
        foreach (var draw in state.Rotation.Draws)
        {
            if (!draw.IsReady(frame))
                continue;
            var (rotation, winner) = (state.Rotation, state.Registry.Find(draw.Winner)!);
            var due = draw.IsEarly || !winner.IsCandidate ? rotation.Due : rotation.Due.Remove(draw.Index);
            state = state with { Rotation = rotation with { Draws = rotation.Draws.Remove(draw), Due = due } };
            if (winner.IsCandidate && Seat.Of(winner) != state.Committee.Seats[draw.Index])
                return Announce(state, draw.Index, Seat.Of(winner));
        }
        return state;
    }

    /// <summary>Who takes a seat without a draw: its validator's new key, or another founder. A new key takes over
    /// seat by seat, because no evidence links its votes to those of the old key.</summary>
    static Seat? Successor(ValidatorState state, Seat seat)
    {
        if (!seat.IsFounder)
            return state.Registry.Find(seat.Owner) is { } owner && owner.Key != seat.Key ? Seat.Of(owner) : null;
        var seats = state.Committee.Seats;
        return !state.Expelled.Contains(seat.Owner) ? null : seats
            .Where(other => other.IsFounder && !state.Expelled.Contains(other.Owner))
            .MinBy(founder => seats.Count(founder.Equals));
    }

    /// <summary>The key is liable from here on, because another branch may seat it sooner than this one.</summary>
    ValidatorState Announce(ValidatorState state, int index, Seat seat)
        => Lock(state with { Rotation = state.Rotation with { Next = new SeatChange(index, seat, frame) } }, seat);

    ValidatorState Replace(ValidatorState state, int index, Seat seat)
    {
        var (old, missed) = (state.Committee.Seats[index], state.Rotation.Missed);
        state = state with
        {
            Committee = state.Committee.With(index, seat),
            Rotation = state.Rotation with { Missed = old.Owner == seat.Owner ? missed : missed.SetItem(index, 0) },
        };
        return Lock(Lock(state, old), seat);
    }

    /// <summary>Brings the records of a seat's validator and key up to date with the committee.</summary>
    ValidatorState Lock(ValidatorState state, Seat seat)
    {
        if (seat.IsFounder)
            return state;
        var (seats, until) = (state.Committee.Seats, frame + terms.LockFrames);
        var held = seats.Count(other => !other.IsFounder && other.Owner == seat.Owner);
        return state.With(state.Registry.Find(seat.Owner)! with { Seats = held, LockedUntil = until })
            .With(new SigningKey(seat.Key, seat.Owner, seats.Contains(seat) ? ulong.MaxValue : until));
    }
}
