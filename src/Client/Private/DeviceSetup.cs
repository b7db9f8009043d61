using QuilActors.Protocols.Spaces;
using QuilActors.Storage.Ports;

namespace QuilActors.Client.Private;

/// <summary>Gives a device's folder its personal space: a new one, or the user's by a link or the recovery words.
/// </summary>
static class DeviceSetup
{
    const string Personal = "personal";

    /// <summary>A folder is marked once its personal space has been read and checked.</summary>
    const string Ready = "ready";

    public static bool IsSetUp(string path)
        => File.Exists(Path.Combine(path, Ready)) || Directory.Exists(Path.Combine(path, DeviceFolder.Spaces));

    public static SpaceFolder FolderOf(DeviceFolder device) => new(device, Path.Combine(device.Root, Personal));

    /// <param name="obtain">Returns the first state of the personal space.</param>
    /// <returns>The folder, and whether this call has set it up.</returns>
    public static async Task<(DeviceFolder Device, bool IsNew)> RunAsync(string path, Uri relay, PrivateOptions options,
        Func<DeviceFolder, Task<SpaceState>> obtain, CancellationToken cancel)
    {
        DeviceFolder.CreateDirectory(path);
        using var held = await FolderLock.TakeAsync(Path.Combine(path, "lock"), cancel);
        if (IsSetUp(path))
            return (DeviceFolder.Open(path, options), false);
        var device = DeviceFolder.Create(path, relay, options);
        var start = await obtain(device);
        using var space = new Space(start.Id, device, FolderOf(device), null, options);
        await Newcomer.ReadAsync(space, start, isPersonal: true, cancel);
        AtomicFile.Replace(Path.Combine(path, Ready), [], isSecret: false);
        return (device, true);
    }

    public static Task<SpaceState> CreateAsync(DeviceFolder device, PrivateOptions options, CancellationToken cancel)
        => Newcomer.CreateAsync(device, new SpaceSettings(SpaceUse.Personal, false, TimeSpan.Zero, Personal),
            Newcomer.FreeName(options.DeviceName.Trim(), [PersonalSpace.Words]), options, cancel);

    /// <summary>Reads as the member of the words, whose seed never reaches the disk under a stored key, and adds this
    /// device.</summary>
    public static async Task<SpaceState> RecoverAsync(
        DeviceFolder device, WelcomeSecret secret, PrivateOptions options, CancellationToken cancel)
    {
        var name = SpaceErrors.RequireName(options.DeviceName);
        var words = await Newcomer.ClaimAsync(device, secret, options, cancel);
        var scratch = device.Scratch("recovering");
        try
        {
            using var space = new Space(words.Id, scratch, FolderOf(scratch), null, options);
            await Newcomer.ReadAsync(space, words, isPersonal: true, cancel);
            using var visit = await space.VisitAsync(cancel);
            name = Newcomer.FreeName(
                name, visit.State.Members.Select(static one => one.Name).Append(PersonalSpace.Words));
            return await new SpaceAuthor(space, visit).AddAsync(name, Standing.Active, isAdmin: true, null, cancel);
        }
        finally
        {
            Directory.Delete(scratch.Root, recursive: true);
        }
    }
}
