using System.Reflection;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Hosts;
using static QuilActors.Protocols.Tests.Services.Hosts.HostedWorld;

namespace QuilActors.Protocols.Tests.Services.Hosts;

/// <summary>A host makes the calls that would do harm if they were forwarded unchanged.</summary>
public sealed class DishonestHostTests : HostedTest
{
    const string Fenced = AppLeases.Fenced, Outdated = ProcessCalls.Outdated, Invalid = Refusal.Invalid;

    DatabaseLease Lease => World.Lease(Shop);

    /// <summary>To list an action here, first make <see cref="HostRights"/> rebuild its request, and add its call to
    /// <see cref="MutatedHostCallTests"/>.</summary>
    [Fact]
    public void Only_the_listed_actions_reach_a_service()
    {
        const BindingFlags Static = BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic;
        var types = typeof(Call).Assembly.GetTypes();
        var constants = types.SelectMany(type => type.GetFields(Static))
            .Where(one => one.IsLiteral && one.GetRawConstantValue() is string { Length: <= HostedCalls.NameBytesMax })
            .ToLookup(one => one.Name is "Service" or nameof(Call.Inner), one => (string)one.GetRawConstantValue()!);
        var services = constants[true]
            .Union("sqs kms iam sts lease task scheduler ipc lambda app-actors app-triggers app-jobs".Split(' '))
            .ToList();
        var actions = types.SelectMany(type => type.GetMethods(Static)).Where(one => one.ReturnType == typeof(Call))
            .Select(one => one.Name)
            .Union(constants[false].Where(one => Input.IsName(one, 64, "") && char.IsUpper(one[0])))
            .Union(["SendMessage", "Decrypt", "CreateAccessKey", "AssumeRole", "Acquire"]).ToList();
        var (host, rows) = (Host, World.Rows);

        var admitted =
            from service in services
            from action in actions
            where World.Ask(host, Call.Of(service, action, [])).Code != Refusal.Denied
            select $"{service} {action}";

        Assert.Equal(MutatedHostCallTests.Listed, admitted.Order(StringComparer.Ordinal));
        Assert.Same(rows, World.Rows);
    }

    [Fact]
    public void A_stranger_and_a_removed_host_can_do_nothing()
    {
        var (host, key) = (Host, World.NextPrefix(Shop) + "0000");
        Call[] calls =
        [
            HostedCalls.Forward(host, DatabaseCalls.Append(new(Lease, World.NextBatch(Shop)))),
            HostedCalls.Forward(host, HostedCalls.Assignment(new(0))), HostedCalls.AdmitRead(host, key),
            HostedCalls.AdmitWrite(host, key, 1), HostedCalls.AdmitArchive(host, ArchiveOf(Shop)),
        ];
        Assert.All(calls, call => Assert.Throws<Refusal>(
            () => World.Transact(tx => tx.RunAs("app-shop", () => ServiceDispatcher.Respond(tx, call)))));

        World.Ask(PoolCalls.Remove(host)).Open();

        Assert.All(calls, call => Refused(HostedCalls.Removed, call));
        Refused(Refusal.Denied, HostedCalls.Forward(default, HostedCalls.Assignment(new(0))));
    }

    [Theory]
    [InlineData(Bank)]
    [InlineData(Office)]
    public void It_cannot_write_another_log_with_its_own_lease_or_with_that_of_the_other(string victim)
    {
        foreach (var lease in (DatabaseLease[])[Lease with { App = victim }, World.Lease(victim)])
        {
            Refused(Fenced, Host, DatabaseCalls.Append(new(lease, World.NextBatch(victim))));
            Refused(Fenced, Host, DatabaseCalls.Open(lease));
            Refused(Fenced, Host, DatabaseToolCalls.BeginSnapshot(lease, 1));
            Refused(Fenced, Host, DatabaseToolCalls.SetRead(new(victim, "reader", 0) { Lease = lease }));
        }
        Refused(Fenced, Host, DatabaseCalls.Open(Lease with { Serial = World.Lease(victim).Serial }));
        World.Ask(Host, DatabaseToolCalls.SetRead(new(victim, "../reader", 0) { Lease = Lease })).Open();
        Assert.EndsWith($"/{HistoryReads.Primary}", Assert.Single(World.Rows.Under("app-db-read/")).Key);
        World.AssertOthersUntouched();
    }

