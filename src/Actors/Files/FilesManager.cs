using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Ports;
using QuilActors.Actors.Shards;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Files.Buckets;
using QuilActors.Protocols.Files.Intents;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Files.Quotas;
using QuilActors.Protocols.Files.Uploads;
using QuilActors.Protocols.Files.Versions;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Files;

/// <summary>/user/os/files: manages buckets and objects, with a catalogue derived from the shards' atoms. Reads are
/// answered after the shards have caught up with a majority, or by another member; changes are ops in the shards. Each
/// upload is a child actor, and the child <c>shared-uploads</c> serves multipart uploads.</summary>
sealed class FilesManager : ReceiveActor, IInspectable
{
    /// <summary>Requests that wait for the shards; more are Busy.</summary>
    public const int WaitingMax = 1024;

    /// <summary>A change that was queued for longer is refused, since its client may have gone.</summary>
    static readonly TimeSpan QueueWaitMax = TimeSpan.FromSeconds(10);

    /// <summary>The most open uploads and part attempts; more are Busy. Finished ones do not count.</summary>
    public const int UploadsMax = 256;

    readonly ProjectionFollower<ObjectCatalog> _atoms;
    readonly IActorRef _garbage;
    readonly SortedDictionary<Bytes32, IActorRef> _uploads = [];
    readonly SortedDictionary<Bytes32, Bytes32> _written = [];
    readonly FinishedUploads _finished = new();
    readonly PerKeyQueue _changeQueue = new();
    readonly TimeGate _timeGate = new(Context.System, Context.Self);
    readonly SnapshotGate _snapshotGate = new(Context.Self);
    readonly RelayBuckets _relays = new(Context.System.EventStream);
    readonly IntentGate _intents;
    readonly ImportGate _imports;
    readonly HashSet<string> _changingLeases = [];
    readonly DistanceStatus _distance = DistanceStatus.Of(Context.System);
    readonly LevelStatus _level = LevelStatus.Of(Context.System);

    /// <summary>What each open upload has added to <see cref="_bytesHeld"/> since the last count.</summary>
    readonly Dictionary<Bytes32, long> _uncounted = [];
    readonly SortedDictionary<long, (IActorRef Sender, Action<IActorRef> Then, Instant Asked)> _waiting = [];
    FilesSettings _settings;
    ObjectCatalog _catalog;
    ShardClient _shards;
    long _tickets;
    int _smallPuts;

    /// <summary>The garbage collector's last count, plus the bytes uploaded through this node since.</summary>
    long _bytesHeld;

    /// <summary>The catalogue has everything that a majority had at this time.</summary>
    Instant _syncedAt;

    /// <summary>The monotonic time of the last change of any bucket that has a raised lease.</summary>
    TimeSpan _leasesSince;

    FilesManager(FilesSettings settings, Props? importer)
    {
        _settings = settings;
        _atoms = new(settings.Placement, settings.Indexes,
            new("catalog", static (known, index) => new ObjectCatalog(known.Find, index), Apply)
            {
                IsResident = IsResident,
            });
        _catalog = _atoms.Now;
        _shards = new ShardClient(settings.Shards, settings.Placement);
        _imports = new ImportGate(Self, importer is not null);
        if (importer is not null)
            Context.ActorOf(importer, "multipart");
        _garbage = Context.ActorOf(GarbageCollector.Props(settings), "garbage");
        _intents = new IntentGate(Context, subject => _catalog.Intents.ViewOf(subject, _atoms.Known), NewResolver);
        Receive<AtomsChanged>(message =>
        {
            OnAtoms(message);
            _intents.OnAtomsChanged();
        });
        Receive<IntentGate.Tick>(_intents.OnTick);
        Receive<SyncEnded>(OnSynced);
        Receive<CollectGarbage>(_garbage.Forward);
        Receive<ExpireObjects>(message => Lifecycle().Forward(message));
        Receive<Protocols.Admin.CheckRequest>(message => InBucket(message.Bucket, sender
            => Context.Reply(sender, () => ObjectCheck.RunAsync(_shards, _catalog, message))));
        Receive<GetStorageUse>(_garbage.Forward);
        Receive<GetFilesStatus>(_ => Sender.Tell(new FilesStatus((ulong)_catalog.ObjectCount, _catalog.BucketCount)
        { IsStarting = !_atoms.Known.AreHeard }));
        Receive<IQuotaRequest>(message => AfterSync(sender => ToQuotas(message, sender)));
        Receive<GetQuotaUse>(message => Quotas().Forward(message));
        Receive<ReserveQuota>(message => Quotas().Forward(message with { Wanted = WithReplaced(message.Wanted) }));
        Receive<ReleaseQuota>(message => Quotas().Forward(message));
        Receive<GetStaleness>(_ => TellStaleness());
        Buckets();
        Uploads();
        Parts();
        Objects();
        Changes();
    }

