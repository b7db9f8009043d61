using QuilActors.Protocols.Stripes;

namespace QuilActors.Cli.Stripes;

/// <summary>Presents the state of an account's storage as text.</summary>
static class StorageReport
{
    public static void Print(CliContext context, Printer print, StorageStatusView status)
    {
        print.One(status, StorageJson.Default.StorageStatusView, [.. Fields(print, status)]);
        if (!print.IsTable)
            return;
        if (status.Holders.Count > 0)
        {
            context.Print("");
            PrintHolders(print, status.Holders);
        }
        string[] lines = [.. status.Work.Select(Progress), .. status.Problems.Select(static one => $"warning: {one}")];
        if (lines.Length > 0)
            context.Print("");
        Array.ForEach(lines, context.PrintWrapped);
    }

    /// <summary>What the code tolerates and costs, or the next step if there is none.</summary>
    public static string Code(StorageStatusView status)
    {
        if (ErasureCode.TryParse(status.Code, out var code))
        {
            if (code == ErasureCode.Single)
                return $"{code}: the member's disk has the only copy, and its backups do not include that";
            return string.Create(CultureInfo.InvariantCulture, $"{code}: any {Units.Count(code.Parity, "holder")} may "
                + $"be lost; {(double)code.N / code.K:0.##} bytes on disk for each byte");
        }
        return "none; members store all blocks until you " + (status is { Holders.Count: < 2, Market: null }
            ? "add holders with `quil storage add`"
            : "run `quil storage code K/N`");
    }

    public static string Progress(StorageWorkView work)
    {
        var total = Math.Max(work.Total, work.Done);
        var amount = work.Kind switch
        {
            StorageWorkKind.Stripe => $"{Units.Bytes(work.Done)} of {Units.Bytes(total)}",
            StorageWorkKind.Repair or StorageWorkKind.Rewrite => $"{work.Done} of {Units.Count(total, "stripe")}",
            _ => $"{work.Done} of {Units.Count(total, "piece")}",
        };
        var title = $"{Lower(work.Kind)} {work.Holder}";
        return Plain.Line($"{title,-10} {ProgressLine.Bar(work.Done, Math.Max(total, 1))} {amount}"
            + (work.WaitsFor is null ? "" : $"; waiting: {work.WaitsFor}"));
    }

    static IEnumerable<(string, string)> Fields(Printer print, StorageStatusView status)
    {
        yield return ("code", Code(status));
        if (status.Holders.Count == 0 && status.Stripes == 0)
            yield break;
        yield return ("capacity", $"{Units.Bytes(status.CapacityBytes)}, {Units.Bytes(status.FreeBytes)} free"
            + (status.Market is null ? "" : "; more is rented as needed, within the budget"));
        yield return ("striped", $"{Units.Bytes(status.StripedBytes)} in {Units.Count(status.Stripes, "stripe")}");
        yield return ("unstriped", Units.Bytes(status.UnstripedBytes));
        if (status.RetiredBytes > 0)
            yield return ("to be freed", Units.Bytes(status.RetiredBytes));
        if (status.Weakest is { } weakest)
            yield return ("weakest stripe", $"{weakest.Available} of {weakest.Total} pieces, {weakest.Needed} needed");
        if (status.DegradedStripes > 0)
        {
            yield return ("degraded",
                $"{Units.Count(status.DegradedStripes, "stripe")}, {status.UnreadableStripes} unreadable");
        }
        yield return ("steward", status.Steward ?? "none answers, so the health of holders and stripes is unknown");
        yield return ("recovery point", status.RecoveryPoint is { } point ? print.Time(point.Time) : "none yet");
    }

    static void PrintHolders(Printer print, IReadOnlyList<StorageHolderView> holders) => print.Table(holders,
        new Column<StorageHolderView>("HOLDER", static holder => holder.Name),
        new("STATE", static holder => Lower(holder.State)),
        new("ZONE", static holder => holder.Zone ?? "-"),
        new("USED", static holder => Units.Bytes(holder.UsedBytes), Right: true),
        new("SIZE", static holder => Units.Bytes(holder.SizeBytes), Right: true),
        new("PIECES", static holder => $"{holder.Pieces}", Right: true),
        new("DAMAGED", static holder => $"{holder.DamagedPieces}", Right: true),
        new("ADDRESSES", static holder => string.Join(' ', holder.Addresses), WideOnly: true),
        new("NOTE", static holder => holder.Reason ?? ""));

    static string Lower(Enum value) => value.ToString().ToLowerInvariant();
}