    [Fact]
    public void Only_the_primary_writes_and_only_with_the_current_token()
    {
        var (old, batch, draft) = (Lease, World.NextBatch(Shop), World.BeginSnapshot(Shop));
        var (snapshot, key) = (World.UploadSnapshot(Host, draft), World.NextPrefix(Shop) + "0000");
        foreach (var other in World.WebHosts.Except([Host]))
            AssertFenced(other);

        World.Ask(Host, ProcessCalls.Launch(World.Caller(Shop), 1)).Open();

        AssertFenced(Host);

        void AssertFenced(Wire.Bytes32 host)
        {
            Refused(Fenced, host, DatabaseCalls.Append(new(old, batch)));
            Refused(Fenced, host, DatabaseCalls.Append(new(old, null)));
            Refused(Fenced, host, DatabaseToolCalls.CommitSnapshot(new(old, draft, snapshot)));
            Refused(Fenced, HostedCalls.AdmitWrite(host, key, 1));
            Refused(Fenced, HostedCalls.AdmitSegment(host, HostedCalls.StoreSegment(old, 9).Input));
        }
    }

    [Theory]
    [InlineData(Bank)]
    [InlineData(Office)]
    [InlineData(Shop)]
    public void Without_a_role_it_reads_nothing_and_takes_no_token(string app)
    {
        var (host, caller, database) = (World.Bystander(), World.Caller(app), World.Database(app));
        Refused(Fenced, host, DatabaseCalls.Locate(app, new()));
        Refused(Fenced, host, DatabaseCalls.Read(database.Id, 0));
        Refused(Fenced, host, DatabaseToolCalls.Describe(app));
        Refused(Fenced, host, DatabaseCalls.ReportDamage(new(database, World.Newest(app), 0)));
        Refused(Fenced, HostedCalls.AdmitRead(host, World.NextPrefix(app) + "0000"));
        Refused(Refusal.Denied, HostedCalls.AdmitArchive(host, ArchiveOf(app)));
        Refused(Outdated, host, ProcessCalls.GetApp(caller));
        Refused(Outdated, host, ProcessCalls.Launch(caller, 1));
        Refused(Outdated, host, ProcessCalls.Report(caller, new(InstanceState.Stopped)));
        Refused(Outdated, host,
            ProcessCalls.ReportStandby(app, World.Plan(app).Standby?.Member ?? default, "", new(default)));
        Refused(Fenced, Host, DatabaseCalls.Read(World.Database(Bank).Id, 0));
    }

    [Fact]
    public void It_opens_tunnels_only_for_the_apps_that_it_runs_and_only_to_their_links()
    {
        World.Ask(ProcessCalls.Link(Shop, new(Bank, "site:80"))).Open();
        World.Ask(ProcessCalls.Link(Bank, new(Office))).Open();
        var (shop, bank) = (World.App(Shop), World.App(Bank));
        var linked = new LinkUse(Shop, shop.Serial, "site.bank.internal", 80);
        LinkUse[] forged =
        [
            linked with { Port = 22 }, linked with { Name = "bank.internal" }, linked with { Name = "office.internal" },
            linked with { Serial = bank.Serial }, new(Bank, bank.Serial, "office.internal", 80),
            new(Bank, bank.Serial, "site", 80), new(Office, World.App(Office).Serial, "web", 8080),
        ];

        Assert.True(MayOpen(Host, linked));
        Assert.All(forged, use => Assert.False(MayOpen(Host, use)));
        Assert.All([World.Standby(Shop), World.Bystander(), World.Primary(Bank)], host => Assert.False(
            MayOpen(host, linked)));

        var former = World.Transact(tx => HostRows.Find(tx, Host))!;
        World.Move(Shop, null).Open();
        World.Settle(Shop);
        Assert.False(LinkRules.MayKeep(former, World.App(Shop), linked));

        bool MayOpen(Wire.Bytes32 host, LinkUse use)
            => LinkRules.MayOpen(World.Transact(tx => HostRows.Find(tx, host))!, World.App(use.App), use);
    }

