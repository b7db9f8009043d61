using System.Security.Cryptography;
using QuilActors.Actors;
using QuilActors.Actors.Hosts;
using QuilActors.Crypto.Sodium;
using QuilActors.Host.Net;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Hosts;
using QuilActors.Protocols.Services.Joining;
using QuilActors.Protocols.Wire;

namespace QuilActors.Host.Hosts;

/// <summary>What a join would do.</summary>
/// <param name="Known">The name under which the network knows this machine; null if it becomes a new host.</param>
/// <param name="Former">The host in its folder, if the network has removed it or does not know it.</param>
sealed record HostJoinPlan(string Pool, string? Known, string? Former);

/// <summary>Fills the folder of a host. Its key is stored before a token binds to it, so a join can be repeated after
/// any step.</summary>
sealed class JoiningHost
{
    static readonly TimeSpan AnswerMax = TimeSpan.FromSeconds(30);

    readonly HostHome _home;
    readonly JoinToken _token;
    readonly HostState? _state;
    NodeIdentity _identity;

    /// <exception cref="SetupException">The folder belongs to another network.</exception>
    public JoiningHost(HostHome home, JoinToken token)
    {
        (_home, _token, _state) = (home, token, home.ReadState());
        if (_state is not null && _state.Network != token.Network)
        {
            throw new SetupException($"this machine is {_state.Name} of another network",
                $"run `quil host rm {_state.Name}` there, stop this host, and move {home.Layout.Folder} away",
                SetupFault.Conflict);
        }
        _identity = HasKey ? NodeKeys.Read("joining", home.Layout.KeyFile) : NewIdentity();
    }

    /// <summary>The rest of the join needs no token, so it may outlast it.</summary>
    public bool HasClaimed => HasKey && _state?.Token == _token.Hash;

    /// <summary>The network's time in its last answer; null if it has told none.</summary>
    public Instant? NetworkTime { get; private set; }

    bool HasKey => File.Exists(_home.Layout.KeyFile);

    /// <summary>Changes nothing, here or in the network.</summary>
    /// <exception cref="Refusal">The token is not valid, or no member could serve it.</exception>
    public async Task<HostJoinPlan> CheckAsync(CancellationToken cancel)
    {
        try
        {
            var (name, pool) = await PresentAsync(onlyChecks: true, cancel);
            if (name.Length > 0 || _state is null)
                return new(pool, name.Length > 0 ? name : null, Former: null);
        }
        catch (Refusal refusal) when (refusal.Code == HostedCalls.Removed)
        {
            // A removed key never joins again.
        }
        // After a restore, its copies may be ahead of the network's histories, so nothing of it is used again.
        _identity = NewIdentity();
        return new((await PresentAsync(onlyChecks: true, cancel)).Pool, Known: null, _state?.Name ?? "a removed host");
    }

    /// <summary>The host's process must not be running.</summary>
    /// <param name="plan">From <see cref="CheckAsync"/>.</param>
    /// <param name="onSetAside">Gets the place to which the files of a former host have moved.</param>
    /// <exception cref="Refusal">The token is not valid, or no member could serve it.</exception>
    public async Task ClaimAsync(HostJoinPlan plan, Action<string> onSetAside, CancellationToken cancel)
    {
        if (plan.Former is not null)
            onSetAside(_home.SetAside());
        if (!HasKey)
            SecretFile.WriteKey(_home.Layout.KeyFile, _identity.Seed.Span);
        var (name, _) = await PresentAsync(onlyChecks: false, cancel);
        var saved = _home.ReadState()?.Contacts() ?? [];
        var contacts = _token.Contacts.Select(static one => new MemberContact(one.Key, NameOf(one.Key), one.Addresses));
        _home.Write(new HostState(HostState.CurrentFormat, _token.Network, name, _token.Hash, [])
            .With(contacts.UnionBy(saved, static one => one.Key)));
    }

    static string NameOf(Bytes32 member) => NodeIdentity.AddressOf(member).ToShortString();

    static NodeIdentity NewIdentity()
        => NodeKeys.Identity("joining", RandomNumberGenerator.GetBytes(Ed25519.SeedBytes));

    async Task<HostWelcome> PresentAsync(bool onlyChecks, CancellationToken cancel)
    {
        await using var transport = PeerClient.TransportOf(_identity);
        await using var dialer = new HostDialer(transport);
        var failures = new List<string>();
        Refusal? busy = null;
        foreach (var (key, address) in _token.Contacts.SelectMany(one => one.Addresses, (one, at) => (one.Key, at)))
        {
            try
            {
                var welcome = await PresentAsync(dialer, key, address, onlyChecks, cancel);
                NetworkTime = welcome.Time;
                return welcome;
            }
            catch (Refusal refusal) when (refusal.Code == Refusal.Unavailable)
            {
                busy = refusal;
            }
            catch (IOException failure)
            {
                failures.Add($"{address.Host} port {address.Port}: {failure.Message}");
            }
        }
        throw busy ?? new Refusal(Refusal.Unavailable,
            $"no member that the token names is in reach ({string.Join(", ", failures).Replace(';', ',')}); "
            + "check that the servers run and that this machine may connect to that port, and repeat this command");
    }

    async Task<HostWelcome> PresentAsync(
        HostDialer dialer, Bytes32 member, Multiaddr address, bool onlyChecks, CancellationToken cancel)
    {
        var connection = await dialer.DialAsync(member, address, cancel);
        var running = connection.RunAsync(static (_, _, _) => Task.CompletedTask);
        try
        {
            return await HostJoining.JoinAsync(connection, _token, onlyChecks, cancel).WaitAsync(AnswerMax, cancel);
        }
        catch (TimeoutException)
        {
            throw new IOException($"no answer within {AnswerMax.TotalSeconds:0} s");
        }
        finally
        {
            connection.Close("the token was presented");
            await running;
        }
    }
}
