using Akka.Actor;
using Akka.Event;
using QuilActors.Protocols.Admin;

namespace QuilActors.Actors.Inspection;

/// <summary>Counts dead letters by class, recipient, sender and type, evicting the least recently seen entry when
/// full.</summary>
sealed class DeadLetterLog
{
    public const int KindsMax = 256;

    public static readonly IReadOnlyList<string> Classes = ["StaleIncarnation", "UnknownPath", "Dropped", "Unhandled"];

    readonly LinkedList<DeadLetterView> _newestFirst = [];
    readonly Dictionary<(string, string, string, string), LinkedListNode<DeadLetterView>> _kinds = [];

    /// <summary>All dead letters since startup, including evicted entries.</summary>
    public ulong Total { get; private set; }

    /// <summary>Classifies a dead letter by whether its recipient has stopped or never existed.</summary>
    public static string ClassOf(DeadLetter letter)
        => letter.Recipient is ActorRefWithCell ? "StaleIncarnation" : "UnknownPath";

    public void Add(DeadLetterLine letter)
    {
        Total++;
        var key = (letter.Class, letter.Recipient, letter.Sender, letter.Type);
        if (_kinds.Remove(key, out var known))
            _newestFirst.Remove(known);
        var view = new DeadLetterView(
            letter.Class, letter.Recipient, letter.Sender, letter.Type, (known?.Value.Count ?? 0) + 1, letter.At);
        _kinds.Add(key, _newestFirst.AddFirst(view));
        if (_kinds.Count <= KindsMax)
            return;
        var oldest = _newestFirst.Last!.Value;
        _newestFirst.RemoveLast();
        _kinds.Remove((oldest.Class, oldest.Recipient, oldest.Sender, oldest.Type));
    }

    public IReadOnlyList<DeadLetterView> ToList() => [.. _newestFirst];
}
