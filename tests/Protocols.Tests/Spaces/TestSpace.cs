using System.Text;
using QuilActors.Protocols.Spaces;
using QuilActors.Protocols.Wire;
using QuilActors.Tests.Shared;

namespace QuilActors.Protocols.Tests.Spaces;

/// <summary>A device of one member, which has read a prefix of a <see cref="TestSpace"/>.</summary>
sealed class TestDevice(SpaceState start)
{
    public SpaceState Start { get; } = start;

    public SpaceState State { get; set; } = start;

    public List<OpenedEntry> Seen { get; } = [];

    public IEnumerable<string> Texts => Seen.Where(static one => one.Type == ContentType.Text)
        .Select(static one => Encoding.UTF8.GetString(one.Content));
}

/// <summary>One space on an honest relay, with a clock and seeded randomness.</summary>
sealed class TestSpace
{
    public static readonly SpaceSettings Chat = new(SpaceUse.Chat, false, TimeSpan.Zero, "club");
    public static readonly SpaceSettings TrimmedChat = Chat with { Keep = TimeSpan.FromDays(30) };
    public static readonly SpaceSettings Forgetful = TrimmedChat with { IsForgetful = true };
    public static readonly SpaceSettings Graph = new(SpaceUse.Graph, false, TimeSpan.Zero, "diary");
    public static readonly SpaceSettings Personal = new(SpaceUse.Personal, false, TimeSpan.Zero, "personal");

    public TestSpace(SpaceSettings settings, int seed = 1)
    {
        Entropy = new SeededBytes(seed).Next;
        var (entry, start) = SpaceWriter.Create(settings, "ann", Now, Entropy);
        (Id, Creator) = (start.Id, new TestDevice(start));
        Append(Creator, entry);
    }

    public Entropy Entropy { get; }

    public Instant Now { get; set; } = Instant.FromUnixMilliseconds(1_800_000_000_000);

    public SpaceId Id { get; }

    public TestDevice Creator { get; }

    /// <summary>All entries, including the trimmed ones.</summary>
    public List<SpaceEntry> Log { get; } = [];

    public RelayHead? Head => Log.Count == 0 ? null : RelayHead.After(Log[^1]);

    public RelayPage Page(long from) => new(Log.Count, Head!.Floor, Head.Hash, 0, 0, [.. Log.Skip((int)from)
        .Where(one => !RelayRules.IsTrimmed(one.Header, Head.Floor)).Select(static one => one.Bytes)]);

    /// <returns>Why the device did not reach the end, or null. It keeps only what is settled.</returns>
    public static ReadResult? Sync(TestDevice device, RelayPage page)
    {
        var (state, held) = (device.State, new List<OpenedEntry>());
        foreach (var bytes in page.Entries)
        {
            var result = SpaceReader.Read(state, bytes, page.Floor);
            if (result is not ReadResult.Read read)
                return result;
            state = read.State;
            if (read.Entry.FollowsGap)
                held.RemoveAll(static one => one.Change is null);
            held.Add(read.Entry);
            if (!state.IsSettled)
                continue;
            device.State = state;
            device.Seen.AddRange(held);
            held.Clear();
        }
        return SpaceReader.FaultAtEnd(state, page) is { } fault ? new ReadResult.Stopped(fault) : null;
    }

    public ReadResult? Sync(TestDevice device) => Sync(device, Page(device.State.Next));

    public SpaceState AtEnd(TestDevice device)
    {
        Assert.Null(Sync(device));
        return device.State;
    }

    public void Append(TestDevice author, SpaceEntry entry)
    {
        Assert.Null(RelayRules.Refusal(Id, Head, entry));
        Log.Add(entry);
        Assert.True(Sync(author) is null or ReadResult.Ended);
    }

    public void Change(TestDevice author, EpochChange change)
        => Append(author, SpaceWriter.Change(AtEnd(author), change, Now, Entropy));

    public byte[] Replace(TestDevice device, bool cancelsInvitations = false)
    {
        var seed = Entropy(MemberKeys.SeedBytes);
        device.State = AtEnd(device).WithSeed(seed);
        Change(device, new EpochChange.Replace(MemberKeys.Of(seed), cancelsInvitations));
        return seed;
    }

    public void DoDuties(TestDevice device)
    {
        while (SpaceWriter.NextDuty(AtEnd(device), Now) is { } duty)
        {
            if (duty is Duty.Write(var change))
                Change(device, change);
            else
                Replace(device);
        }
    }

    public void Write(
        TestDevice author, ContentType type, byte[] content, long floor = 0, IReadOnlyList<Bytes32>? parts = null)
    {
        DoDuties(author);
        Append(author, SpaceWriter.Data(author.State, type, content, Now, Entropy, floor, parts));
    }

    public void Send(TestDevice author, string text, long floor = 0)
        => Write(author, ContentType.Text, Encoding.UTF8.GetBytes(text), floor);

    /// <summary>Returns the guest as it comes out of its welcome.</summary>
    public TestDevice Invite(TestDevice admin, string name, bool isAdmin = false, Standing standing = Standing.Invited)
    {
        DoDuties(admin);
        var (secret, seed) = (WelcomeSecret.Create(WelcomePurpose.Join, Entropy), Entropy(MemberKeys.SeedBytes));
        Change(admin, new EpochChange.Add(standing, isAdmin, name, MemberKeys.Of(seed), secret.Name));
        return new TestDevice(secret.Open(secret.Close(WelcomeSecret.StateOfGuest(admin.State, seed), Entropy))!);
    }

    public TestDevice Join(TestDevice admin, string name, bool isAdmin = false)
    {
        var guest = Invite(admin, name, isAdmin);
        DoDuties(guest);
        return guest;
    }

    /// <summary>An epoch entry that no honest writer would build.</summary>
    public SpaceEntry Unchecked(TestDevice author, EpochChange change)
        => SpaceWriter.Epoch(AtEnd(author), author.State.OwnSeed!, change, Now, Entropy).Entry;

    /// <summary>A data entry that no honest writer would build.</summary>
    public SpaceEntry Unchecked(
        TestDevice author, Func<EntryHeader, EntryHeader>? header = null, Func<EntryBody, EntryBody>? body = null)
    {
        var state = AtEnd(author);
        var honest = new EntryHeader(EntryKind.Data, state.Next, state.Floor, state.Previous, state.Keys.WriteKey, []);
        var text = new EntryBody(state.Self, Now, (byte)ContentType.Text, "unchecked"u8.ToArray());
        return SpaceWriter.Close(state, header?.Invoke(honest) ?? honest, body?.Invoke(text) ?? text, state.OwnSeed!,
            state.Keys.Writer, Entropy);
    }

    public EpochChange.Add Newcomer(string name, Standing standing = Standing.Invited)
        => new(standing, false, name, MemberKeys.Of(Entropy(MemberKeys.SeedBytes)), default);
}
