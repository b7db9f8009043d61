using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Spaces;

namespace QuilActors.Client.Private;

/// <summary>One device of a user, with that user's private chats and graphs. The servers store them, but cannot read
/// them. Any number of threads and processes can use the same folder at once.</summary>
[Experimental(Experiments.Diagnostic)]
public sealed class PrivateClient : IAsyncDisposable
{
    readonly DeviceFolder _device;
    readonly PersonalSpace _personal;
    readonly SpaceCatalog _catalog;
    readonly PrivateOptions _options;
    readonly ConcurrentDictionary<Space, PrivateSpace> _open = [];

    PrivateClient(DeviceFolder device, PersonalSpace personal, PrivateOptions options)
        => (_device, _personal, _catalog, _options) = (device, personal, new(device, personal, options), options);

    /// <summary>The URL of the relay, as <c>https://HOST/BUCKET</c>.</summary>
    public Uri Relay => _device.Relay;

    /// <summary>Opens a device's folder, or sets it up for a new user if it is empty or missing. A new user has no
    /// means of recovery before <see cref="ReplaceRecoveryKeyAsync"/>.</summary>
    /// <param name="relay">It may differ from the folder's in the host, but not in the bucket. Null for the folder's.
    /// </param>
    public static async Task<PrivateClient> OpenAsync(
        string folder, Uri? relay = null, PrivateOptions? options = null, CancellationToken cancel = default)
    {
        (folder, options) = (Path.GetFullPath(folder), options ?? new());
        if (relay is null)
        {
            return DeviceSetup.IsSetUp(folder) ? await StartAsync(DeviceFolder.Open(folder, options), options, cancel)
                : throw new PrivateException(PrivateError.NotFound, $"{folder} is not the folder of a device",
                    "set it up with `quil private init URL`, `quil private join` or `quil private recover URL`");
        }
        relay = RelayAddress.Normalize(relay);
        var (device, _) = await DeviceSetup.RunAsync(
            folder, relay, options, created => DeviceSetup.CreateAsync(created, options, cancel), cancel);
        RequireSameBucket(device, relay);
        if (device.Relay != relay)
            device.MoveTo(relay);
        return await StartAsync(device, options, cancel);
    }

    /// <summary>Sets up a folder as a further device, with a link from <see cref="AddDeviceAsync"/>.</summary>
    public static Task<PrivateClient> LinkAsync(
        string folder, string link, PrivateOptions? options = null, CancellationToken cancel = default)
    {
        var (secret, relay) = Newcomer.Parse(link);
        options ??= new();
        return secret.Purpose == WelcomePurpose.Device
            ? SetUpAsync(folder, relay, options, device => Newcomer.ClaimAsync(device, secret, options, cancel), cancel)
            : throw new PrivateException(PrivateError.BadInput, "this link is for a space, not for a device",
                "use it with `quil private join`");
    }

