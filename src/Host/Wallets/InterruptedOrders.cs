using System.Globalization;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Ledger.Orders;

namespace QuilActors.Host.Wallets;

/// <summary>Tells the orders whose command was interrupted from the others, so that a repeated command continues
/// such an order instead of paying again. Each order has a file, which its command keeps locked while it runs, and
/// fills once it has reported the outcome.</summary>
sealed class InterruptedOrders(WalletFolder wallet)
{
    const string Continued = ".continued";

    static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50), Patience = TimeSpan.FromMinutes(5);

    readonly string _folder = Path.Combine(wallet.Folder, "sends");

    /// <summary>Keeps other commands from placing or adopting an order, until it is disposed.</summary>
    /// <exception cref="SetupException">Another command has kept it for minutes.</exception>
    public async Task<IDisposable> EnterAsync(CancellationToken cancel)
    {
        OwnerOnly.MakeFolder(_folder);
        for (var waited = TimeSpan.Zero; waited < Patience; waited += Pause)
        {
            if (TryLock("lock") is { } file)
                return file;
            await Task.Delay(Pause, cancel);
        }
        throw new SetupException($"another command keeps the wallet '{wallet.Name}' locked",
            "let it go on if it is suspended, or end it", SetupFault.Conflict);
    }

    /// <summary>Call it after <see cref="EnterAsync"/>.</summary>
    /// <returns>Null if a command is following the order, or has reported its outcome.</returns>
    public SendMark? TryTake(long order)
    {
        if (IsReported(order))
            return null;
        var file = TryLock(order.ToString(CultureInfo.InvariantCulture));
        if (file is { Length: 0 })
            return new SendMark(file);
        file?.Dispose();
        return null;
    }

    public bool IsReported(long order) => new FileInfo(PathOf(order)) is { Exists: true, Length: > 0 };

    /// <summary>Whether a repeated command has taken the order over, and has not reported its outcome.</summary>
    public bool IsContinued(long order) => File.Exists(PathOf(order) + Continued) && !IsReported(order);

    public void SetContinued(long order) => TryLock(Path.GetFileName(PathOf(order)) + Continued)?.Dispose();

    /// <summary>Call it after <see cref="EnterAsync"/>, for an order that was placed since.</summary>
    public SendMark TakeNew(long order)
    {
        // A book that was lost may have had an order with this number.
        File.Delete(PathOf(order));
        File.Delete(PathOf(order) + Continued);
        return TryTake(order) ?? throw new IOException($"cannot lock the order {order} in {_folder}");
    }

    /// <summary>Call it after <see cref="EnterAsync"/>. It deletes the marks of orders that the book lacks.</summary>
    public void Prune(IEnumerable<TrackedOrder> orders)
    {
        var kept = orders.Select(static order => order.Id).ToHashSet();
        foreach (var path in Directory.GetFiles(_folder))
        {
            if (long.TryParse(Path.GetFileNameWithoutExtension(path), CultureInfo.InvariantCulture, out var id)
                && !kept.Contains(id))
                File.Delete(path);
        }
    }

    string PathOf(long order) => Path.Combine(_folder, order.ToString(CultureInfo.InvariantCulture));

    FileStream? TryLock(string name)
    {
        var path = Path.Combine(_folder, name);
        try
        {
            return OwnerOnly.Lock(path);
        }
        catch (IOException) when (File.Exists(path))
        {
            return null;
        }
    }
}

/// <summary>A command's claim to report the outcome of one order.</summary>
sealed class SendMark(FileStream file) : IDisposable
{
    /// <summary>If this fails, as on a full disk, a later command only reports the outcome again.</summary>
    public void SetReported()
    {
        try
        {
            file.WriteByte((byte)'\n');
            file.Flush(flushToDisk: true);
        }
        catch (IOException)
        {
            // The payment's own outcome is what the command must report.
        }
    }

    public void Dispose() => file.Dispose();
}