    [Fact]
    public void It_shares_only_a_plain_password_of_its_own_services_and_learns_only_those_of_its_links()
    {
        foreach (var (app, pool) in (ValueTuple<string, string>[])[("data", Web), ("other", Vault)])
        {
            World.Deploy(new() { Name = app, Process = Apps.LinkTests.Shop }, pool).Open();
            World.Settle(app);
        }
        var (host, caller) = (World.Primary("data"), World.Caller("data"));
        World.Ask(World.Primary("other"), ProcessCalls.SharePassword(World.Caller("other"), Marker)).Open();

        Refused(Invalid, host, ProcessCalls.SharePassword(caller, "a@evil.test/"));
        Refused(Outdated, host, ProcessCalls.SharePassword(World.Caller("other"), "mine"));
        Assert.DoesNotContain(Marker, Passwords());

        World.Ask(ProcessCalls.Link("data", new("other", "postgres"))).Open();
        Assert.Contains(Marker, Passwords());

        IEnumerable<string> Passwords()
            => World.Assignment(host).Apps.Changed.SelectMany(one => one.ServicePasswords.Values);
    }

    [Fact]
    public void An_instance_that_only_prepares_reads_no_data()
    {
        World.Move(Office, Web).Open();
        var host = World.Plan(Office).FirstCandidate()!.Member!.Value;
        World.Ask(HostedCalls.AdmitArchive(host, ArchiveOf(Office))).Open();
        Refused(Fenced, host, DatabaseCalls.Locate(Office, new()));
        Refused(Fenced, HostedCalls.AdmitRead(host, DatabaseObjects.PrefixOf(World.Database(Office).Id)));
    }

    [Fact]
    public void A_standby_cannot_act_as_the_primary()
    {
        var (standby, draft) = (World.Standby(Shop), World.BeginSnapshot(Shop));
        Refused(Outdated, standby, ProcessCalls.Launch(World.Caller(Shop), 1));
        Refused(Fenced, HostedCalls.AdmitWrite(standby, draft.Import + "0000", 1));
        Refused(AppCalls.Conflict, standby, DatabaseToolCalls.BeginImport(Shop));
        Refused(Fenced, Host, DatabaseToolCalls.BeginImport(Shop));
        World.Ask(standby, DatabaseToolCalls.Abandon(draft)).Open();
        Assert.Equal(draft, World.Transact(tx => DatabaseDeletions.Find(tx, draft)));
    }

    [Fact]
    public void An_edited_record_deletes_only_the_keys_of_the_draft()
    {
        var draft = World.BeginSnapshot(Shop);
        var edited = draft with { Import = DatabaseObjects.Prefix, To = 99, List = new("db/", 1, 1), Bytes = 1 << 30 };

        World.Ask(Host, DatabaseToolCalls.Abandon(edited)).Open();
        World.Ask(Host, DatabaseToolCalls.Abandon(World.ForeignDraft with { Database = draft.Database })).Open();
        Refused(Fenced, Host, DatabaseToolCalls.Abandon(World.ForeignDraft));

        var due = DatabaseToolCalls.Read<DatabaseGarbage>(World.Ask(DatabaseToolCalls.Collect(null))).Deletions;
        Assert.Equal([draft with { Due = World.Now, IsClaimed = true }], due);
        Refused(Fenced, HostedCalls.AdmitWrite(Host, draft.Import + "0000", 1));
        World.AssertOthersUntouched();
    }

