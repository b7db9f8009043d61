using System.Text.Json.Nodes;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Wire;

namespace QuilActors.Cli.Fs;

/// <summary>Works on many files at once, and reports the progress and the result. A file that fails is named, and the
/// others go on. A failure that would hit them all ends the run. Thread-safe.</summary>
sealed class BulkRun(CliContext context, ParseResult parsed, bool isDryRun)
{
    public const int InFlightMax = 16;

    const int AttemptsMax = 3;

    static readonly ExponentialBackoff Backoff = new(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(2));

    readonly Lock _gate = new();
    readonly ProgressLine _line = new(context, parsed);
    readonly Printer _print = context.Printer(parsed);
    readonly List<(string Action, string Path)> _planned = [];
    long _copied, _copiedBytes, _deleted, _unchanged, _skipped, _listed;

    public bool IsDryRun => isDryRun;

    public long Failed { get; private set; }

    public long Deleted => _deleted;

    public static Option<bool> DryRunOption() => new("--dry-run") { Description = "only list what would change" };

    /// <summary>Shows that a long listing advances.</summary>
    public T Listed<T>(T item)
    {
        _listed++;
        _line.Show(() => $"{_listed} listed");
        return item;
    }

    /// <param name="work">Must be idempotent. It may report the bytes that it has transferred so far.</param>
    public async Task ForEachAsync<T>(
        IReadOnlyList<T> items, Func<T, (string Name, long Bytes)> describe,
        Func<T, Action<long>, CancellationToken, Task> work, CancellationToken cancel)
    {
        // A request takes about as long as this many bytes.
        const long RequestBytes = 64 << 10;
        var (done, doneBytes, totalBytes) = (0L, 0L, items.Sum(item => describe(item).Bytes));
        var options = new ParallelOptions { MaxDegreeOfParallelism = InFlightMax, CancellationToken = cancel };
        try
        {
            await Parallel.ForEachAsync(items, options, async (item, token) =>
            {
                var ((name, bytes), counted) = (describe(item), 0L);
                if (await TryAsync(() => work(item, sent => Advance(sent, 0), token), token) is { } cause)
                    Fail(name, cause);
                Advance(bytes, 1);

                void Advance(long sent, int ended)
                {
                    lock (_gate)
                    {
                        sent = Math.Min(sent, bytes);
                        (done, doneBytes, counted) = (done + ended, doneBytes + sent - counted, sent);
                        _line.Show(Progress);
                    }
                }
            });
        }
        finally
        {
            _line.Clear();
        }

        string Progress()
            => $"{ProgressLine.Bar(doneBytes + (done * RequestBytes), totalBytes + (items.Count * RequestBytes))} "
                + $"{done} of {items.Count}"
                + (totalBytes == 0 ? "" : $", {Units.Bytes(doneBytes)} of {Units.Bytes(totalBytes)}");
    }

    public void OnCopied(string target, long bytes)
    {
        Interlocked.Add(ref _copiedBytes, bytes);
        Count(ref _copied, "copy", target);
    }

    public void OnDeleted(string target) => Count(ref _deleted, "delete", target);

    public void OnUnchanged(long count) => Interlocked.Add(ref _unchanged, count);

    public void Skip(string name, string what)
    {
        _skipped++;
        Say($"skipped {name}, which is {what}");
    }

    public void Fail(string name, string cause)
    {
        lock (_gate)
        {
            Failed++;
            _line.Clear();
            context.Complain(Plain.Line($"quil: {name}: {cause}"));
        }
    }

    public void Say(string message)
    {
        _line.Clear();
        context.Say(parsed, Plain.Line(message));
    }

    /// <exception cref="CliException">Some file has failed.</exception>
    public void Finish()
    {
        _line.Clear();
        var planned = _planned.OrderBy(static one => one.Path, Utf8Order.Instance);
        if (_print.IsTable)
        {
            foreach (var (action, path) in planned)
                context.Print(Plain.Line($"{action} {path}"));
            Say(Summary());
        }
        else
        {
            _print.Document(new JsonObject
            {
                ["copied"] = _copied,
                ["copiedBytes"] = _copiedBytes,
                ["deleted"] = _deleted,
                ["unchanged"] = _unchanged,
                ["skipped"] = _skipped,
                ["failed"] = Failed,
                ["planned"] = !isDryRun ? null : new JsonArray(
                    [.. planned.Select(static one => new JsonObject { ["action"] = one.Action, ["path"] = one.Path })]),
            });
        }
        if (Failed > 0)
        {
            throw new CliException(ExitCode.Failed, "Incomplete", $"{Units.Count(Failed, "file")} failed",
                "fix the causes above, and run the command again; it repeats only what is left");
        }
    }

    /// <returns>Null, or the cause of a failure that concerns only this file.</returns>
    static async Task<string?> TryAsync(Func<Task> work, CancellationToken cancel)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                await work();
                return null;
            }
            catch (Exception e) when (attempt < AttemptsMax
                && e is HttpIOException or CliException { ExitCode: ExitCode.Unavailable or ExitCode.Timeout })
            {
                await Task.Delay(Backoff.At(attempt - 1), cancel);
            }
            catch (CliException e)
                when (e.ExitCode is not (ExitCode.Unavailable or ExitCode.Timeout or ExitCode.Denied))
            {
                return e.Hint is null ? e.Message : $"{e.Message}; {e.Hint}";
            }
            catch (Exception e) when (e is UnauthorizedAccessException || (e is IOException io && !FullDisk.Is(io)))
            {
                return e.Message;
            }
        }
    }

    void Count(ref long counter, string action, string target)
    {
        lock (_gate)
        {
            counter++;
            if (isDryRun)
                _planned.Add((action, target));
        }
    }

    string Summary()
    {
        (long Count, string Text)[] parts =
        [
            (_copied, $"{(isDryRun ? "to copy" : "copied")} ({Units.Bytes(_copiedBytes)})"),
            (_deleted, isDryRun ? "to delete" : "deleted"), (_unchanged, "unchanged"), (_skipped, "skipped"),
        ];
        return string.Join(", ", parts.Where(static one => one.Count > 0)
            .Select(static one => $"{one.Count} {one.Text}").DefaultIfEmpty("nothing was changed"));
    }
}
