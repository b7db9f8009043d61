namespace QuilActors.Sandbox.Volumes;

/// <summary>Translates between the ids that the app sees, which are stored, and those of the user namespace that has
/// mounted the volume. An id outside the range, as from an imported archive, appears as the first.</summary>
sealed record IdMap(uint Stored, uint Mounted, uint Count)
{
    /// <summary>If set, <see cref="Owner.App"/> has this id instead of its place in the range.</summary>
    public uint? App { get; init; }

    public static IdMap Of(IdRange ids, bool hasPlainProcesses)
        => new(0, (uint)ids.First, ServiceRules.IdCount) { App = hasPlainProcesses ? (uint)ids.App : null };

    public Owner ToStored(Owner ids) => new(ToStored(ids.User), ToStored(ids.Group));

    public Owner ToMounted(Owner ids) => new(ToMounted(ids.User), ToMounted(ids.Group));

    uint ToStored(uint id) => id == App ? Owner.App.User : Shift(id, Mounted, Stored);

    uint ToMounted(uint id) => id == Owner.App.User && App is { } app ? app : Shift(id, Stored, Mounted);

    uint Shift(uint id, uint from, uint to) => id >= from && id - from < Count ? to + (id - from) : to;
}