    [Fact]
    public void It_cannot_touch_the_import_of_a_user()
    {
        var import = DatabaseToolCalls.Read<DatabaseDeletion>(World.Ask(DatabaseToolCalls.BeginImport(Shop)));
        foreach (var host in new[] { Host, World.Standby(Shop) })
        {
            Refused(Fenced, HostedCalls.AdmitWrite(host, import.Import + "0000", 1));
            World.Ask(host, DatabaseToolCalls.Abandon(import)).Open();
        }
        Assert.Equal(import, World.Transact(tx => DatabaseDeletions.Find(tx, import)));
    }

    [Fact]
    public void A_snapshot_gets_its_prefixes_from_its_draft_and_its_costs_from_the_log()
    {
        var (draft, foreign) = (World.BeginSnapshot(Shop), World.ForeignDraft.Import!);
        var (honest, previous) = (World.UploadSnapshot(Host, draft), World.Newest(Shop));

        World.Commit(draft with { Import = foreign }, honest with
        {
            Objects = honest.Objects with { Prefix = foreign },
            Source = 1,
            LogBytes = long.MaxValue,
            ReplayCost = long.MaxValue,
            Shared = honest.Shared! with
            {
                List = honest.Shared.List with { Prefix = DatabaseObjects.Prefix },
                EarlierBytes = long.MaxValue,
                LostFiles = "\n\t" + new string('\e', 9_000),
            },
        }).Open();

        var stored = previous.OwnBytes + honest.LogBytes - previous.LogBytes;
        var shared = honest.Shared with { EarlierBytes = stored, LostFiles = new(' ', 1_024) };
        Assert.Equal(honest with { StoredAt = World.Now, Shared = shared }, World.Newest(Shop));
    }

    [Fact]
    public void A_snapshot_must_be_of_a_position_in_the_log_and_of_what_was_uploaded()
    {
        var draft = World.BeginSnapshot(Shop);
        var honest = World.UploadSnapshot(Host, draft);
        var (at, shared) = (honest.Position, honest.Shared!);
        World.Append(Shop, World.NextBatch(Shop)).Open();
        SnapshotRow[] lies =
        [
            honest with { End = at with { Sequence = at.Sequence + 2 } },
            honest with { End = at with { Sequence = at.Sequence - 1 } },
            honest with { Position = at with { Time = long.MaxValue } },
            honest with { Position = at with { Time = long.MinValue } },
            honest with { End = at with { Image = new(4_096, 1, 0) } },
            honest with { Position = at with { Image = at.Image with { PageCount = int.MaxValue } } },
            honest with { Objects = honest.Objects with { Count = 9 } },
            honest with { Shared = shared with { NewBytes = 1 << 20 } },
            honest with { Shared = shared with { NewBytes = -1 } },
            honest with { Shared = shared with { Base = at.Sequence + 1 } },
            honest with { Shared = shared with { List = shared.List with { Bytes = 1 << 20 } } },
        ];
        Assert.All(lies, lie => Assert.Equal(Invalid, World.Commit(draft, lie).Code));
        var later = honest with { Position = World.Database(Shop).Head, End = null };
        Assert.Equal(AppCalls.Conflict, World.Commit(draft, later).Code);
        Refused(Invalid, Host, DatabaseToolCalls.BeginSnapshot(Lease, at.Sequence + 2));

        World.Upload(Host, draft.Import!, DatabaseLimits.ObjectBytesMax);
        var list = shared.List with { Count = HostedSnapshots.ListChunksMax + 1 };
        Assert.Equal(Invalid, World.Commit(draft, honest with { Shared = shared with { List = list } }).Code);
        World.Commit(draft, honest).Open();
    }

