namespace QuilActors.Sandbox;

/// <summary>A <see cref="GuestCall"/> that names its program by id.</summary>
sealed record CallRequest(
    Bytes32 ProgramId, GuestMessage Event, AppLimits Limits, Bytes32 Seed, long StartedAt, bool IsFresh)
{
    public static CallRequest Of(GuestCall call)
        => new(call.Program.Id, call.Event, call.Limits, call.Seed, call.StartedAt, call.IsFresh);
}
