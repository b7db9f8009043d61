using Akka.Actor;
using QuilActors.Actors.Apps;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Hosts;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Hosts;

/// <summary>What a host knows of one member. Its <see cref="MemberLinkActor"/> connects it.</summary>
sealed class MemberLink(MemberContact contact)
{
    public Bytes32 Key { get; } = contact.Key;

    public MemberContact Contact { get; set; } = contact;

    /// <summary>The address that has answered last. The member need not know it, as when a port is forwarded.</summary>
    public Multiaddr? Reached { get; set; }

    /// <summary>Null unless the member has admitted the host.</summary>
    public MemberSession? Session { get; set; }

    /// <summary>Why the last attempt or connection has ended.</summary>
    public Refusal? Ended { get; set; }

    /// <summary>When it last failed a request, by the monotonic clock.</summary>
    public TimeSpan FailedAt { get; set; } = TimeSpan.MinValue;
}

sealed record MemberSession(MemberLink Link, IHostConnection Connection, MemberClient Client);

/// <summary>The members as a host sees them, and the choice of the one that gets a request. Thread-safe.</summary>
sealed class MemberLinks(ActorSystem system, HostRuntimeSettings settings) : IMachines
{
    /// <summary>A leader that has lost its majority may still claim to lead.</summary>
    static readonly TimeSpan DistrustTime = TimeSpan.FromSeconds(3);

    /// <summary>A member that answers again after a silence notifies nobody.</summary>
    static readonly TimeSpan Recheck = TimeSpan.FromMilliseconds(500);

    readonly ChangeSignal _changes = new(system);
    volatile MemberLink[] _all = [.. settings.Members.Select(static one => new MemberLink(one))];

    public Bytes32 Self => settings.Self;

    public IReadOnlyList<MemberLink> All => _all;

    /// <summary>The host cannot tell whether a member that answers has one.</summary>
    public bool HasMajority => Responsive.Any();

    IEnumerable<MemberSession> Responsive
        => _all.Select(static one => one.Session).OfType<MemberSession>().Where(static one => one.Client.IsResponsive);

    /// <summary>A host forwards no request.</summary>
    public bool IsConnected(Bytes32 key) => key == Self;

    public string NameOf(Bytes32 key) => key == Self ? settings.Name : key.ToShortString();

    public void OnConnected() => _changes.Notify();

    /// <summary>Takes over the list of a member that has just reached a majority. It has one caller at a time.
    /// </summary>
    public void Follow(IReadOnlyList<MemberContact> members)
    {
        if (members.Count > 0)
            _all = [.. members.Select(Merge)];
    }

    /// <summary>The member that answers and has failed least recently. Hosts spread over those that are equal.
    /// </summary>
    /// <param name="prefersLeader">For a table call, which then needs no further hop.</param>
    public MemberSession? Choose(bool prefersLeader, IReadOnlyCollection<MemberLink>? excluded = null)
    {
        var trustedUntil = _changes.Now - DistrustTime;
        return Responsive.Where(one => excluded?.Contains(one.Link) != true).MinBy(one => (
            !(prefersLeader && one.Client.IsLeader && one.Link.FailedAt < trustedUntil), one.Link.FailedAt,
            one.Link.Key.Prefix ^ Self.Prefix));
    }

    /// <summary>Tries each member at most once, and first waits for one as long as a member waits for a leader.
    /// </summary>
    /// <param name="request">Throws a <see cref="Refusal"/>. Another member is tried if it is unavailable or full.
    /// </param>
    public async Task<T> TryEachAsync<T>(bool prefersLeader, Func<MemberSession, Task<T>> request)
    {
        var (tried, session) = (new List<MemberLink>(), await AwaitMemberAsync(prefersLeader));
        while (true)
        {
            try
            {
                return await request(session);
            }
            catch (Refusal refusal) when (refusal.Code is Refusal.Unavailable or Refusal.DiskFull)
            {
                Blame(session);
                tried.Add(session.Link);
                if (Choose(prefersLeader, tried) is not { } next)
                    throw;
                session = next;
            }
        }
    }

    /// <summary>For a request that must not be repeated here. The next one goes to another member.</summary>
    public async Task<T> TryOneAsync<T>(Func<MemberSession, Task<T>> request)
    {
        var session = await AwaitMemberAsync(prefersLeader: false);
        try
        {
            return await request(session);
        }
        catch (Refusal refusal) when (refusal.Code == Refusal.Unavailable)
        {
            Blame(session);
            throw;
        }
    }

    public void Blame(MemberSession session) => session.Link.FailedAt = _changes.Now;

    async ValueTask<MemberSession> AwaitMemberAsync(bool prefersLeader)
    {
        for (var deadline = _changes.Now + RequestRouter.LeaderWaitMax; _changes.Now < deadline;)
        {
            if (Choose(prefersLeader) is { } session)
                return session;
            await _changes.UntilAsync(() => HasMajority, Recheck);
        }
        throw new Refusal(Refusal.Unavailable, "this host reaches no member; nothing was changed");
    }

    MemberLink Merge(MemberContact listed)
    {
        if (Array.Find(_all, one => one.Key == listed.Key) is not { } link)
            return new(listed);
        var addresses = listed.Addresses.Count > 0 ? listed.Addresses : link.Contact.Addresses;
        link.Contact = listed with
        {
            Addresses = link.Reached is { } reached ? [.. addresses.Prepend(reached).Distinct()] : addresses,
        };
        return link;
    }
}
