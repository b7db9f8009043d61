using QuilActors.Client.Private;
using QuilActors.Host.Encryption;
using QuilActors.Host.Setup;
using QuilActors.Host.Wallets;

namespace QuilActors.Cli.Shell;

/// <summary>The keys in a home that belong to its user and not to a node.</summary>
/// <param name="Device">The folder of the device for private spaces; null if there is none.</param>
sealed record UserKeys(IReadOnlyList<WalletFolder> Wallets, string? Device)
{
    public const string DeviceName = "private";

    public static UserKeys None { get; } = new([], null);

    public bool IsEmpty => Wallets.Count == 0 && Device is null;

    public IEnumerable<(string Name, bool IsLocked)> Locks => Wallets
        .Select(static one => ($"{WalletFolder.Parent}/{one.Name}", KeyLock.IsLocked(one.KeyFile)))
        .Concat(Device is null ? [] : [(DeviceName, DeviceFolder.IsLockedAt(Device))]);

    public static UserKeys In(string home) => new(WalletFolder.AllIn(home).FindAll(one => File.Exists(one.KeyFile)),
        Path.Combine(home, DeviceName) is var device && DeviceFolder.Exists(device) ? device : null);

    public static bool HasLockedNode(string home) => Directory.Exists(home)
        && Directory.EnumerateDirectories(home).Any(static one => KeyLock.IsLocked(Path.Combine(one, "node.key")));

    /// <summary>A passphrase for a new node also locks the plain keys of the user in the same home.</summary>
    public static void FollowNode(CliContext context, ParseResult parsed, string keyFile)
    {
        var home = context.ContextsHomeOf(parsed);
        if (!Path.GetFullPath(keyFile).StartsWith(home + Path.DirectorySeparatorChar, StringComparison.Ordinal))
            return;
        var all = In(home);
        var plain = new UserKeys([.. all.Wallets.Where(static one => !KeyLock.IsLocked(one.KeyFile))],
            all.Device is { } device && !DeviceFolder.IsLockedAt(device) ? device : null);
        plain.Relock([], KeyLock.Current);
        foreach (var (name, _) in plain.Locks)
            context.Say(parsed, $"the passphrase now also locks {name}");
    }

    /// <param name="name">As the status shows it.</param>
    public UserKeys Only(string name)
    {
        var only = new UserKeys(
            [.. Wallets.Where(one => name == one.Name || name == $"{WalletFolder.Parent}/{one.Name}")],
            name == DeviceName ? Device : null);
        return !only.IsEmpty ? only : throw new CliException(
            ExitCode.NotFound, "NotFound", $"this home has no key '{name}'", "`quil encryption status` lists them");
    }

    /// <summary>Changes nothing unless the present passphrase, or else the next, opens all keys.</summary>
    /// <param name="nodeFiles">Further key files.</param>
    /// <returns>The number of files.</returns>
    public int Relock(IEnumerable<string> nodeFiles, KeyLock? next)
    {
        var device = Device is null ? null : DeviceFolder.Open(Device, new()
        {
            AskPassphrase = ()
                => [.. KeyLock.Current.Passphrase?.Spellings ?? [], .. next?.Passphrase?.Spellings ?? []],
        });
        var count = HomeLock.Apply(nodeFiles.Concat(Wallets.Select(static one => one.KeyFile)), next);
        device?.Relock(next is null ? null : next.UsedPassphrase ?? next.Passphrase!.Preferred);
        return count + (device is null ? 0 : 1);
    }
}
