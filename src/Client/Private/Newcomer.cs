using QuilActors.Protocols.Spaces;

namespace QuilActors.Client.Private;

/// <summary>The ways in which a device comes by its first state of a space.</summary>
static class Newcomer
{
    /// <summary>Begins a space on the relay. If the caller dies before it stores the result, nothing of value is lost.
    /// </summary>
    public static async Task<SpaceState> CreateAsync(
        DeviceFolder device, SpaceSettings settings, string creator, PrivateOptions options, CancellationToken cancel)
    {
        var now = device.Clock.Now.Latest;
        var (entry, start) = SpaceWriter.Create(settings, SpaceErrors.RequireName(creator), now, options.Entropy);
        using var relay = new SpaceRelayClient(device.Relay, device.Clock, start.Id, options);
        try
        {
            await relay.AppendAsync(entry, null, isRepair: false, cancel);
        }
        catch (PrivateException e) when (e.RelayCode == RelayCodes.Denied)
        {
            var space = settings.Use == SpaceUse.Personal ? "your personal space, which every user has," : "the space";
            throw new PrivateException(e.Error, $"{space} cannot be created: {e.Message}", options.Grant is null
                ? "give --grant-command, or PrivateOptions.Grant, which gets a presigned URL from the relay's owner"
                : e.Hint);
        }
        return start;
    }

    public static SpaceLink Parse(string link) => SpaceLink.Parse(link) ?? throw new PrivateException(
        PrivateError.BadInput, "this is not a whole invitation link", "copy all of it, including the part after #");

    public static async Task<SpaceState> ClaimAsync(
        DeviceFolder device, WelcomeSecret secret, PrivateOptions options, CancellationToken cancel)
    {
        using var relay = new SpaceRelayClient(device.Relay, device.Clock, default, options);
        try
        {
            return secret.Open(await relay.ClaimAsync(secret.Name, device.ClaimOf(secret.Name), cancel))
                ?? throw BadWelcome("its data was altered");
        }
        catch (PrivateException e) when (e.RelayCode == RelayCodes.NoWelcome)
        {
            throw secret.Purpose == WelcomePurpose.Words
                ? new PrivateException(PrivateError.NotFound, $"{device.Relay} knows no user with these words",
                    "check the URL; words that were replaced no longer work")
                : new PrivateException(PrivateError.NotFound, $"{device.Relay} has no invitation for this link",
                    "it was used or cancelled, has expired, or belongs to another relay; ask for a new one");
        }
    }

    /// <summary>Gives a space its first state, and reads to the end without writing. A failure leaves no folder.
    /// </summary>
    public static async Task<SpaceSettings> ReadAsync(
        Space space, SpaceState start, bool isPersonal, CancellationToken cancel)
    {
        using (await space.Folder.LockAsync(cancel))
            space.Folder.Save(new StoredSpace("", start), null);
        try
        {
            using var visit = await space.VisitAsync(cancel);
            await visit.ReadToEndAsync(null, cancel);
            return visit.State is { OwnSeed: not null, Settings: { } settings }
                && settings.Use == SpaceUse.Personal == isPersonal ? settings
                    : throw BadWelcome("it is for something else");
        }
        catch (Exception e) when (e is PrivateException or OperationCanceledException)
        {
            await space.Folder.EraseAsync(CancellationToken.None);
            throw;
        }
    }

    /// <summary>The name, or if it is taken, its beginning with a number.</summary>
    public static string FreeName(string name, IEnumerable<string> taken)
        => Enumerable.Range(2, int.MaxValue - 2)
            .Select(number => $"{string.Concat(name.EnumerateRunes().Take(24))}-{number}")
            .Prepend(name).Except(taken).First();

    static PrivateException BadWelcome(string cause)
        => new(PrivateError.Invalid, $"the invitation cannot be used: {cause}", "ask for a new one");
}
