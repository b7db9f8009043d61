using Microsoft.AspNetCore.Connections;

namespace QuilActors.Host;

/// <summary>A port or socket that the node cannot listen on.</summary>
/// <param name="what">Which listener, e.g. <c>gateway</c>.</param>
/// <param name="address">Address and port, or path.</param>
/// <param name="cause">What the system said.</param>
sealed class ListenerException(string what, string address, Exception cause)
    : Exception($"the {what} cannot listen on {address}: {Why(cause)}", cause)
{
    /// <summary>Which listener.</summary>
    public string What { get; } = what;

    /// <summary>Address and port, or path.</summary>
    public string Address { get; } = address;

    /// <summary>Whether another program is using the address.</summary>
    public bool IsInUse { get; } = Inner(cause) is AddressInUseException;

    static string Why(Exception cause) => Inner(cause) is AddressInUseException
        ? "it is in use by another program"
        : Inner(cause).Message;

    static Exception Inner(Exception cause) => cause.InnerException is AddressInUseException inner ? inner : cause;
}
