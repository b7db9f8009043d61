using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Spaces;

/// <summary>A change that must precede a member's next data entry or invitation.</summary>
abstract record Duty
{
    /// <summary>The writer stores a new seed, and replaces its keys.</summary>
    public sealed record ReplaceKeys : Duty;

    public sealed record Write(EpochChange Change) : Duty;
}

/// <summary>Builds the entry for a state's next position. The state changes only when the writer reads that entry,
/// since another one may take the position first.</summary>
static class SpaceWriter
{
    /// <summary>Begins a space. The creator reads the entry with the returned state, as any member would.</summary>
    public static (SpaceEntry Entry, SpaceState Start) Create(
        SpaceSettings settings, string creator, Instant now, Entropy entropy)
    {
        Invariant.Require(settings.IsValid && SpaceFields.IsName(creator), "a new space has valid settings and names");
        var (id, seed, origin) = (SpaceId.Create(entropy), entropy(MemberKeys.SeedBytes), entropy(Kdf.KeyBytes));
        var start = SpaceState.Start(id, 0, default, [seed], [origin]);
        var create = new EpochChange.Create(settings, creator, MemberKeys.Of(seed));
        var (entry, transcript) = Epoch(start, seed, create, now, entropy);
        return (entry, start with { Anchor = transcript });
    }

    /// <summary>The first change that is due, in the order of the reference; null if there is none.</summary>
    public static Duty? NextDuty(SpaceState state, TwoClocks now)
    {
        Invariant.Require(state is { IsSettled: true, Me: not null }, "only a settled member writes");
        var me = state.Me;
        if (me.Standing == Standing.Invited
            || (state.Settings is { IsForgetful: true }
                && (now.Latest - me.KeysSince).Duration() >= SpaceLimits.ForgetfulKeyLife))
        {
            return new Duty.ReplaceKeys();
        }
        var due = state.Members.FirstOrDefault(static one => one.Standing == Standing.Left)
            ?? state.Members.FirstOrDefault(one => me.IsAdmin && one.Standing == Standing.Invited
                && now.Earliest - one.KeysSince >= SpaceLimits.InvitationLife);
        return due is not null ? new Duty.Write(new EpochChange.Remove(due.Number))
            : SpaceReader.IsLastOfEpoch(state, state.Next) ? new Duty.Write(new EpochChange.Renew())
            : null;
    }

    /// <summary>Null if this device may write the change now.</summary>
    public static ChangeRefusal? Refusal(SpaceState state, EpochChange change)
        => Membership.Refusal(state, state.Self, change)
            ?? (change is EpochChange.Add { Standing: not Standing.Active }
                && state.Secrets.Count > SpaceLimits.EpochsToInviteMax ? ChangeRefusal.TooManyEpochs : null);

    /// <summary>An epoch entry. For new keys, the state must already have their seed.</summary>
    public static SpaceEntry Change(SpaceState state, EpochChange change, Instant now, Entropy entropy)
    {
        Invariant.Require(Refusal(state, change) is null, "a writer asks for the refusal first");
        return Epoch(state, SeedToWrite(state), change, now, entropy).Entry;
    }

    /// <param name="state">A state without a <see cref="NextDuty"/>.</param>
    /// <param name="floor">A floor to raise the present one to, if it is higher.</param>
    public static SpaceEntry Data(
        SpaceState state, ContentType type, byte[] content, TwoClocks now, Entropy entropy, long floor = 0,
        IReadOnlyList<Bytes32>? parts = null)
    {
        Invariant.Require(NextDuty(state, now) is null, "no data is written for a member who has left");
        Invariant.Require(content.Length <= SpaceLimits.ContentBytesMax, "the content fits into an entry");
        Invariant.Require(state.Settings is { Use: SpaceUse.Graph }
            ? floor > state.Floor == (type == ContentType.Snapshot)
            : floor == 0 || state.Settings is { CanBeTrimmed: true }, "the floor rises only where the space allows it");
        var header = new EntryHeader(
            EntryKind.Data, state.Next, Math.Max(floor, state.Floor), state.Previous, state.Keys.WriteKey, parts ?? []);
        var date = now.DateAfter(state.Members.Min(static one => one.KeysSince));
        return Close(state, header, new EntryBody(state.Self, date, (byte)type, content), SeedToWrite(state),
            state.Keys.Writer, entropy);
    }

    /// <summary>Encrypts and signs an entry, without checking any rule.</summary>
    public static SpaceEntry Close(
        SpaceState state, EntryHeader header, EntryBody body, byte[] seed, byte[] writerSeed, Entropy entropy)
    {
        var clear = Fields.Join(header.Write);
        var box = body.Close(state.Id, state.Transcript, clear, seed, state.Keys.Step().EntryKey, entropy);
        return SpaceEntry.Sign(state.Id, clear, box, writerSeed);
    }

    /// <summary>Builds an epoch entry, without checking that the member may write it.</summary>
    public static (SpaceEntry Entry, Bytes32 Transcript) Epoch(
        SpaceState state, byte[] seed, EpochChange change, Instant now, Entropy entropy)
    {
        var secret = entropy(Kdf.KeyBytes);
        var members = Membership.After(state.Members, state.Next, state.Self, now, change);
        var content = EpochContent.Create(state, change, members, secret, entropy);
        var body = new EntryBody(state.Self, now, change.Type, content.Encode());
        var transcript = EpochKeys.NextTranscript(state.Transcript, state.Next, state.Previous, body);
        var keys = state.Keys.NextEpoch(state.Id, secret, transcript);
        var header = new EntryHeader(EntryKind.Epoch, state.Next, state.Floor, state.Previous, keys.WriteKey, []);
        var writer = state.Next == 0 ? keys.Writer : state.Keys.Writer;
        return (Close(state, header, body, seed, writer, entropy), transcript);
    }

    static byte[] SeedToWrite(SpaceState state)
    {
        var seed = state.OwnSeed;
        Invariant.Require(state.IsSettled && seed is not null, "a writer is settled, and has its member's seed");
        return seed;
    }
}
