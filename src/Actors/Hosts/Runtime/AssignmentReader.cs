using Akka.Event;
using QuilActors.Actors.Inspection;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Hosts;

namespace QuilActors.Actors.Hosts;

/// <param name="IsWhole">Whether it has all apps, and not only those that have changed.</param>
[Secret]
sealed record AssignmentRead(HostAssignment Assignment, bool IsWhole) : IDeadLetterSuppression;

/// <summary>Reads a host's assignment, and with a whole one also the members' addresses and settings. Make one read at
/// a time.</summary>
sealed class AssignmentReader(HostRuntime host)
{
    IReadOnlyList<MemberContact> _saved = host.Settings.Members;
    byte[]? _network;

    /// <param name="after">The revision that the host has reached; 0 for all apps.</param>
    /// <param name="inUse">The serials of the apps whose copies may be open.</param>
    /// <exception cref="Refusal">No member has answered, or the table has refused.</exception>
    public async Task<AssignmentRead> ReadAsync(long after, IReadOnlyList<long> inUse)
    {
        long[] copies = after == 0 ? [.. (await ListCopiesAsync()).Except(inUse)] : [];
        return await host.Members.TryEachAsync(prefersLeader: true, async session =>
        {
            var assignment = await ReadPagesAsync(session.Client, new(after, copies));
            // Only a member that reaches the majority is known to have a current list of the others.
            if (after == 0)
                Apply(await session.Client.ReadSettingsAsync(default));
            return new AssignmentRead(assignment, after == 0);
        });
    }

    /// <summary>Deletes the working copies of databases and volumes with these serials.</summary>
    public async Task DeleteCopiesAsync(Func<long, bool> isDispensable)
    {
        var ports = host.Settings.Databases;
        await ports.Files.DeleteAsync(isDispensable);
        if (ports.Volumes is { } volumes && (volumes.IsValueCreated || ports.HadVolumes))
            await volumes.Value.DeleteAsync(isDispensable);
    }

    static async Task<HostAssignment> ReadPagesAsync(MemberClient member, AssignmentRequest request)
    {
        var changed = new SortedDictionary<string, DeployedApp>(StringComparer.Ordinal);
        while (true)
        {
            var page = HostAssignment.Read((await member.CallAsync(HostedCalls.Assignment(request), default)).Answer);
            foreach (var app in page.Apps.Changed)
                changed[app.Name] = app;
            request = request with { After = page.Apps.Revision };
            if (page.Apps.HasMore)
                continue;
            var current = changed.Values.Where(app => page.Apps.Names!.Contains(app.Name));
            return page with { Apps = page.Apps with { Changed = [.. current] } };
        }
    }

    static bool AreEqual(MemberContact one, MemberContact other)
        => (one.Key, one.Name) == (other.Key, other.Name) && one.Addresses.SequenceEqual(other.Addresses);

    async Task<SortedSet<long>> ListCopiesAsync()
    {
        var found = new SortedSet<long>();
        await DeleteCopiesAsync(serial =>
        {
            found.Add(serial);
            return false;
        });
        return found;
    }

    void Apply(MemberSettings settings)
    {
        if (_network is null || !_network.AsSpan().SequenceEqual(settings.Network))
            host.Settings.OnNetwork?.Invoke(settings.Network);
        _network = settings.Network;
        host.Members.Follow(settings.Members);
        MemberContact[] members = [.. host.Members.All.Select(static one => one.Contact)];
        if (members.Length == _saved.Count && members.Zip(_saved, AreEqual).All(static isEqual => isEqual))
            return;
        try
        {
            host.Settings.SaveMembers(members);
            _saved = members;
        }
        catch (IOException failure)
        {
            host.Scope.System.Log.Warning("the members' addresses cannot be saved: {0}", failure.Message);
        }
    }
}
