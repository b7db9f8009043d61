using System.Diagnostics;
using System.Security.Cryptography;
using Npgsql;
using QuilActors.Storage.Journal;
using QuilActors.Storage.Placement;
using QuilActors.Storage.Ports;

namespace QuilActors.Storage.Postgres;

/// <summary>Leases shared by several machines, stored in the journal's database and timed by its clock. A shard is free
/// when its lease expired or was released, or its holder's session ended. A takeover retries until the old holder has
/// no open transaction.</summary>
sealed class PostgresPlacement : IShardPlacement, IAsyncDisposable
{
    const int MachineCharsMax = 32;

    const string Now = "(extract(epoch FROM clock_timestamp()) * 1000)::bigint";

    // A dead holder's advisory lock is free; the probe holds it only for this statement. A lease reserved for a machine
    // has an owner without a process id: "machine/".
    const string Take = $"""
        WITH free AS (
          SELECT shard_id FROM shard_lease
          WHERE shard_id = $1 AND (expires <= {Now} OR owner = $2 OR CASE WHEN owner LIKE '%/'
            THEN owner = regexp_replace($2, '[^/]*$', '')
            ELSE pg_try_advisory_xact_lock(hashtextextended(owner, 0)) END)
          FOR UPDATE SKIP LOCKED)
        UPDATE shard_lease AS l SET epoch = l.epoch + 1, owner = $2, expires = {Now} + $3
        FROM free WHERE l.shard_id = free.shard_id RETURNING l.epoch
        """;

    const string TakeFirst = $"""
        INSERT INTO shard_lease(shard_id, epoch, owner, expires) VALUES($1, 1, $2, {Now} + $3)
        ON CONFLICT DO NOTHING RETURNING epoch
        """;

    // Commits asynchronously, since the disk may stall for seconds. That is safe: a server crash ends all sessions, and
    // the leases with them.
    const string Prolong = $"""
        UPDATE shard_lease AS l SET expires = {Now} + $3
        FROM unnest($1::integer[], $2::bigint[]) AS held(shard_id, epoch), {PostgresSessions.AsyncCommit}
        WHERE l.shard_id = held.shard_id AND l.epoch = held.epoch RETURNING l.shard_id
        """;

    // Only the node's lease is reserved for a successor; its holder decides where the shards run.
    const string GiveBack = $"""
        WITH free AS (
          UPDATE shard_lease SET owner = CASE WHEN shard_id < 0 THEN $3 ELSE $1 END,
            expires = CASE WHEN $3 = $1 OR shard_id >= 0 THEN 0 ELSE {Now} + $4 END
          WHERE owner = $1 AND shard_id = ANY($2) RETURNING shard_id)
        SELECT pg_notify('{LeaseSession.Channel}', shard_id::text) FROM free
        """;

    static readonly long _length = (long)LeaseTimes.Length.TotalMilliseconds;

    readonly PostgresSessions _sessions;
    readonly LeaseSession _session;
    readonly string _owner;
    readonly HeldLeases _held = new();
    readonly Timer _expiryTimer;
    readonly Timer _renewalTimer;
    Task _renewal = Task.CompletedTask;
    string _successor;

    PostgresPlacement(PostgresSessions sessions, LeaseSession session, string owner)
    {
        (_sessions, _session, _owner, _successor) = (sessions, session, owner, owner);
        _expiryTimer = new Timer(static self => ((PostgresPlacement)self!).OnExpiryTimer(), this, -1, -1);
        _renewalTimer = new Timer(
            static self
                => ((PostgresPlacement)self!).OnRenewalTimer(), this, LeaseTimes.RenewEvery, LeaseTimes.RenewEvery);
    }

    static TimeSpan Clock => Stopwatch.GetElapsedTime(0);

    /// <summary>Connects as a new lease holder.</summary>
    /// <param name="store">The journal that stores the leases; it must outlive the placement.</param>
    /// <param name="machine">The holder's display name, truncated to 32 characters.</param>
    /// <param name="standsBy">Whether it counts among <see cref="StandingBy"/>.</param>
    /// <exception cref="JournalFaultException">The server cannot be reached or refuses.</exception>
    public static async Task<PostgresPlacement> Open(PostgresStore store, string machine, bool standsBy = true)
    {
        // Two starts on one machine are two holders.
        var name = machine.Replace('/', '-');
        var owner = $"{name[..Math.Min(name.Length, MachineCharsMax)]}/"
            + RandomNumberGenerator.GetHexString(8, lowercase: true);
        return new PostgresPlacement(store.Sessions, await LeaseSession.Open(store.Sessions, owner, standsBy), owner);
    }

