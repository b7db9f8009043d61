using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>Checks an operator's changes. Each check returns why the change is refused, or null.</summary>
static class StorageChangeRules
{
    public const int HoldersMax = 100, LabelLengthMax = 40;

    const long SizeMin = 4 << 20;

    /// <summary>The holders with this name or key. Two members may have given the same name concurrently.</summary>
    public static HolderRecord[] Matching(IEnumerable<HolderRecord> holders, string text)
        => [.. holders.Where(holder => AreSame(holder.Name, text) || AreSame(holder.Key.ToString(), text))];

    public static string FreeName(IReadOnlyList<HolderRecord> holders) => Enumerable.Range(1, holders.Count + 1)
        .Select(static number => $"h{number}").First(name => Matching(holders, name) is []);

    public static string? CheckValues(HolderRecord holder)
        => CheckLabel("name", holder.Name) ?? CheckLabel("zone", holder.Zone)
            ?? (holder.SizeBytes is < SizeMin or > HolderStatus.SizeBytesMax
                ? $"the size of {holder.SizeBytes} bytes is not between 4 MiB and 1 PiB; give a unit, as in 500GiB"
                : null);

    /// <summary>Checks a new or changed holder against the others.</summary>
    public static string? CheckHolder(CatalogSummary catalog, HolderRecord holder)
    {
        HolderRecord[] others = [.. catalog.Holders.Where(other => other.Key != holder.Key)];
        if (others.Length >= HoldersMax)
            return $"an account has at most {HoldersMax} holders; drain and remove one first";
        if (Matching(others, holder.Name) is not [])
            return $"another holder is named {holder.Name}; choose a different one with --name";
        return catalog.Code is { } code && CheckCode(catalog.Holders, code) is null
            && CheckCode([.. others, holder], code) is { } reason
            ? $"with this change of {holder.Name}, {reason}"
            : null;
    }

    /// <summary>Refuses a drain that could never finish.</summary>
    public static string? CheckDrain(CatalogSummary catalog, HolderRecord holder)
        => catalog.Code is { } code && !catalog.Rents && holder.State != HolderState.Draining
            && CheckCode(catalog.Holders.Where(other => other.Key != holder.Key), code) is { } reason
            ? $"without {holder.Name}, {reason}"
            : null;

    /// <summary>Refuses to leave a market while the rented holders have data that could go nowhere else.</summary>
    public static string? CheckLeaving(CatalogSummary catalog) => catalog.StripedBytes > 0 && NeedsRented(catalog)
        ? $"the rented holders have {catalog.StripedBytes} bytes of objects, and the account's own are too few for "
            + $"the code {catalog.Code}; move them to the members with `quil account leave --take-back`, add holders "
            + "with `quil storage add`, or delete the objects with their versions"
        : null;

    /// <summary>The account leaves its market without data on holders, and gives up its recovery points.</summary>
    public static bool GivesUpHolders(CatalogSummary catalog)
        => catalog is { Rents: false, StripedBytes: 0 } && NeedsRented(catalog);

    public static string? CheckCode(IEnumerable<HolderRecord> holders, ErasureCode code)
    {
        HolderRecord[] inUse = [.. holders.Where(static holder => holder.State == HolderState.InUse)];
        var placement = new PiecePlacement(
            inUse.Select(static holder => new HolderSpace(holder.Key, holder.Zone, 0, 0, HolderCondition.Healthy)), 0);
        return placement.Shortage(code, 0, [], PiecePurpose.NewData) is { } shortage
            ? $"the code {code} needs {shortage}: it takes {code.N} holders, at most {code.ZonePiecesMax} of them in "
                + "one zone; add holders with `quil storage add`, or choose another code"
            : null;
    }

    public static string? CheckRemoval(StorageStatusView status, Bytes32 key)
        => status.Holders.FirstOrDefault(one => one.Key == key) is not { } holder
            || holder.State == HolderCondition.Drained || status is { Code: null, Stripes: 0 }
            || holder is { Pieces: 0, State: not (HolderCondition.Unknown or HolderCondition.Draining) }
            ? null
            : $"stripes may still need pieces on {holder.Name}; run `quil storage drain {holder.Name}` first, which "
                + "also works if it is gone, or give the pieces up with --force";

    static bool NeedsRented(CatalogSummary catalog)
        => catalog.Code is { } code && catalog.Holders.Any(static holder => holder.IsRented)
            && CheckCode(catalog.Holders.Where(static holder => !holder.IsRented), code) is not null;

    static bool AreSame(string known, string typed) => known.Equals(typed.Trim(), StringComparison.OrdinalIgnoreCase);

    static string? CheckLabel(string what, string? text)
        => text is null || (text.Length is > 0 and <= LabelLengthMax && char.IsLetterOrDigit(text[0])
            && text.All(static one => char.IsLetterOrDigit(one) || one is '-' or '_' or '.' or ' '))
            ? null
            : $"the {what} '{text}' is not valid: use 1 to {LabelLengthMax} letters, digits, spaces, '-', '_' or '.', "
                + "beginning with a letter or digit";
}
