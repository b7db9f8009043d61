using System.Globalization;

namespace QuilActors.Protocols.Services.Access;

/// <summary>A key or bucket policy as it is stored: <c>#VERSION</c> on a line of its own, then the document. The line
/// is absent for version 0. A client cannot supply it, because the document must be JSON.</summary>
/// <param name="Version">The <see cref="Users.Version"/> at which it was written.</param>
readonly record struct StoredPolicy(string Document, long Version)
{
    public static StoredPolicy Decode(string stored) => stored.Split('\n', 2) is [['#', .. var number], var document]
        && long.TryParse(number, CultureInfo.InvariantCulture, out var version)
            ? new(document, version) : new(stored, 0);

    public string Encode()
        => Version == 0 ? Document : string.Create(CultureInfo.InvariantCulture, $"#{Version}\n{Document}");
}
