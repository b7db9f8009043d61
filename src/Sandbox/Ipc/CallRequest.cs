namespace QuilActors.Sandbox;

/// <summary>A <see cref="GuestCall"/> that names its program by id.</summary>
/// <param name="App">Whose share of the processors it uses.</param>
sealed record CallRequest(
    Bytes32 ProgramId, GuestMessage Event, AppLimits Limits, Bytes32 Seed, long StartedAt, bool IsFresh,
    string App = "")
{
    public static CallRequest Of(GuestCall call) => new(
        call.Program.Id, call.Event, call.Limits, call.Seed, call.StartedAt, call.IsFresh, call.Program.Manifest.Name);
}