    [Fact]
    public void A_batch_names_only_objects_that_were_uploaded_for_it()
    {
        var (prefix, id) = (World.NextPrefix(Shop), World.Database(Shop).Id);
        var honest = World.Upload(Host, prefix);
        ChunkObjects[] lies =
        [
            honest with { Prefix = World.NextPrefix(Bank) },
            honest with { Prefix = DatabaseObjects.Upload(id, DatabaseObjects.Batch, 1, Lease.Token, Nonce) },
            honest with { Prefix = prefix + "../" },
            honest with { Count = 2 },
            honest with { Bytes = -1 },
            honest with { Count = 0 },
        ];
        Assert.All(lies, lie => Assert.Equal(Invalid, World.Append(Shop, World.NextBatch(Shop, 0, lie)).Code));

        var cost = World.Database(Shop).ReplayCost;
        World.Append(Shop, World.NextBatch(Shop, 0, honest) with { Pages = int.MaxValue }).Open();

        Assert.InRange(World.Database(Shop).ReplayCost - cost, 0, 3 * DatabaseLimits.ObjectBytesMax);
        var again = honest with { Prefix = World.NextPrefix(Shop) };
        Assert.Equal(Invalid, World.Append(Shop, World.NextBatch(Shop, 0, again)).Code);
    }

    [Fact]
    public void A_batch_cannot_claim_a_size_or_a_kind_that_the_app_does_not_have()
    {
        var image = World.NextBatch(Shop).Position.Image;
        Assert.Equal(Invalid, Claim(Shop, image with { PageCount = int.MaxValue }));
        Assert.Equal(Invalid, Claim(Shop, image with { Files = long.MaxValue }));
        Assert.Equal(Invalid, Claim(Shop, image with { PageSize = 512 }));
        Assert.Equal(Invalid, Claim(Notes, image));

        string Claim(string app, DatabaseImage claimed)
        {
            var batch = World.NextBatch(app);
            return World.Append(app, batch with { Position = batch.Position with { Image = claimed } }).Code;
        }
    }

