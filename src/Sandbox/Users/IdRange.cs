using QuilActors.Crypto.Linux;

namespace QuilActors.Sandbox;

/// <summary>The ids that a container's users and groups have in the broker's user namespace.</summary>
/// <param name="App">The id that every process app runs as. It is 1000 in containers too, so that an app's files keep
/// their owner when the app gets services.</param>
sealed record IdRange(int First, int App)
{
    public const int AppId = 1_000;

    /// <summary>The id of the range that no container has, since <see cref="App"/> takes its place.</summary>
    public int Unmapped => First + AppId;

    public int Outside(int id) => id == AppId ? App : First + id;

    public FileRights Rights(int user, int group, int mode) => new(Outside(user), Outside(group), mode);

    /// <summary>The content of <c>uid_map</c> and <c>gid_map</c>.</summary>
    public string ToMap() => $"0 {First} {AppId}\n{AppId} {App} 1\n"
        + $"{AppId + 1} {Outside(AppId + 1)} {ServiceRules.IdCount - AppId - 1}\n";
}
