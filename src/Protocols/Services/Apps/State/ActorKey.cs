using System.Text;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Identifies an actor within an app.</summary>
/// <param name="Id">Any text.</param>
sealed record ActorKey(string Class, string Id)
{
    static readonly TaggedHash HomeHash = new("qa/actor/home"), GroupHash = new("qa/actor/group");

    /// <summary>The id as an element of an actor path. Different ids have different names.</summary>
    internal string PathName => Id switch { "." => "%2E", ".." => "%2E%2E", _ => Uri.EscapeDataString(Id) };

    /// <summary>Its FIFO message group.</summary>
    internal string Group
        => Convert.ToHexStringLower(GroupHash.Of(Encoding.UTF8.GetBytes(ToString())).ToArray(), 0, 16);

    /// <exception cref="Refusal">The class or the id is invalid.</exception>
    public static ActorKey Of(string className, string id) => id.Length is 0 or > ActorLimits.IdCharsMax
        ? throw Input.Wrong($"an actor id of {id.Length} characters", $"1 to {ActorLimits.IdCharsMax} characters long")
        : new(RequireClass(className), id);

    public static string RequireClass(string name) => Input.IsName(name, ActorLimits.NameCharsMax, "_$") ? name
        : throw Input.Wrong($"the class '{name}'", $"1 to {ActorLimits.NameCharsMax} letters, digits, _ and $");

    /// <summary>The inverse of <see cref="ToString"/>.</summary>
    public static ActorKey Parse(string text) => text.Split('/', 2) is [var className, var id]
        ? Of(className, id) : throw Input.Wrong($"the actor '{text}'", "CLASS/ID");

    /// <summary>Chooses the member that runs the actor by rendezvous hashing, so that losing a member moves only the
    /// actors that it ran.</summary>
    public Bytes32 HomeAmong(IReadOnlyList<Bytes32> members, string app)
    {
        var name = Encoding.UTF8.GetBytes($"{app}/{this}");
        return members.MaxBy(member => HomeHash.Of([.. member.ToArray(), .. name]));
    }

    public override string ToString() => $"{Class}/{Id}";
}