    /// <inheritdoc />
    /// <exception cref="JournalFaultException">The server cannot be reached or refuses.</exception>
    public async ValueTask<Lease> Acquire(ShardId shard, CancellationToken cancel)
    {
        while (true)
        {
            cancel.ThrowIfCancellationRequested();
            var begun = Clock;
            var epoch = await TryTake(shard);
            if (epoch is { } taken)
            {
                var lease = _held.Add(shard, taken, _owner, begun);
                ArmExpiryTimer();
                return lease;
            }
            await _session.Wait(LeaseTimes.RetryEvery, cancel);
        }
    }

    /// <inheritdoc />
    public async ValueTask<bool> Renew()
    {
        var begun = Clock;
        // After the process was frozen, this may run before the expiry timer does.
        _held.Expire(begun);
        var held = _held.All;
        if (held.Count == 0)
            return true;
        try
        {
            var prolonged = await _sessions.Run(connection => Read(connection, Prolong,
                held.Select(static l => l.Shard.Number).ToArray(), held.Select(static l => l.Epoch).ToArray(),
                _length));
            _held.Renewed(held, prolonged.Select(static shard => new ShardId(shard)).ToHashSet(), begun);
            ArmExpiryTimer();
            return prolonged.Count == held.Count;
        }
        catch (JournalFaultException)
        {
            // The next renewal may succeed; otherwise the leases expire.
            return false;
        }
    }

    /// <inheritdoc />
    public async ValueTask Release(Lease lease)
    {
        if (_held.Lose(lease))
            await Return([lease.Shard.Number]);
    }

    /// <summary>This holder's unique id: the part of the owner after the machine name.</summary>
    internal string Process => _owner[(_owner.IndexOf('/', StringComparison.Ordinal) + 1)..];

    /// <summary>Whether this holder ever lost its connection to the server.</summary>
    public bool WasCutOff => _session.HasBroken;

    /// <summary>The machines whose processes stand by for this journal.</summary>
    /// <exception cref="JournalFaultException">The server cannot be reached or refuses.</exception>
    public async Task<IReadOnlyList<string>> StandingBy()
        => await LeaseSession.Machines(_sessions, except: _owner);

    /// <summary>Names a successor. It may take the released lease at once; others must wait one lease
    /// duration.</summary>
    public void LeaveTo(string machine) => _successor = machine + "/";

    /// <summary>Releases all leases.</summary>
    public async ValueTask DisposeAsync()
    {
        int[] held = [.. _held.All.Select(static lease => lease.Shard.Number)];
        _held.LoseAll();
        await _renewalTimer.DisposeAsync();
        await _expiryTimer.DisposeAsync();
        if (held.Length > 0)
            await Return(held);
        await _session.DisposeAsync();
    }

    async Task Return(int[] shards)
    {
        try
        {
            await _sessions.Run(connection => Run(connection, GiveBack, _owner, shards, _successor, _length));
        }
        catch (JournalFaultException)
        {
            // Others must now wait for the lease to expire, as after a crash.
        }
    }

    // An unavailable server is treated like a held lease: the caller retries.
    async Task<long?> TryTake(ShardId shard)
    {
        try
        {
            return await Try(Take, shard) ?? await Try(TakeFirst, shard);
        }
        catch (JournalFaultException e) when (e.IsAway)
        {
            return null;
        }
    }

    Task<long?> Try(string sql, ShardId shard)
        => _sessions.Run(async connection => await Run(connection, sql, shard.Number, _owner, _length) as long?);

    void ArmExpiryTimer()
    {
        if (_held.LostAt is { } at)
            _expiryTimer.Change(at > Clock ? at - Clock : TimeSpan.Zero, Timeout.InfiniteTimeSpan);
    }

    void OnRenewalTimer()
    {
        // Keep at most one renewal in flight.
        if (_renewal.IsCompleted)
            _renewal = Renew().AsTask();
    }

    void OnExpiryTimer()
    {
        _held.Expire(Clock);
        ArmExpiryTimer();
    }

    static async Task<object?> Run(NpgsqlConnection connection, string sql, params object[] values)
    {
        await using var command = PostgresSessions.Command(connection, sql, values);
        return await command.ExecuteScalarAsync();
    }

    static async Task<List<int>> Read(NpgsqlConnection connection, string sql, params object[] values)
    {
        await using var command = PostgresSessions.Command(connection, sql, values);
        await using var reader = await command.ExecuteReaderAsync();
        var found = new List<int>();
        while (await reader.ReadAsync())
            found.Add(reader.GetInt32(0));
        return found;
    }
}