    [Fact]
    public void A_migration_is_checked_like_any_batch()
    {
        World.Ask(ProcessCalls.Restart(Notes)).Open();
        World.Settle(Notes, switches: false);
        World.Launch(Notes);
        var foreign = new ChunkObjects(World.NextPrefix(Bank), 0, 0);

        Assert.Equal(Fenced, Switch(new(World.Lease(Bank), World.NextBatch(Bank))).Code);
        Assert.Equal(Invalid, Switch(new(World.Lease(Notes), World.NextBatch(Notes, 0, foreign))).Code);
        var honest = new DatabaseRound(World.Lease(Notes), World.NextBatch(Notes));
        Switch(honest).Open();
        Switch(honest).Open();

        Assert.Equal(honest.Batch!.Position.Sequence, World.Database(Notes).Head.Sequence);
        Assert.Equal(HostedInstances.TextCharsMax,
            World.Transact(tx => ProcessRows.LastOutcome(tx, honest.Lease.Serial))!.Note!.Length);

        Answer Switch(DatabaseRound round)
            => World.Ask(World.Primary(Notes),
                ProcessCalls.Switch(World.Caller(Notes), round.Encode(), new('n', 9_000)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Whatever_it_writes_during_a_move_marks_the_history_as_hosted(bool isBatch)
    {
        World.Move(Office, Web).Open();
        World.Settle(Office, switches: false);
        World.Launch(Office);
        var (draft, snapshot) = (World.BeginSnapshot(Office), World.Database(Office).SnapshotOf(ChunkObjects.None));

        World.Ask(World.Primary(Office), isBatch
            ? DatabaseCalls.Append(new(World.Lease(Office), World.NextBatch(Office)))
            : DatabaseToolCalls.CommitSnapshot(new(World.Lease(Office), draft, snapshot))).Open();

        Assert.True(World.Database(Office).WasHosted);
    }

    [Fact]
    public void It_writes_no_segment_and_no_key_but_those_of_its_next_batch_and_its_draft()
    {
        var (database, draft) = (World.Database(Shop), World.BeginSnapshot(Shop).Import);
        string[] prefixes =
        [
            Key(DatabaseObjects.Segment, 1), Key(DatabaseObjects.Snapshot, 1), Key(DatabaseObjects.Batch, 0),
            Key(DatabaseObjects.Batch, 2), draft + "other/", World.NextPrefix(Shop) + "deep/", World.NextPrefix(Bank),
            World.ForeignDraft.Import!, AppNames.FilePrefix, DatabaseObjects.Prefix,
            World.NextPrefix(Shop)[..^2] + "x/",
        ];
        Assert.All(prefixes, prefix => Refused(Fenced, HostedCalls.AdmitWrite(Host, prefix + "0000", 1)));
        Refused(Invalid, HostedCalls.AdmitWrite(Host, draft + "name", 1));
        Refused(Invalid, HostedCalls.AdmitWrite(Host, draft + "0000", DatabaseLimits.ObjectBytesMax + 1));
        Refused(Refusal.Denied, Host, DatabaseCalls.AddSegment(Lease, new("absent", database.Id, 2, 2, 0, 1)));
        Refused(Refusal.Denied, Host, HostedCalls.AdmitWrite(Host, draft + "0000", 1));

        string Key(string kind, long ahead)
            => DatabaseObjects.Upload(database.Id, kind, database.Head.Sequence + ahead, Lease.Token, Nonce);
    }

    [Fact]
    public void It_reads_and_lists_only_within_its_histories()
    {
        var own = DatabaseObjects.PrefixOf(World.Database(Shop).Id);
        World.Ask(HostedCalls.AdmitRead(World.Standby(Shop), own)).Open();
        string[] keys = ["", "db/", own[..^1], own + "../x", "xx" + own[2..], own + new string('a', 300), "files/a"];
        Assert.All(keys.Append(World.NextPrefix(Bank)), key => Refused(Fenced, HostedCalls.AdmitRead(Host, key)));
    }

    [Fact]
    public void A_report_of_damage_ends_with_the_next_snapshot()
    {
        var database = World.Database(Shop);
        var claimed = database with { Head = database.Head with { Sequence = long.MaxValue } };
        World.Ask(World.Standby(Shop), DatabaseCalls.ReportDamage(new(claimed, World.Newest(Shop), 0))).Open();
        Assert.Equal(database.Head.Sequence, World.Database(Shop).DamagedUpTo);
    }

    [Fact]
    public void What_an_instance_reports_is_bounded_and_names_the_true_host()
    {
        var (host, caller) = (Host, World.Caller(Shop) with { Node = "n1", Member = World.Standby(Shop) });
        var status = new InstanceStatus(InstanceState.Crashed)
        {
            Error = $"{new string('A', 5_000)}: x",
            Completed = "site absent site",
            Restarts = -1,
            IsInService = true,
        };
        World.Ask(host, ProcessCalls.Report(caller, status)).Open();
        var stored = World.Plan(Shop).Primary()!.Status;
        Assert.Equal((Refusal.Failed, HostedInstances.TextCharsMax, "site", 0, false), (
            InstanceBackoff.CodeOf(stored.Error), stored.Error!.Length, stored.Completed,
            stored.Restarts, stored.IsInService));

        Refused(Invalid, host, ProcessCalls.Report(caller, new((InstanceState)99)));
        Refused(Invalid, host, ProcessCalls.Report(caller, new(InstanceState.Declined)));
        World.Ask(host, ProcessCalls.Report(caller, new(InstanceState.Declined) { Error = "No: \e[2J" })).Open();
        var decline = Assert.Single(World.Plan(Shop).Declines);
        Assert.Equal((host, World.Assignment(host).Name, "No:  [2J"), (decline.Member, decline.Node, decline.Reason));
    }

    [Fact]
    public void The_output_of_a_failed_rollout_is_bounded()
    {
        World.Ask(ProcessCalls.Restart(Notes)).Open();
        var caller = ProcessRequest.Of(Notes, World.Plan(Notes).FirstCandidate()!, "");
        var lines = Enumerable.Repeat(new string('x', 2_000), 200).ToList();

        World.Ask(caller.Member, ProcessCalls.Report(caller, new(InstanceState.Crashed), lines)).Open();

        var output = World.Transact(tx => ProcessRows.LastOutcome(tx, World.Lease(Notes).Serial))!.Output;
        Assert.Equal(HostedInstances.LinesMax * HostedInstances.TextCharsMax, output.Sum(line => line.Length));
        Refused(Invalid, caller.Member, ProcessCalls.Report(caller, new(default), [.. lines, .. lines]));
    }
}
