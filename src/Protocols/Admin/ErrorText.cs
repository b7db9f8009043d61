namespace QuilActors.Protocols.Admin;

/// <summary>An error message of the form "cause; remedy".</summary>
static class ErrorText
{
    /// <returns>The remedy is null if the message has none.</returns>
    public static (string Cause, string? Remedy) Split(string message)
        => message.Split("; ", 2) is [var cause, var remedy] ? (cause, remedy) : (message, null);
}
