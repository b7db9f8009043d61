using QuilActors.Protocols.Raft;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>All actors of an app, those of a class, or one.</summary>
/// <param name="After">The last actor of the previous page.</param>
sealed record ActorSelection(string? Class = null, string? Id = null, ActorKey? After = null);

/// <param name="Next">Continues the listing as <see cref="ActorSelection.After"/>; null at the end.</param>
sealed record ActorBatch<T>(IReadOnlyList<T> Items, ActorKey? Next = null);

sealed record ActorSummary(ActorKey Actor, int Keys, int Bytes, long Changed, long? Alarm = null);

/// <param name="Replaces">Whether an actor may already exist with another state.</param>
sealed record ActorImport(IReadOnlyList<ActorDocument> Actors, bool Replaces);

/// <summary>Lists, exports, imports and removes actors in bounded steps, without running the app.</summary>
sealed class ActorAdministration(ActorRows rows)
{
    public const string NoSuchActor = "NoSuchActor", Exists = "Conflict";

    /// <summary>Covers the rows of an actor apart from its values.</summary>
    const int ActorBytes = 2_048;

    readonly ActorStore _store = new(rows);

    /// <summary>The leading documents that fit into one call.</summary>
    public static List<ActorDocument> OneImport(IEnumerable<ActorDocument> documents)
        => TableLimits.OnePart(documents, document => ActorBytes + document.Bytes);

    public ActorBatch<ActorSummary> List(ActorSelection which) => Page(which, _ => ActorBytes, actor =>
    {
        var row = _store.Find(actor)!;
        return new ActorSummary(actor, _store.CountKeys(row), row.Bytes, row.Changed, row.Alarm?.Time);
    });

    public ActorBatch<ActorDocument> Export(ActorSelection which) => Page(which, BytesOf, DocumentOf);

    public ActorBatch<ActorKey> Remove(ActorSelection which) => Page(which, BytesOf, actor =>
    {
        _store.Remove(actor);
        return actor;
    });

    /// <summary>Idempotent. Replacing large actors may use up the step before all documents are imported.</summary>
    /// <returns>The leading actors that now have the given state.</returns>
    public ActorBatch<ActorKey> Import(ActorImport import)
    {
        var step = TableLimits.OnePart(import.Actors, document => BytesOf(document.Key));
        foreach (var document in step.Where(document => !document.HasStateOf(DocumentOf(document.Key))))
        {
            if (!import.Replaces && _store.Find(document.Key) is not null)
                throw new Refusal(Exists, $"the actor {document.Key} exists with another state; use --replace");
            _store.Write(document.Key, new(document.State.ToDictionary(one => one.Key, byte[]? (one) => one.Value))
            {
                DeletesAll = true,
                SetsAlarm = true,
                AlarmTime = document.Alarm,
            });
        }
        rows.RequireSpace();
        return new(step.ConvertAll(document => document.Key));
    }

    int BytesOf(ActorKey actor) => ActorBytes + (_store.Find(actor)?.Bytes ?? 0);

    ActorDocument DocumentOf(ActorKey actor)
    {
        var state = _store.Load(actor);
        return new(actor.Class, actor.Id, state.Values, state.Alarm?.Time);
    }

    ActorBatch<T> Page<T>(ActorSelection which, Func<ActorKey, int> bytesOf, Converter<ActorKey, T> visit)
    {
        if (which.Id is not null)
        {
            var actor = ActorKey.Of(which.Class ?? "", which.Id);
            return _store.Find(actor) is not null ? new([visit(actor)])
                : throw new Refusal(NoSuchActor, $"the actor {actor} of {rows.App} has no state");
        }
        var className = which.Class is null ? null : ActorKey.RequireClass(which.Class);
        var page = TableLimits.OnePart(_store.List(className, which.After), bytesOf);
        return new(page.ConvertAll(visit), page is [.., var last] && _store.List(className, last).Any() ? last : null);
    }
}
