using System.Runtime.CompilerServices;
using System.Text.Json;
using QuilActors.Host.Setup;

namespace QuilActors.Cli.Journal;

/// <summary><c>quil journal export</c> and <c>import</c>: events and snapshots as lines of JSON.</summary>
static class JournalCopy
{
    public static Command BuildExport(CliContext context)
    {
        var id = new Argument<string?>("id")
        { Description = "persistence id; defaults to all streams", Arity = ArgumentArity.ZeroOrOne };
        return JournalCommand.On(context, "export",
            "Print events and snapshots as JSON Lines for `quil journal import`",
            async (parsed, journal, _, cancel) =>
            {
                var stream = parsed.GetValue(id);
                if (stream is not null && await journal.EventsAsync(stream, 1, 1, cancel) is null)
                    throw JournalCommand.NoStream(stream);
                RestrictOutputFile(context);
                await foreach (var record in journal.ExportAsync(stream, cancel))
                    context.Print(JsonSerializer.Serialize(record, AdminJson.Default.JournalRecord));
                return ExitCode.Ok;
            }, id);
    }

    public static Command BuildImport(CliContext context)
    {
        var file = new Argument<string>("from") { Description = "a journal export, or - for standard input" };
        var allowWrite = new Option<bool>("--allow-write")
        { Description = "allow writing to the journal of a stopped node" };
        var target = new JournalSource(context, allowWrite);
        return Verb.Plain("import", "Import events and snapshots that the journal lacks", async (parsed, cancel) =>
        {
            var source = parsed.GetValue(file)!;
            await using var input = source == "-" ? await KeepInputAsync(cancel) : null;
            source = input?.Name ?? NamedFile.Require(source, "make one with `quil journal export`");
            await using var journal = await target.OpenAsync(parsed, cancel);
            var imported = await journal.ImportAsync(RecordsAsync(source, cancel), cancel);
            context.Printer(parsed).One(imported, AdminJson.Default.ImportedView, ("events", $"{imported.Events}"),
                ("snapshots", $"{imported.Snapshots}"), ("there already", $"{imported.Known}"));
            return ExitCode.Ok;
        }, file, allowWrite, target.File);
    }

    /// <summary>Restricts a redirected output file to its owner: an export names every object, and the shell creates
    /// <c>&gt; FILE</c> world-readable. Devices and pipes are left alone.</summary>
    static void RestrictOutputFile(CliContext context)
    {
        if (OperatingSystem.IsLinux() && ReferenceEquals(context.Output, Console.Out)
            && File.ResolveLinkTarget("/proc/self/fd/1", returnFinalTarget: false)?.FullName is { } file
            && !file.StartsWith("/dev/", StringComparison.Ordinal) && File.Exists(file))
            SecretFile.Close(file);
    }

    /// <summary>Copies standard input to a temporary file, because an import may read it twice.</summary>
    static async Task<FileStream> KeepInputAsync(CancellationToken cancel)
    {
        var kept = new FileStream(Path.GetTempFileName(), new FileStreamOptions
        {
            Mode = FileMode.Open,
            Access = FileAccess.ReadWrite,
            Share = FileShare.ReadWrite,
            Options = FileOptions.DeleteOnClose,
        });
        await using var input = Console.OpenStandardInput();
        await input.CopyToAsync(kept, cancel);
        await kept.FlushAsync(cancel);
        return kept;
    }

    static async IAsyncEnumerable<JournalRecord> RecordsAsync(
        string file, [EnumeratorCancellation] CancellationToken cancel)
    {
        await using var input = File.OpenRead(file);
        await using var records = JsonSerializer.DeserializeAsyncEnumerable(
            input, AdminJson.Default.JournalRecord, topLevelValues: true, cancel).GetAsyncEnumerator(cancel);
        while (await NextAsync(records))
            yield return records.Current!;
    }

    static async Task<bool> NextAsync(IAsyncEnumerator<JournalRecord?> records)
    {
        try
        {
            return await records.MoveNextAsync();
        }
        catch (JsonException e)
        {
            throw new CliException(ExitCode.Usage, "NoExport", $"this is not what `quil journal export` writes: "
                + e.Message.Split('\n')[0], "make the file again with `quil journal export`");
        }
    }
}