    /// <summary>Sets up a folder as a further device, with a key from <see cref="ReplaceRecoveryKeyAsync"/>.</summary>
    public static Task<PrivateClient> RecoverAsync(string folder, Uri relay, ReadOnlyMemory<byte> recoveryKey,
        PrivateOptions? options = null, CancellationToken cancel = default)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(recoveryKey.Length, WelcomeSecret.Length, nameof(recoveryKey));
        var secret = new WelcomeSecret(WelcomePurpose.Words, recoveryKey.ToArray());
        options ??= new();
        return SetUpAsync(
            folder, relay, options, device => DeviceSetup.RecoverAsync(device, secret, options, cancel), cancel);
    }

    /// <summary>Creates a chat, whose admin the user is.</summary>
    public async Task<PrivateChat> CreateChatAsync(
        string name, ChatOptions? options = null, CancellationToken cancel = default)
        => (PrivateChat)await CreateAsync(name, SpaceUse.Chat, options, cancel);

    /// <summary>Returns a chat of the user. It does not yet read its new messages.</summary>
    public Task<PrivateChat> GetChatAsync(string name, CancellationToken cancel = default)
        => GetAsync<PrivateChat>(name, cancel);

    /// <summary>Creates an empty graph, whose admin the user is.</summary>
    public async Task<PrivateGraph> CreateGraphAsync(string name, CancellationToken cancel = default)
    {
        var graph = (PrivateGraph)await CreateAsync(name, SpaceUse.Graph, null, cancel);
        graph.Follow();
        return graph;
    }

    /// <summary>Returns a graph of the user, synchronized and loaded into memory.</summary>
    public async Task<PrivateGraph> GetGraphAsync(string name, CancellationToken cancel = default)
    {
        var graph = await GetAsync<PrivateGraph>(name, cancel);
        await graph.SyncAsync(cancel);
        graph.Follow();
        return graph;
    }

    /// <summary>Returns a chat or a graph of the user.</summary>
    public Task<PrivateSpace> GetAsync(string name, CancellationToken cancel = default)
        => GetAsync<PrivateSpace>(name, cancel);

    /// <summary>The names of the user's spaces.</summary>
    public async Task<IReadOnlyList<string>> ListAsync(CancellationToken cancel = default)
        => [.. (await SpacesAsync(cancel)).Select(static one => one.Label)];

    /// <summary>Joins a space by a link. After a failure, the same device can try the link again.</summary>
    /// <param name="name">The user's own name for the space; by default, that which its creator gave it.</param>
    public async Task<PrivateSpace> JoinAsync(string link, string? name = null, CancellationToken cancel = default)
    {
        var (secret, relay) = InvitationIn(link);
        RequireSameBucket(_device, relay);
        await _personal.SyncAsync(cancel);
        name = name is null ? null : await RequireFreeAsync(name, cancel);
        await _catalog.RequireNoInviterAsync(secret.Name, cancel);
        var start = await Newcomer.ClaimAsync(_device, secret, _options, cancel);
        return Open(await _catalog.AddAsync(start, name, cancel));
    }

    /// <summary>Creates a space with the settings and contents that this device has of another, such as one that has
    /// forked. The user is its only member.</summary>
    public async Task<PrivateSpace> CopyAsync(PrivateSpace source, string name, CancellationToken cancel = default)
    {
        var settings = source.Space.Settings!;
        var options = new ChatOptions { IsForgetful = settings.IsForgetful, Keep = source.Keep };
        var copy = await CreateAsync(name, settings.Use, options, cancel);
        try
        {
            await source.CopyToAsync(copy, cancel);
            return copy;
        }
        catch (PrivateException e)
        {
            throw new PrivateException(e.Error, $"the copy '{copy.Name}' is incomplete: {e.Message}",
                "delete it with `quil private rm NAME` before you try again");
        }
    }

    /// <summary>The user's devices, and the member that stands for the recovery key.</summary>
    public async Task<IReadOnlyList<PrivateMember>> ListDevicesAsync(CancellationToken cancel = default)
    {
        await _personal.SyncAsync(cancel);
        return PrivateMember.AllOf((await _personal.Space.LoadAsync(cancel)).State);
    }

    /// <summary>Returns a link for <see cref="LinkAsync"/>. Whoever uses it first gets all of the user's spaces.
    /// </summary>
    /// <param name="page">The page of a web app that opens the link.</param>
    public async Task<string> AddDeviceAsync(string name, Uri? page = null, CancellationToken cancel = default)
    {
        return SpaceErrors.RequireName(name) != PersonalSpace.Words
            ? await InviteAsync(_personal.Space, name, isAdmin: true, WelcomePurpose.Device, page, cancel)
            : throw SpaceErrors.Of(_personal.Space, ChangeRefusal.NameTaken);
    }

    /// <summary>Removes a device, and replaces the user's keys in all spaces except forgetful chats.</summary>
    public async Task RemoveDeviceAsync(string name, CancellationToken cancel = default)
    {
        var isFound = await _personal.RemoveDeviceAsync(name, cancel);
        await ReplaceExposedKeysAsync(cancel);
        if (!isFound)
        {
            throw new PrivateException(PrivateError.NotFound, $"you have no device '{name}'",
                "give the exact name or the fingerprint, which `quil private device ls` lists");
        }
    }

    /// <summary>Makes a new recovery key, and locks out the old one. No device keeps it.</summary>
    /// <returns>The 32 bytes that the user's 24 words encode in BIP-39.</returns>
    public async Task<byte[]> ReplaceRecoveryKeyAsync(CancellationToken cancel = default)
    {
        byte[]? key = null;
        try
        {
            key = await _personal.ReplaceWordsAsync(cancel);
            await ReplaceExposedKeysAsync(cancel);
        }
        catch (PrivateException e) when (key is not null)
        {
            // The old key is gone, so the caller must get the new one.
            _options.OnNotice?.Invoke($"{e.Message}; {e.Hint}");
        }
        catch (PrivateException e) when (e.Error is PrivateError.Unavailable or PrivateError.OutcomeUnknown
            or PrivateError.Limited or PrivateError.Full)
        {
            throw new PrivateException(e.Error == PrivateError.OutcomeUnknown ? PrivateError.Unavailable : e.Error,
                e.Message, "you may now have no valid words, so run `quil private device rm words` until it succeeds");
        }
        return key;
    }

    /// <summary>Stops following, and closes the connections.</summary>
    public async ValueTask DisposeAsync()
    {
        foreach (var space in _open.Values)
            await space.CloseAsync();
        _catalog.Dispose();
        _personal.Space.Dispose();
    }

    /// <summary>The author of a device's link would get the keys of all spaces that the user joins later.</summary>
    internal static SpaceLink InvitationIn(string link)
        => Newcomer.Parse(link) is { Secret.Purpose: WelcomePurpose.Join } invitation ? invitation
            : throw new PrivateException(PrivateError.Conflict,
                "this link would make this a device of its author, not a member of a space",
                "if you have made it yourself, use it with `quil private device join` in an empty folder");

    internal async Task<PrivateSpace> CreateAsync(
        string name, SpaceUse use, ChatOptions? chat, CancellationToken cancel)
    {
        var keep = chat?.Keep is { } span ? TimeSpan.FromSeconds(Math.Ceiling(span.TotalSeconds)) : TimeSpan.Zero;
        var settings = new SpaceSettings(use, chat?.IsForgetful ?? false, keep, SpaceErrors.RequireName(name));
        if (!settings.IsValid || chat?.Keep <= TimeSpan.Zero)
            throw new PrivateException(PrivateError.BadInput, "a chat's keep must be from 1 s to 100 years");
        await _personal.SyncAsync(cancel);
        await RequireFreeAsync(name, cancel);
        var start = await Newcomer.CreateAsync(_device, settings, _options.UserName, _options, cancel);
        return Open(await _catalog.AddAsync(start, settings.Name, cancel));
    }

    internal async Task<T> GetAsync<T>(string name, CancellationToken cancel) where T : PrivateSpace
        => As<T>(await OpenAsync(await NamedAsync(name, isExact: false, cancel), cancel));

    /// <summary>Like <see cref="GetAsync{T}"/>, but a removed device also gets what it has read.</summary>
    internal async Task<T> GetCopyAsync<T>(string name, CancellationToken cancel) where T : PrivateSpace
    {
        try
        {
            return await GetAsync<T>(name, cancel);
        }
        catch (PrivateException e) when (e.Error == PrivateError.Removed)
        {
            await _personal.CatchUpAsync(cancel);
            if (Find(await _catalog.ListAsync(cancel), name, isExact: false) is not { } space
                || (await _catalog.OpenAsync(space, cancel)).State.Settings is null)
            {
                throw;
            }
            return As<T>(Open(space));
        }
    }

    /// <summary>Fails if this device has read of its removal.</summary>
    internal async Task RequireDeviceAsync(CancellationToken cancel)
    {
        using var visit = await _personal.Space.VisitAsync(cancel);
        visit.RequireMember();
    }

    /// <summary>Like <see cref="GetGraphAsync"/>, but the graph does not follow the log.</summary>
    internal async Task<PrivateGraph> LoadGraphAsync(string name, CancellationToken cancel)
    {
        var graph = await GetAsync<PrivateGraph>(name, cancel);
        graph.Follows = false;
        await graph.SyncAsync(cancel);
        return graph;
    }

    /// <summary>Unlike <see cref="GetAsync{T}"/>, this also finds a space that the device cannot read. It is for
    /// erasing, so it needs the exact name.</summary>
    internal async Task<Space> FindAsync(string name, CancellationToken cancel)
    {
        var space = await NamedAsync(name, isExact: true, cancel);
        await _catalog.OpenAsync(space, cancel);
        return space;
    }

    /// <summary>Only the first entry says what a space is, so a device that has not used it reads it first.</summary>
    internal async Task<PrivateSpace> OpenAsync(Space space, CancellationToken cancel)
    {
        if ((await _catalog.OpenAsync(space, cancel)).State.Settings is null)
            await space.SyncAsync(cancel);
        return Open(space);
    }

    internal async Task<string> InviteAsync(
        Space space, string name, bool isAdmin, WelcomePurpose purpose, Uri? page, CancellationToken cancel)
    {
        if (page is not (null or { IsAbsoluteUri: true, Scheme: "http" or "https" }))
            throw new PrivateException(PrivateError.BadInput, "the page's URL must begin with https:// or http://");
        WelcomeSecret? secret = null;
        await space.ChangeAsync(
            async author => secret = await author.InviteAsync(name, isAdmin, purpose, cancel), cancel);
        return new SpaceLink(secret!, Relay).Format(page);
    }

    /// <param name="isForced">Erases a space that has stopped, although the user stays its member.</param>
    internal async Task LeaveAsync(Space space, bool isForced, CancellationToken cancel)
    {
        try
        {
            await space.ChangeAsync(author => author.LeaveAsync(cancel), cancel);
        }
        catch (PrivateException e) when (e.Error is PrivateError.Removed or PrivateError.Deleted or PrivateError.Forked
            or PrivateError.Behind or PrivateError.Invalid or PrivateError.NotFound)
        {
            var isOver = e.Error == PrivateError.Deleted || (await space.LoadAsync(cancel)).HasEnded;
            if (!isOver && !isForced)
            {
                throw new PrivateException(e.Error, e.Message,
                    "`quil private leave NAME --force` erases your keys and copies without telling the others");
            }
        }
        await DropAsync(space, cancel);
    }

    internal async Task DeleteAsync(Space space, CancellationToken cancel)
    {
        try
        {
            await space.ChangeAsync(author => author.DeleteSpaceAsync(cancel), cancel);
        }
        catch (PrivateException e) when (e.Error == PrivateError.Deleted)
        {
        }
        await DropAsync(space, cancel);
    }

    static async Task<PrivateClient> SetUpAsync(
        string folder, Uri relay, PrivateOptions options, Func<DeviceFolder, Task<SpaceState>> obtain,
        CancellationToken cancel)
    {
        folder = Path.GetFullPath(folder);
        var (device, isNew) = DeviceSetup.IsSetUp(folder) ? default
            : await DeviceSetup.RunAsync(folder, RelayAddress.Normalize(relay), options, obtain, cancel);
        if (!isNew)
        {
            throw new PrivateException(PrivateError.Conflict, $"{folder} already is the folder of a device",
                "`quil private ls` shows its spaces; for a new device, choose another folder");
        }
        var client = await StartAsync(device, options, cancel);
        try
        {
            await client._personal.SyncAsync(cancel);
            return client;
        }
        catch
        {
            await client.DisposeAsync();
            throw;
        }
    }

    static async Task<PrivateClient> StartAsync(DeviceFolder device, PrivateOptions options, CancellationToken cancel)
    {
        var folder = DeviceSetup.FolderOf(device);
        using var held = await folder.LockAsync(cancel);
        var stored = folder.Load() ?? throw DeviceFolder.Damaged(device.Root);
        return new(device, new PersonalSpace(new Space(stored.State.Id, device, folder, null, options)), options);
    }

    /// <summary>Any node of a network serves the same relay, so the hosts may differ.</summary>
    static void RequireSameBucket(DeviceFolder device, Uri relay)
    {
        if (RelayAddress.BucketOf(relay) != RelayAddress.BucketOf(device.Relay))
        {
            throw new PrivateException(PrivateError.Conflict,
                $"{device.Root} belongs to the relay {device.Relay}, not to {relay}",
                "use another folder for that one");
        }
    }

    static T As<T>(PrivateSpace space) where T : PrivateSpace => space as T ?? throw new PrivateException(
        PrivateError.Conflict, $"{space.Space.Title} is a {(space is PrivateChat ? "chat" : "graph")}",
        "`quil private ls` shows what your spaces are");

    internal async Task<List<Space>> SpacesAsync(CancellationToken cancel)
    {
        var (spaces, outage) = await SpacesOrOutageAsync(cancel);
        if (outage is not null)
            _options.OnNotice?.Invoke(outage.Message);
        return spaces;
    }

    /// <summary>A device whose personal space has stopped, or cannot be reached, can still read the others.</summary>
    internal async Task<(List<Space> Spaces, PrivateException? Outage)> SpacesOrOutageAsync(CancellationToken cancel)
    {
        try
        {
            await _personal.SyncAsync(cancel);
        }
        catch (PrivateException e) when (e.Error is PrivateError.Forked or PrivateError.Behind or PrivateError.Invalid
            or PrivateError.Deleted or PrivateError.NotFound or PrivateError.Unavailable)
        {
            await _personal.CatchUpAsync(cancel);
            if (e.Error == PrivateError.Unavailable)
            {
                if (await _catalog.ListAsync(cancel) is [_, ..] known)
                    return (known, e);
                throw;
            }
            _options.OnNotice?.Invoke(e.Message);
        }
        return (await _catalog.ListAsync(cancel), null);
    }

    /// <summary>It leaves an outage to the space's own next request, so that the user is told once.</summary>
    async Task<Space> NamedAsync(string name, bool isExact, CancellationToken cancel)
    {
        var (spaces, outage) = await SpacesOrOutageAsync(cancel);
        return Find(spaces, name, isExact) ?? throw outage ?? new PrivateException(PrivateError.NotFound,
            $"you have no space '{name}'", "give the exact name or the id, which `quil private ls -o wide` lists");
    }

    /// <summary>An id comes first, since whoever invites the user chooses the name.</summary>
    static Space? Find(List<Space> spaces, string name, bool isExact)
        => spaces.Find(one => one.Id.ToString() == name) ?? spaces.Find(one => one.Label == name)
            ?? (!isExact && spaces.FindAll(one => one.Label.Trim() == name.Trim()) is [var only] ? only : null);

    async Task<string> RequireFreeAsync(string name, CancellationToken cancel)
    {
        name = SpaceErrors.RequireName(name);
        return (await _catalog.ListAsync(cancel)).TrueForAll(one => one.Label != name) ? name
            : throw new PrivateException(
                PrivateError.Conflict, $"you already have a space '{name}'", "choose another name");
    }

    /// <summary>A space that fails does not keep the others exposed.</summary>
    async Task ReplaceExposedKeysAsync(CancellationToken cancel)
    {
        await _personal.SyncAsync(cancel);
        var failures = new List<(Space Space, PrivateException Cause)>();
        foreach (var space in await _catalog.ListAsync(cancel))
        {
            try
            {
                if ((await _catalog.OpenAsync(space, cancel)) is { RecordedAt: not null, HasEnded: false })
                    await space.SyncAsync(cancel);
            }
            catch (PrivateException e)
            {
                if (e.Error != PrivateError.Deleted && !await HasEndedAsync(space, e))
                    failures.Add((space, e));
            }
        }
        if (failures is [var (_, cause), ..])
        {
            throw new PrivateException(cause.Error,
                $"the old keys still work in {string.Join(", ", failures.Select(static one => one.Space.Title))}: "
                + cause.Message, "`quil private ls` tries again, and shows each space's problem");
        }

        async Task<bool> HasEndedAsync(Space space, PrivateException e)
            => e.Error == PrivateError.Removed && (await space.LoadAsync(cancel)).HasEnded;
    }

    async Task DropAsync(Space space, CancellationToken cancel)
    {
        if (_open.TryRemove(space, out var open))
            await open.CloseAsync();
        await _catalog.DropAsync(space, cancel);
    }

    PrivateSpace Open(Space space) => _open.GetOrAdd(space, Wrap);

    PrivateSpace Wrap(Space space) => space.Settings!.Use switch
    {
        SpaceUse.Chat => new PrivateChat(this, space),
        SpaceUse.Graph => new PrivateGraph(this, space),
        _ => throw new PrivateException(PrivateError.Invalid, $"this version cannot open {space.Title}"),
    };
}
