using QuilActors.Crypto.Linux;

namespace QuilActors.Sandbox;

/// <summary>The ids that a container's users and groups have in the broker's user namespace.</summary>
/// <param name="App">The id of the processes outside containers, which is the node's own unless that is root. No
/// container has it.</param>
sealed record IdRange(int First, int App)
{
    public const int AppId = 1_000;

    public int Outside(int id) => First + id;

    public FileRights Rights(int user, int group, int mode) => new(Outside(user), Outside(group), mode);

    /// <summary>The content of <c>uid_map</c> and <c>gid_map</c>.</summary>
    /// <param name="without">An id that stays unmapped.</param>
    public string ToMap(int without = ServiceRules.IdCount) => string.Concat(
        new[] { (From: 0, To: without), (From: without + 1, To: ServiceRules.IdCount) }.Where(one => one.From < one.To)
            .Select(one => $"{one.From} {Outside(one.From)} {one.To - one.From}\n"));
}
