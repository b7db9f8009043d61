using System.Globalization;
using System.Text.RegularExpressions;

namespace QuilActors.Protocols.Stripes;

/// <summary>Names one attempt at a backup, and its files. No name is ever written with two contents.</summary>
/// <param name="Network">From the genesis, so a restored network shares no file with its predecessor.</param>
/// <param name="Number">Orders a network's runs without a clock.</param>
sealed partial record BackupRunId(string Network, ulong Number, string Nonce)
{
    public const string Claims = "claims/", Manifests = "backups/", Packs = "packs/";
    public const int NonceBytes = 8;

    public string Claim => Claims + Stem;

    public string Manifest => Manifests + Stem;

    string Stem => $"{Network}/{Number:D8}-{Nonce}";

    /// <summary>A pack may have any suffix, so that temporary files are collected too.</summary>
    [GeneratedRegex(@"^[a-z]+/([0-9a-f]{8})/([0-9]{8}|[1-9][0-9]{8,17})-([0-9a-f]{16})(-[^/]+)?\z")]
    static partial Regex FileName { get; }

    /// <returns>Null for a file that no run wrote.</returns>
    public static BackupRunId? Of(string file)
        => FileName.Match(file) is { Success: true, Groups: var parts }
            && parts[4].Success == file.StartsWith(Packs, StringComparison.Ordinal)
            ? new(parts[1].Value, ulong.Parse(parts[2].Value, CultureInfo.InvariantCulture), parts[3].Value) : null;

    public string Pack(int position) => $"{Packs}{Stem}-{position}";

    /// <summary>The id by which operators know the backup.</summary>
    public override string ToString() => $"{Network}-{Number}";
}
