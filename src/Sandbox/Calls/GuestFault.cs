namespace QuilActors.Sandbox;

/// <summary>Ends a call from within a host function. The guest cannot catch it.</summary>
sealed class GuestFault(CallOutcome outcome, string detail) : Exception(detail)
{
    public static GuestFault OutOfFuel => new(CallOutcome.OutOfFuel, "the call used all its fuel");

    public static GuestFault OutOfMemory => new(CallOutcome.OutOfMemory, "the call ran out of memory");

    public static GuestFault TimedOut => new(CallOutcome.TimedOut, "the call did not finish in time");

    public static GuestFault StackOverflow => new(CallOutcome.StackOverflow, "the call stack is exhausted");

    public GuestResult Result => new(outcome, Message);
}
