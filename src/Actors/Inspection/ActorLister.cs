using System.Globalization;
using Akka.Actor;
using Akka.Persistence;
using QuilActors.Protocols.Admin;

namespace QuilActors.Actors.Inspection;

/// <summary>Builds trees and paged lists of actor views.</summary>
static class ActorLister
{
    /// <summary>Builds the tree breadth-first, so that the limit drops the deepest actors first.</summary>
    public static ActorView Tree(
        InspectedQueue top, IReadOnlyList<InspectedQueue> all, int depth, int limit)
    {
        var below = all.Where(queue => queue != top)
            .ToLookup(static queue => ParentOf(queue.Path), StringComparer.Ordinal);
        var root = new Branch(top);
        var (level, left) = (new List<Branch> { root }, limit - 1);
        for (; depth > 0 && level.Count > 0 && left > 0; depth--)
        {
            var next = new List<Branch>();
            foreach (var branch in level)
            {
                foreach (var child in below[branch.Queue.Path].Take(left))
                {
                    branch.Children.Add(new Branch(child));
                    next.Add(branch.Children[^1]);
                    left--;
                }
            }
            level = next;
        }
        return root.Take(below);
    }

    /// <summary>Returns one page. The cursor is the number of actors already listed.</summary>
    public static ActorPageView List(InspectedQueue top, IReadOnlyList<InspectedQueue> all, ActorQuery query)
    {
        var below = all.ToLookup(static queue => ParentOf(queue.Path), StringComparer.Ordinal);
        var fitting = InTreeOrder(top, below).Where(queue
            => query.Type is null || queue.Cell?.Props.Type.Name == query.Type).ToList();
        if (query.Order != ActorOrder.Tree)
            fitting = [.. fitting.OrderByDescending(queue => KeyOf(queue, query.Order)).ThenBy(q => q.Number)];
        if (!int.TryParse(query.After ?? "0", NumberStyles.None, CultureInfo.InvariantCulture, out var skip))
            throw new FormatException(
                $"'{query.After}' is not a valid cursor: use the 'next' value of the previous page");
        var page = fitting.Skip(skip).Take(query.Limit).Select(queue
            => ViewOf(queue, below[queue.Path].Count())).ToList();
        var next = skip + page.Count;
        return new ActorPageView(page, next < fitting.Count ? next.ToString(CultureInfo.InvariantCulture) : null);
    }

    public static int StashSizeOf(InspectedQueue queue)
        => queue.Cell is { } cell && CellAccess.ActorOf(cell) is IActorStash { Stash: { } stash } ? stash.Count : 0;

    static ActorView ViewOf(InspectedQueue queue, int children)
    {
        var cell = queue.Cell;
        var actor = cell is null ? null : CellAccess.ActorOf(cell);
        return new ActorView
        {
            Path = queue.Path,
            Name = queue.Path == "/" ? "/" : queue.Path[(queue.Path.LastIndexOf('/') + 1)..],
            Type = cell?.Props.Type.Name ?? "",
            State = StateOf(queue, cell, actor),
            Mailbox = queue.Count,
            Stash = StashSizeOf(queue),
            Processed = (ulong)queue.Processed,
            Restarts = queue.Restarts,
            Dispatcher = cell?.Dispatcher.Id ?? "",
            Times = queue.Times,
            LastFailure = queue.LastFailure,
            ChildCount = children,
        };
    }

    /// <summary>An actor that is awaiting or persisting is busy; one paused by an operator is suspended.</summary>
    static string StateOf(InspectedQueue queue, ActorCell? cell, ActorBase? actor)
        => cell is null || actor is null ? "starting"
            : cell.IsTerminated ? "terminated"
            : queue.Suspensions > 0 ? "suspended"
            : actor is Eventsourced { IsRecovering: true } ? "recovering"
            : cell.Mailbox is { } mailbox && CellAccess.IsSuspended(mailbox) ? "busy"
            : "running";

    static double KeyOf(InspectedQueue queue, ActorOrder order) => order switch
    {
        ActorOrder.Mailbox => queue.Count,
        ActorOrder.Cpu => queue.Times?.CpuSeconds ?? 0,
        ActorOrder.Restarts => queue.Restarts,
        ActorOrder.Age => -queue.Number,
        ActorOrder.Processed => queue.Processed,
        _ => 0,
    };

    /// <summary>A parent before its children, without recursion.</summary>
    static IEnumerable<InspectedQueue> InTreeOrder(
        InspectedQueue top, ILookup<string, InspectedQueue> below)
    {
        var open = new Stack<InspectedQueue>([top]);
        while (open.TryPop(out var queue))
        {
            yield return queue;
            foreach (var child in below[queue.Path].Where(child => child != queue).Reverse())
                open.Push(child);
        }
    }

    static string ParentOf(string path) => path.LastIndexOf('/') is > 0 and var at ? path[..at] : "/";

    sealed class Branch(InspectedQueue queue)
    {
        public InspectedQueue Queue => queue;

        public List<Branch> Children { get; } = [];

        public ActorView Take(ILookup<string, InspectedQueue> below)
            => ViewOf(queue, below[queue.Path].Count()) with
            {
                Children = [.. Children.Select(child => child.Take(below))],
            };
    }
}
