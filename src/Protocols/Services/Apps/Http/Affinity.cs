using System.Globalization;
using System.Text;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Keeps the requests of one visitor on one web instance. It depends only on the request and the plan, so all
/// nodes agree without sharing state. Instances are named by their numbers, which outlast a deploy.</summary>
/// <param name="Instance">The one that the visitor's cookie names.</param>
/// <param name="Address">The visitor's, if that decides.</param>
sealed record Affinity(int? Instance, string? Address)
{
    public const string CookieName = "quil_instance";

    static readonly TaggedHash AddressHash = new("qa/app/affinity");

    /// <returns>Null unless it is the number of an instance.</returns>
    public static int? ParseInstance(string? text)
        => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;

    /// <summary>The cookie grants nothing, so other sites may send it too, as a page does that polls the app.</summary>
    public static string CookieOf(int instance, bool isSecure) => string.Create(CultureInfo.InvariantCulture,
        $"{CookieName}={instance}; Path=/; HttpOnly; {(isSecure ? "SameSite=None; Secure" : "SameSite=Lax")}");

    /// <summary>An address chooses by rendezvous hashing, so the loss of an instance moves only its visitors.</summary>
    /// <param name="turn">Counts up. It is called for a visitor who has no instance among these.</param>
    /// <returns>Null if none is ready.</returns>
    public AppInstance? Choose(IReadOnlyList<AppInstance> ready, Func<uint> turn) => ready is [] ? null
        : Address is not null ? ready.MaxBy(one => AddressHash.Of(Encoding.UTF8.GetBytes($"{one.Number} {Address}")))
        : ready.FirstOrDefault(one => one.Number == Instance) ?? ready[(int)(turn() % ready.Count)];
}