    /// <param name="importer">A child that adds multipart uploads to the shards, and reports
    /// <see cref="PendingImports"/>.</param>
    public static Props Props(FilesSettings settings, Props? importer = null)
        => NodeProps.Of(() => new FilesManager(settings, importer));

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["buckets"] = _catalog.Buckets().Select(bucket => bucket.Name),
        ["objects"] = _catalog.ObjectCount,
        ["index"] = _atoms.Origin,
        ["uploads"] = _uploads.Keys.Select(upload => upload.ToShortString()),
        ["shared multipart uploads"] = _catalog.Uploads.Count,
        ["uploads remembered"] = _finished.Count,
        ["requests waiting"] = _waiting.Count,
        ["changes waiting"] = _changeQueue.Waiting,
        ["open intents"] = _catalog.Intents.Count,
        ["requests waiting for intents"] = _intents.Count,
        ["settings"] = _settings,
    };

    protected override void PreStart()
    {
        _settings.Shards.Tell(_atoms.Subscription(Self));
        Context.System.EventStream.Subscribe(Self, typeof(ReadForwarded));
    }

    protected override void PostStop() => _atoms.Close();

    protected override bool AroundReceive(Receive receive, object message)
    {
        if (_snapshotGate.IsHolding && TryOvertake(message))
            return true;
        return _snapshotGate.Pass(message, Sender) is not { } next
            || _timeGate.Intercepts(next, Sender) || base.AroundReceive(receive, next);
    }

    // Neither a forwarded read nor its answer uses the catalog.
    bool TryOvertake(object message)
    {
        if (message is IForwardableRead read)
            SyncOrForward(read, mayForward: true, forwardsFirst: true);
        else if (message is SyncEnded { Answer: not null } answered)
            OnSynced(answered);
        else
            return false;
        return true;
    }

    void OnAtoms(AtomsChanged message)
    {
        var isOther = _atoms.Take(message);
        _catalog = _atoms.Now;
        if (!isOther)
            return;
        _settings = _settings with { Placement = _atoms.Known.Placement };
        _shards = new ShardClient(_settings.Shards, _settings.Placement);
        if (Context.Child(SharedUploadsActor.Name) is var uploads && !uploads.IsNobody())
            uploads.Tell(_settings.Placement);
    }

    static bool IsResident(AtomFact fact) => ObjectCatalog.IsResident(fact)
        || fact is { Alive: true, Content.TypeIri: Vocabulary.BucketEvent or UploadAtoms.UploadType };

    void Apply(ObjectCatalog catalog, AtomFact fact)
    {
        catalog.Apply(fact);
        _relays.OnFact(catalog, fact, _atoms.HasStarted);
        if (fact.Settings.ContainsKey(Vocabulary.WriteLease))
            _leasesSince = Context.System.Scheduler.HighResMonotonicClock;
        if (fact.Content.TypeIri == Vocabulary.BucketEvent && (fact.Alive || !Context.Child("events").IsNobody()))
        {
            var services = _settings.Services ?? Context.Parent;
            Child("events", () => BucketEventSender.Props(_settings, services)).Tell(fact);
        }
        else if (fact is { Alive: true, Content.TypeIri: UploadAtoms.UploadType })
        {
            SharedUploads();
        }
        else if (fact is { Alive: true, Content.TypeIri: StorageQuota.Type })
        {
            // Its stored index can be resumed only soon after the start.
            Quotas();
        }
        else if (fact.Settings.Count > 0 && fact.Settings.ContainsKey(Vocabulary.Lifecycle))
        {
            Lifecycle().Tell(new LifecycleActor.RulesChanged(_atoms.HasStarted ? 0 : catalog.ObjectCount));
        }
    }

    IActorRef Lifecycle() => Child("lifecycle", () => LifecycleActor.Props(_settings));

    IActorRef SharedUploads() => Child(SharedUploadsActor.Name, () => SharedUploadsActor.Props(_settings));

    IActorRef Quotas() => Child(QuotaActor.Name, () => QuotaActor.Props(_settings));

    void ToQuotas(IQuotaRequest request, IActorRef sender)
    {
        if (request is SetQuota { Quota: null } lift && _catalog.RulesOf(lift.Subject).Relay is not null)
            Fail(FilesError.InvalidSetting, $"{lift.Subject} relays private spaces, and needs a quota", sender);
        else
            Quotas().Tell(request, sender);
    }

    void ToMultipart(Bytes32 uploadId, object message)
    {
        if (_imports.AdmitsUpload(uploadId)) SharedUploads().Forward(message);
        else _imports.Hold(message, Sender);
    }

    // Spares the abort of a simple upload that has already ended a quorum read.
    bool MayBeMultipart(Bytes32 uploadId) => UploadAtoms.HasPrefix(uploadId) || !_imports.AdmitsUpload(uploadId)
        || !_atoms.HasStarted || _catalog.Uploads.Find(uploadId) is not null;

    static IActorRef Child(string name, Func<Props> props)
        => Context.Child(name) is var child && child.IsNobody() ? Context.ActorOf(props(), name) : child;

    void Buckets()
    {
        Receive<CreateBucket>(message =>
        {
            if (!ObjectRules.IsBucketName(message.Bucket))
            {
                Fail(FilesError.InvalidBucketName, $"'{message.Bucket}' is not a valid bucket name: use 3 to 63 "
                    + "lower-case letters, digits, '.' or '-', starting and ending with a letter or digit");
                return;
            }
            ChangeBucket(message.Bucket, message);
        });
        Receive<DeleteBucket>(message => ChangeBucket(message.Bucket, message));
        Receive<SetBucket>(message => ChangeBucket(message.Bucket, message));
        Receive<SetBucketTriggers>(message => ChangeBucket(message.Bucket, message));
        Receive<SetRelay>(message => ChangeBucket(message.Bucket, message));
        Receive<RaiseWriteLease>(message => ChangeBucket(message.Bucket, message));
        Receive<LowerWriteLease>(message => ChangeBucket(message.Bucket, message));
        Receive<LeaseChangeEnded>(message => { _changingLeases.Remove(message.Bucket); });
        Receive<GetWriteLease>(message => Sender.Tell(LeaseOf(message.Bucket)));
        Receive<PlanBucket>(plan => AfterSync(sender => _intents.When(
            IntentSubject.Of(plan.Bucket), IntentWait.Readable, sender,
            intents => sender.Tell(BucketWriter.Propose(plan, _catalog, intents, _settings.Placement)))));
        Receive<ConfirmBucket>(message => AfterSync(sender => IfBucket(message.Bucket, IntentWait.Closed, sender,
            _ => sender.Tell(BucketOps.InfoOf(_catalog, message.Bucket)))));
    }

    void Uploads()
    {
        Receive<BeginUpload>(message => Admit(message, small: null));
        Receive<PutSmallObject>(message => Admit(message.Begin, message));
        Receive<SmallPutEnded>(message =>
        {
            _written.Remove(message.Id);
            _smallPuts--;
            message.Sender.Tell(message.Answer);
        });
        Receive<BytesHeld>(message =>
        {
            _bytesHeld = message.Bytes;
            _uncounted.Clear();
        });
        Receive<StoreBlock>(message =>
        {
            if (!message.IsRepeated
                && _settings.Quota.RefuseBytes(_bytesHeld, message.Plaintext.Length) is { } refused)
            {
                Sender.Tell(refused);
                return;
            }
            if (!message.IsRepeated && _uploads.ContainsKey(message.UploadId))
            {
                var bytes = message.Plaintext.Length;
                _bytesHeld += bytes;
                _uncounted[message.UploadId] = _uncounted.GetValueOrDefault(message.UploadId) + bytes;
            }
            ToUpload(message.UploadId, message);
        });
        Receive<KeepUpload>(message => ToUpload(message.UploadId, message));
        Receive<CompleteUpload>(message => Complete(message.UploadId, message));
        Receive<CompletePart>(message => Complete(message.PartUploadId, message));
        Receive<AbortUpload>(message =>
        {
            if (_uploads.ContainsKey(message.UploadId) || !MayBeMultipart(message.UploadId))
                ToUpload(message.UploadId, message);
            else
                ToMultipart(message.UploadId, message);
        });
        Receive<UploadEnded>(message =>
        {
            // An upload that is given up may have changed no atom, and then no new count follows.
            if (_uncounted.Remove(message.UploadId, out var bytes) && message.Answer is null)
                _bytesHeld -= bytes;
            if (message.Answer is { } answer)
                _finished.Add(message.UploadId, answer);
            // PoisonPill queues after the messages already forwarded to the upload.
            if (_uploads.Remove(message.UploadId, out var upload))
                upload.Tell(PoisonPill.Instance);
        });
        Receive<UploadGone>(message =>
        {
            _uploads.Remove(message.UploadId);
            _written.Remove(message.UploadId);
            _uncounted.Remove(message.UploadId);
        });
        Receive<GetOpenFiles>(message =>
        {
            if (_imports.IsKnown) Sender.Tell(new OpenFiles([.. _written.Values, .. _imports.Files]));
            else _imports.Hold(message, Sender);
        });
    }

    void Parts()
    {
        Receive<PendingImports>(_imports.OnReport);
        Receive<BeginPart>(message => ToMultipart(message.UploadId, message));
        Receive<CompleteMultipart>(message => ToMultipart(message.UploadId, message));
        Receive<ListParts>(message => ToMultipart(message.UploadId, message));
        Receive<ListUploads>(message =>
        {
            if (_imports.AdmitsList(message.Bucket))
                InBucket(message.Bucket, sender => sender.Tell(SharedUpload.List(_catalog.Uploads, message)));
            else
                _imports.Hold(message, Sender);
        });
        Receive<ReadUpload>(message => AfterSync(sender => ReadShared(message, sender)));
        Receive<FindAbandonedUploads>(message => Sender.Tell(message.In(_catalog.Uploads)));
        Receive<StartPart>(message =>
        {
            var keys = ObjectKeys.Of(_settings.Keys.Current, message.File, message.WrappedKey.Span);
            if (keys.LastOrDefault() is not { } key)
            {
                Sender.Tell(FileReads.UnknownKey(_settings.Keys));
                return;
            }
            var goal = new UploadGoal.Part(message.UploadId, message.Part, SharedUploads())
            {
                Quota = _catalog.Uploads.Find(message.UploadId)?.Body.Template is { } target
                    ? QuotaOf(new(target.Bucket, StorageQuota.OwnerOf(target), message.File)) : null,
            };
            if (Start(message.File, message.DataKey?.JoinedWith(key) ?? key, goal, NewId(), Sender) is { } part)
                Sender.Tell(new PartBegun(part));
        });
    }

    void ReadShared(ReadUpload message, IActorRef sender)
    {
        if ((_catalog.Uploads.Find(message.UploadId)?.Body.Template
            ?? _catalog.File(Vocabulary.FileAddress(message.UploadId))?.Body) is not { } target)
        {
            sender.Tell(SharedUpload.NotOpen);
            return;
        }
        _intents.When(IntentSubject.Of(target.Bucket), IntentWait.Decided, sender, _ => _intents.When(
            message.Writing ?? IntentSubject.Of(target.Bucket, target.Name),
            message.Writing is null ? IntentWait.Decided : IntentWait.Readable, sender,
            intents => sender.Tell(message.ReplyFrom(_catalog, intents))));
    }

    void Objects()
    {
        Receive<IForwardableRead>(read => Read(read, mayForward: true));
        Receive<ReadForMember>(message => Read(message.Read, mayForward: false));
        Receive<ReadForwarded>(message
            => Background.Pipe(() => ReadForwarder.AnswerAsync(Self, message.Request), message.ReplyTo));
        Receive<ScanVersions>(message => AfterSync(sender => List(message.Bucket, sender, missing
            => _catalog.ListVersions(
                message.Bucket, message.Prefix, "", message.After, FilesLimits.ListItemsMax, missing))));
        Receive<StatObject>(message
            => AfterSync(sender => WithFile(message.Bucket, message.Key, message.Version, sender, Stat)));
    }

    void Read(IForwardableRead read, bool mayForward)
    {
        if (TryReadBlock(read, Sender))
            return;
        if (read is HeadBucket { MayLag: true } head && MayLag(head.Bucket))
            Sender.Tell(BucketOps.InfoOf(_catalog, head.Bucket));
        else if (IsEventual(read) && _atoms.Known.AreHeard)
            Answer(read, Sender);
        else
            SyncOrForward(read, mayForward, forwardsFirst: false);
    }

    void SyncOrForward(IForwardableRead read, bool mayForward, bool forwardsFirst)
    {
        var forwarder = new ReadForwarder(Context.System, _shards, _settings.Keys);
        After(() => forwarder.SyncOrForwardAsync(mayForward ? read : null, forwardsFirst),
            sender => Answer(read, sender), Sender);
    }

    bool MayLag(string bucket) => (Clock.Now(Context.System) - _syncedAt).Duration() < HeadBucket.LagMax
        && _atoms.HasStarted && _catalog.TryGetBucket(bucket, out _) && _catalog.RulesOf(bucket).Policy is null;

    static bool IsEventual(IForwardableRead read) => read is ListBuckets { IsEventual: true }
        or HeadBucket { IsEventual: true } or HeadObject { IsEventual: true } or ListObjects { IsEventual: true }
        or ListVersions { Keys.IsEventual: true };

    void Answer(IForwardableRead read, IActorRef sender)
    {
        var wait = IsEventual(read) ? IntentWait.Readable : IntentWait.Decided;
        switch (read)
        {
            case ListBuckets:
                sender.Tell(
                    new BucketList([.. _catalog.Buckets().Select(row => BucketOps.InfoOf(_catalog, row.Name))]));
                break;
            case HeadBucket head:
                IfBucket(head.Bucket, wait, sender, to => to.Tell(BucketOps.InfoOf(_catalog, head.Bucket)));
                break;
            case HeadObject head:
                WithFile(head.Bucket, head.Key, head.Version, sender, static (_, info, to) => to.Tell(info), wait);
                break;
            case ListObjects list:
                List(list.Bucket, sender, missing => ObjectLists.Of(_catalog, list, missing), wait);
                break;
            case ListVersions list:
                List(list.Keys.Bucket, sender, missing => ObjectLists.Of(_catalog, list, missing), wait);
                break;
            default:
                if (!TryReadBlock(read, sender))
                    Fail(FilesError.NoSuchKey, "this version of the object is gone, or has no such block", sender);
                break;
        }
    }

    void Changes()
    {
        Receive<DeleteObject>(message => Make(new NameChange.Delete(message.Bucket, message.Key)
        {
            Version = message.Version,
            Condition = message.Condition,
            Bypasses = message.Bypasses,
            Cause = message.Cause,
        }, changed => new ObjectDeleted(message.Bucket, message.Key)
        {
            Marker = changed.Plan.File is { IsMarker: true } marker ? marker.VersionId : null,
        }));
        Receive<SetTags>(message => Make(new NameChange.Tag(message.Bucket, message.Key, message.Tags)
        {
            Version = message.Version,
            Cause = message.Cause,
        }, changed => new TagsSet(message.Bucket, message.Key) { Version = changed.Info!.Version }));
        Receive<SetRetention>(message => Make(new NameChange.Retain(message.Bucket, message.Key, message.Retention)
        {
            Version = message.Version,
            Bypasses = message.Bypasses,
        }, static changed => changed.Info!));
        Receive<SetLegalHold>(message => Make(
            new NameChange.Hold(message.Bucket, message.Key, message.IsOn) { Version = message.Version },
            static changed => changed.Info!));
        Receive<FindName>(message =>
        {
            if (message.IsSynced && _atoms.HasStarted) Find(message, Sender);
            else AfterSync(sender => Find(message, sender));
        });
        Receive<FindIntents>(message => AfterSync(
            sender => _intents.When(message.Subject, IntentWait.Readable, sender, intents => sender.Tell(intents))));
        Receive<ChangeName>(Change);
        Receive<KeyChangeEnded>(message =>
        {
            message.Sender.Tell(message.Answer);
            _changeQueue.Leave(message.Bucket, message.Turn);
            if (message.Answer is NameChanged)
                AdjustLease(message.Bucket);
        });
    }

    void Change(ChangeName asked)
    {
        // The upload's own quorum read spares the next request that of its bucket.
        var age = Context.System.Scheduler.HighResMonotonicClock - asked.SyncedAt;
        if (Clock.Now(Context.System) - age is { } syncedAt && syncedAt > _syncedAt)
            _syncedAt = syncedAt;
        var bucket = asked.Change.Bucket;
        RunSerially(bucket, NamePlanner.TurnOf(asked.Change, _catalog.RulesOf(bucket)),
            () => new NameWriter(NewWriter(), asked, LeaseOf(bucket)).RunAsync());
    }

    TimeSpan LeaseOf(string bucket) => WriteLease.Of(_catalog.SettingsOf(bucket));

    void AdjustLease(string bucket)
    {
        if (LeaseChangeOf(bucket) is { } change && _changingLeases.Add(bucket))
            Context.Continue(() => Self.AskFilesAsync(change), _ => new LeaseChangeEnded(bucket));
    }

    IFilesRequest<BucketSet>? LeaseChangeOf(string bucket)
    {
        var (lease, distance) = (LeaseOf(bucket), _distance.Distance);
        var (own, all) = (WriteLease.For(distance.Steady.GetValueOrDefault()), WriteLease.ForAll(distance.Farthest));
        if (own > lease)
            return new RaiseWriteLease(bucket, own);
        return all < lease && Context.System.Scheduler.HighResMonotonicClock - _leasesSince >= WriteLease.KeptFor
            ? new LowerWriteLease(bucket, lease, all)
            : null;
    }

    void Make<T>(NameChange change, Func<NameChanged, T> answerOf)
        where T : notnull
        => Context.Reply(Sender, () => FileCommit.MakeAsync(_shards, Self, new ChangeName(change), answerOf));

    FencedWriter NewWriter() => new(Context.System, _shards, Self, NewId());

    /// <summary>A read waits until an interrupted write is decided, so a read-only member decides it too.</summary>
    FencedWriter NewResolver() => FenceStatus.Of(Context.System).Fence is null ? NewWriter() : new(
        Context.System, new ShardClient(_settings.Shards, _settings.Placement) { IgnoresFence = true }, Self, NewId());

    void ChangeBucket(string bucket, IFilesRequest<IBucketReply> request) => RunSerially(bucket, "",
        () => BucketWriter.RunAsync(NewWriter(), new PlanBucket(bucket, request, Clock.Now(Context.System))));

    void RunSerially<T>(string bucket, string turn, Func<Task<FilesResult<T>>> change)
        where T : notnull
    {
        var (sender, due) = (Sender, Clock.Steady(Context.System) + QueueWaitMax);
        if (!_changeQueue.Enter(bucket, turn, Run))
            Fail(FilesError.Busy, $"{PerKeyQueue.WaitingMax} changes are already queued; try again");

        void Run() => Context.Continue<T>(
            async () => Clock.Steady(Context.System) > due
                ? new FilesFailed(FilesError.Busy, "the object is busy; try again") : await change(),
            result => new KeyChangeEnded(bucket, turn, result.Message, sender));
    }

    void Admit(BeginUpload message, PutSmallObject? small)
    {
        if (FenceStatus.Of(Context.System).Fence is { } fence)
            Fail(FilesError.ReadOnly, fence.Message);
        else if (!ObjectRules.IsKey(message.Key))
            Fail(FilesError.InvalidKey, $"a key must have 1 to {FilesLimits.KeyBytesMax} bytes of UTF-8");
        else if (!ObjectRules.IsMetadata(message.Metadata) || !ObjectRules.IsContentType(message.ContentType))
            Fail(FilesError.TooLarge, $"metadata must have at most {FilesLimits.MetadataBytesMax} bytes");
        else if (message.Condition.IsNone && !ObjectLock.IsAsked(message.Metadata) && !message.Multipart
            && _atoms.Known.AreHeard && !_settings.Keys.View.MayBeBehind
            && _catalog.TryGetBucket(message.Bucket, out _))
            Begin(message, small, Sender);
        else
            InBucket(message.Bucket, sender => _intents.When(IntentSubject.Of(message.Bucket, message.Key),
                IntentWait.Decided, sender, _ => Begin(message, small, sender)));
    }

    void Begin(BeginUpload message, PutSmallObject? small, IActorRef sender)
    {
        // Fail early, before the content is sent. The check at commit is the one that decides.
        var isOfRelay = message.Cause == Cause.Relay;
        if (!isOfRelay && RelayBuckets.Refuse(message.Bucket, _catalog.RulesOf(message.Bucket)) is { } reserved)
        {
            sender.Tell(reserved);
            return;
        }
        var found = message.Condition.IsNone ? null : _catalog.StateOf(message.Bucket, message.Key);
        var refusal = ObjectLock.IsAsked(message.Metadata) && _catalog.RulesOf(message.Bucket).Lock is null
            ? NameRefusal.NoLock
            : found is null ? NameRefusal.None : NamePlanner.Check(message.Condition, found);
        if (FileCommit.FailureOf(refusal) is { Error: not FilesError.ConditionRace } refused)
        {
            sender.Tell(refused);
            return;
        }
        if (RefuseObject(message.Bucket, message.Key) is { } full)
        {
            sender.Tell(full);
            return;
        }
        if (message.Multipart && _catalog.Uploads.Count >= SharedUploadsActor.OpenMax)
        {
            Fail(FilesError.Busy, $"{_catalog.Uploads.Count} multipart uploads are open; abort some", sender);
            return;
        }
        var metadata = message.Owner is null ? message.Metadata
            : message.Metadata.Append(new(StorageQuota.OwnerNote, message.Owner)).ToDictionary();
        var (uploadId, file) = NewFile(Vocabulary.ObjectAddress(message.Bucket, message.Key), message.Multipart);
        var key = _settings.RandomBytes(ObjectKey.KeyBytes);
        var clusterKey = _settings.Keys.Current.Newest.Span;
        var wrapped = ObjectKey.Wrap(
            _level.Level >= ChainLevel.Defaults ? ObjectKey.WrappingKey(clusterKey, file) : clusterKey, file, key,
            _settings.RandomBytes(ObjectKey.NonceBytes));
        if (message.Multipart)
        {
            SharedUploads().Tell(new OpenMultipart(uploadId, message.Bucket, message.Key, message.ContentType,
                [.. metadata.OrderBy(pair => pair.Key, Utf8Order.Instance)], wrapped,
                CreatedMs(message.Bucket)), sender);
            return;
        }
        var target = new FileTarget(message.Bucket, message.Key, message.ContentType, metadata, file, wrapped)
        {
            Cause = message.Cause,
        };
        // A relay applies the quota itself, because it must still write in order to delete from a full bucket.
        var goal = new UploadGoal.Whole(target, message.Condition,
            message.Condition.Match.Count > 0 ? _catalog.CurrentFile(message.Bucket, message.Key) : null)
        { Quota = isOfRelay ? null : QuotaOf(new(message.Bucket, message.Owner, file, message.Key)) };
        key = message.DataKey?.JoinedWith(key) ?? key;
        if (small is not null)
            PutSmall(small, goal, key, uploadId, sender);
        else if (Start(file, key, goal, uploadId, sender) is { } begun)
            sender.Tell(new UploadBegun(begun));
    }

    void PutSmall(PutSmallObject put, UploadGoal.Whole goal, byte[] key, Bytes32 id, IActorRef sender)
    {
        if (goal.Quota is not null || _settings.Quota.Bytes is not null || _smallPuts >= UploadsMax
            || _settings.Room?.Refuse(goal) is not null)
        {
            sender.Tell(SmallObjectPut.Declined);
            return;
        }
        _smallPuts++;
        _written.Add(id, goal.Target.File);
        Context.Continue(() => new SmallObjects(Context.System, _shards, Self).PutAsync(put, goal, key, NewAttempt()),
            result => new SmallPutEnded(id, result.Message, sender));
    }

    (IActorRef, QuotaReservation)? QuotaOf(QuotaReservation upload)
        => _catalog.Quotas.ContainsKey(upload.Bucket) || _catalog.Quotas.ContainsKey(upload.Owner ?? "")
            ? (Self, upload) : null;

    /// <summary>Looked up for each reservation, since the object and versioning can change during an upload.</summary>
    QuotaReservation WithReplaced(QuotaReservation upload)
        => upload.Key is null || _catalog.RulesOf(upload.Bucket).Versioning == Versioning.Enabled ? upload
            : upload with { Replaces = _catalog.StateOf(upload.Bucket, upload.Key).Named };

    FilesFailed? RefuseObject(string bucket, string key)
        => _settings.Quota.Objects is not null && _catalog.CurrentFile(bucket, key) is null
            ? _settings.Quota.RefuseObject(_catalog.ObjectCount)
            : null;

    long CreatedMs(string bucket) => _catalog.TryGetBucket(bucket, out var created) ? created : 0;

    Bytes32? Start(Bytes32 file, byte[] key, UploadGoal goal, Bytes32 id, IActorRef client)
    {
        if (_uploads.Count >= UploadsMax)
        {
            Fail(FilesError.Busy, $"the limit of {UploadsMax} open uploads is reached; try again", client);
            return null;
        }
        var upload = Context.ActorOf(UploadActor.Props(_settings, id, file, key, NewAttempt(), goal), $"upload-{id}");
        Context.WatchWith(upload, new UploadGone(id));
        _uploads.Add(id, upload);
        _written.Add(id, file);
        return id;
    }

    /// <summary>Blocks never change, so one that the catalogue knows needs no quorum read.</summary>
    bool TryReadBlock(IForwardableRead read, IActorRef sender)
    {
        switch (read)
        {
            case ReadBlock plain when FindBlock(plain.Info.FileAddress, plain.Number) is var (file, block):
                var later = _settings.HasUnreadableStripes() ? FileReads.FollowingBlocks(_catalog, file, plain) : [];
                Context.Reply(sender, error: FilesError.Integrity, start: () => FileReads.ReadAsync(
                    _shards, _settings.Keys, file, plain.Number, block, plain.Info.DataKey, later));
                return true;
            case ReadEncryptedBlock asked when FindBlock(asked.File, asked.Number) is var (file, block):
                Context.Reply(sender, () => FileReads.ReadEncryptedAsync(_shards, file, asked.Number, block));
                return true;
            default:
                return false;
        }
    }

    (FileRow File, BlockRow Block)? FindBlock(Bytes32 address, uint number)
        => _catalog.FileToRead(address) is { } file && _catalog.TryGetBlock(file, number, out var block)
            ? (file, block) : null;

    void List(string bucket, IActorRef asker, Func<List<Bytes32>, object> pageOf, IntentWait wait = IntentWait.Decided)
        => IfBucket(bucket, wait, asker, sender =>
        {
            var missing = new List<Bytes32>();
            var page = pageOf(missing);
            if (missing.Count == 0) sender.Tell(page);
            else AfterSync(_ => sender.Tell(pageOf([])), sender);
        });

    void Stat(FileRow file, ObjectInfo info, IActorRef sender)
    {
        if (!_catalog.TryGetBlocks(file, out var blocks))
        {
            Fail(FilesError.Integrity, "blocks of the object are missing in the shards", sender);
            return;
        }
        Context.Reply(sender, () => FileReads.StatAsync(_shards, file, info, blocks));
    }

    void Find(FindName asked, IActorRef sender) => IfBucket(asked.Change.Bucket, IntentWait.Closed, sender, _ =>
    {
        var (change, lease) = (asked.Change, LeaseOf(asked.Change.Bucket));
        var (created, own) = (CreatedMs(change.Bucket), (change as NameChange.Put)?.File);
        WithState(IntentSubject.Of(change.Bucket, change.Key), IntentWait.Readable, sender,
            () => _catalog.StateOf(change.Bucket, change.Key, change.Version, own), (state, intents) =>
            {
                var file = own is { } address ? _atoms.Known.Find(AtomKey.Vertex(Vocabulary.App, address)) : null;
                sender.Tell((object?)(own is null ? null : RefuseObject(change.Bucket, change.Key))
                    ?? new NameFound(state, (_settings.Author, Clock.Now(Context.System), ++_tickets))
                    {
                        Intents = intents,
                        Lease = lease,
                        LeaseSince = _leasesSince,
                        BucketCreatedMs = created,
                        Own = file is null ? null : _catalog.File(file.Content.Id.Data),
                        IsOwnRemoved = file is { Alive: false },
                        HasUploadEnded = asked.Upload is { } id && _catalog.Uploads.Find(id) is not { IsEnded: false },
                    });
            });
    });

    void WithFile(string bucket, string key, string? version, IActorRef asker,
        Action<FileRow, ObjectInfo, IActorRef> then, IntentWait wait = IntentWait.Decided)
        => IfBucket(bucket, wait, asker, sender => WithState(IntentSubject.Of(bucket, key), wait, sender,
            () => _catalog.StateOf(bucket, key, version), (state, _) =>
            {
                if (state.Object is { } file)
                    then(file, ObjectInfos.Of(file, state.Rules, state.Meant!.IsLatest), sender);
                else
                    sender.Tell(ObjectInfos.Absent(bucket, key, version, state));
            }));

    // A majority journalled the File before its name, so one more quorum read brings it here.
    void WithState(
        IntentSubject key, IntentWait wait, IActorRef sender, Func<NameState> find, Action<NameState, IntentView> then)
        => _intents.When(key, wait, sender, intents =>
        {
            if (find() is { IsMissing: false } state) then(state, intents);
            else AfterSync(_ => _intents.When(key, wait, sender, later => then(find(), later)), sender);
        });

    void InBucket(string bucket, Action<IActorRef> then)
        => AfterSync(sender => IfBucket(bucket, IntentWait.Decided, sender, then));

    void TellStaleness()
    {
        var (now, (begun, slot)) = (Clock.Now(Context.System), _settings.Frames);
        var age = now - (_syncedAt > begun ? _syncedAt : begun);
        Sender.Tell(new Staleness(_atoms.Known.AreHeard ? Math.Max(0, age.Ticks / slot.Ticks) : null));
        // Refresh in the background for later readers.
        if (age >= slot / 2 && _waiting.Count == 0)
            AfterSync(static _ => { }, ActorRefs.Nobody);
    }

    void IfBucket(string bucket, IntentWait wait, IActorRef sender, Action<IActorRef> then)
        => _intents.When(IntentSubject.Of(bucket), wait, sender, intents =>
        {
            if (_catalog.TryGetBucket(bucket, out _)) then(sender);
            else Fail(FilesError.NoSuchBucket, $"there is no bucket '{bucket}'", sender);
        });

    void AfterSync(Action<IActorRef> then, IActorRef? asker = null) => After(
        async () => (await _shards.AskAsync(new SyncShards())).Map(static _ => ReadOutcome.Synced),
        then, asker ?? Sender);

    void After(Func<Task<FilesResult<ReadOutcome>>> sync, Action<IActorRef> then, IActorRef sender)
    {
        if (_waiting.Count >= WaitingMax)
        {
            Fail(FilesError.Busy, $"{WaitingMax} requests are already waiting for the shards; try again", sender);
            return;
        }
        var ticket = ++_tickets;
        _waiting.Add(ticket, (sender, then, Clock.Now(Context.System)));
        Context.Continue(sync, ended => new SyncEnded(ticket, ended.IsOk ? ended.Value.Answer : ended.Failure));
    }

    void OnSynced(SyncEnded message)
    {
        _waiting.Remove(message.Ticket, out var waiting);
        if (message.Answer is { } answer)
        {
            waiting.Sender.Tell(answer);
            return;
        }
        _syncedAt = waiting.Asked;
        waiting.Then(waiting.Sender);
    }

    void Complete(Bytes32 uploadId, object message)
    {
        if (_finished.Find(uploadId) is { } answer) Sender.Tell(answer);
        else ToUpload(uploadId, message);
    }

    void ToUpload(Bytes32 uploadId, object message)
    {
        if (_uploads.TryGetValue(uploadId, out var upload)) upload.Forward(message);
        else Fail(FilesError.NoSuchUpload, "there is no such upload at this node");
    }

    // Picks a File address in the name's shard, so that both can be written in one batch.
    (Bytes32 UploadId, Bytes32 File) NewFile(Bytes32 name, bool isMultipart)
    {
        var placement = _settings.Placement;
        var (shard, tries) = (placement.ShardOf(name), 0L);
        while (true)
        {
            var id = isMultipart ? UploadAtoms.NewId(Clock.Now(Context.System), NewId()) : NewId();
            var file = Vocabulary.FileAddress(id);
            if (placement.ShardOf(file) == shard || placement.ShardBits > NamePlanner.SameShardBitsMax
                || ++tries > 8 * placement.ShardCount)
                return (id, file);
        }
    }

    Bytes32 NewId() => new(_settings.RandomBytes(Bytes32.Length));

    UInt128 NewAttempt() => ETags.Number(_settings.RandomBytes(16));

    void Fail(FilesError error, string message, IActorRef? to = null)
        => (to ?? Sender).Tell(new FilesFailed(error, message));

    /// <param name="Answer">A failure, or another member's answer; null if the shards have caught up.</param>
    sealed record SyncEnded(long Ticket, object? Answer);

    sealed record KeyChangeEnded(string Bucket, string Turn, object Answer, IActorRef Sender);

    sealed record LeaseChangeEnded(string Bucket);

    sealed record SmallPutEnded(Bytes32 Id, object Answer, IActorRef Sender);

    sealed record UploadGone(Bytes32 UploadId);
}
