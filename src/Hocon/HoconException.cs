namespace QuilActors.Hocon;

/// <summary>A HOCON error; the parser throws no other exception. Its one-line message, <c>source:line:column: what</c>,
/// says what is wrong and what was expected.</summary>
sealed class HoconException : Exception
{
    internal HoconException(Origin origin, string what, Exception? cause = null)
        : base($"{origin}: {what}", cause)
    {
        Origin = origin;
        What = what;
    }

    /// <summary>The location of the error.</summary>
    public Origin Origin { get; }

    /// <summary>The message without the location.</summary>
    public string What { get; }
}
