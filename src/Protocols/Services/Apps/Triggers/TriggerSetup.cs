using QuilActors.Protocols.Services.Mqtt;
using QuilActors.Protocols.Services.Queues;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Connects an app to the sources of its triggers, in the transaction that changes its live version.</summary>
sealed class TriggerSetup(TableTransaction tx, string app, long serial, AppManifest? old, AppManifest? next)
{
    /// <param name="old">Null for a new app.</param>
    /// <param name="next">Null if the app is removed.</param>
    /// <exception cref="Refusal">A trigger is invalid.</exception>
    public static void Apply(TableTransaction tx, long serial, AppManifest? old, AppManifest? next)
        => new TriggerSetup(tx, (next ?? old)!.Name, serial, old, next).Apply();

    public static int DeadLetters(TableTransaction tx, string app)
        => AppQueues.FindOwn(tx, app, AppNames.DeadLetterQueue(app)) is { } queue ? new Messages(tx, queue).Count : 0;

    /// <summary>The triggers of one kind that are not disabled.</summary>
    public static IEnumerable<AppTrigger> Active(AppManifest? manifest, TriggerKind kind)
        => manifest?.Triggers.Where(trigger => trigger.Kind == kind && !trigger.IsDisabled) ?? [];

    public static EventOrigin OriginOf(AppTrigger trigger, string source)
        => new(source, trigger.Qualifier, trigger.BatchSize) { Path = trigger.Path };

    void Apply()
    {
        foreach (var trigger in next?.Triggers ?? [])
            AppQueues.Ensure(tx, app, serial,
                trigger.Kind == TriggerKind.Queue ? AppNames.DeadLetterQueue(app) : AppNames.EventQueue(app));
        SetQueues();
        SetTopics();
        SetBuckets();
        // A command is scheduled in the app's plan, since a message could be delivered twice.
        var schedules = Active(next, TriggerKind.Schedule).ToList();
        schedules.ForEach(static one => ScheduleTriggers.TimetableOf(one.Source, one.TimeZone, 0));
        ScheduleTriggers.Set(tx, app, serial, schedules.Where(one => one.Command is null));
        if (next is null)
            AppQueues.DeleteAll(tx, app, serial);
    }

    void SetQueues()
    {
        foreach (var trigger in Active(old, TriggerKind.Queue))
            QueueSignals.Unwatch(tx, trigger.Source, serial);
        foreach (var queue in Active(next, TriggerKind.Queue).Select(trigger => trigger.Source))
        {
            var isReserved = queue == AppNames.EventQueue(app) || queue == AppNames.ActorQueue(app);
            if ((isReserved ? app : tx.Get<QueueRow>(QueueRow.Prefix + queue)?.App) is { } owner)
                throw new Refusal(Refusal.Invalid,
                    $"the queue '{queue}' belongs to the app {owner} and cannot be a trigger; use another queue");
            QueueSignals.Watch(tx, queue, serial);
        }
    }

    void SetTopics()
    {
        foreach (var trigger in Active(old, TriggerKind.Topic))
            SubscriberOf(trigger).Unsubscribe(tx, trigger.Source);
        foreach (var trigger in Active(next, TriggerKind.Topic))
        {
            if (!Topics.IsFilter(trigger.Source) || Topics.Split(trigger.Source).Group is not null)
                throw Input.Wrong($"the topic '{trigger.Source}'", "an MQTT filter such as till/+, without $share");
            SubscriberOf(trigger).Subscribe(tx, trigger.Source);
        }
    }

    QueueSubscriber SubscriberOf(AppTrigger trigger) => new(
        AppNames.EventQueue(app), AppNames.User(app), OriginOf(trigger, EventOrigin.Topic));

    void SetBuckets()
    {
        var wanted = Active(next, TriggerKind.Bucket).ToLookup(one => one.Source, one
            => new BucketSubscriber(app, serial, one.Prefix, OriginOf(one, EventOrigin.Bucket)));
        var former = Active(old, TriggerKind.Bucket).Select(one => one.Source);
        foreach (var bucket in former.Union(wanted.Select(group => group.Key)))
            BucketTriggerRows.Set(tx, bucket, serial, [.. wanted[bucket]]);
    }
}
