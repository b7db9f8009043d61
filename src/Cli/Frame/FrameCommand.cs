using QuilActors.Protocols.Consensus;

namespace QuilActors.Cli.Frame;

/// <summary><c>quil frame</c>: the chain as a node sees it.</summary>
static class FrameCommand
{
    internal static readonly Column<FrameView>[] Columns =
    [
        new("FRAME", f => f.Number.ToString(CultureInfo.InvariantCulture), Right: true),
        new("SELECTOR", f => f.Selector.ToShortString()),
        new("PROVER", f => f.ProverName.Length > 0 ? f.ProverName : f.Prover.ToShortString()),
        new("MASTER", f => f.MasterNumber.ToString(CultureInfo.InvariantCulture), Right: true),
        new("REQUESTS", f => f.Requests.ToString(CultureInfo.InvariantCulture), Right: true),
        new("PROOFS", f => f.Proofs.ToString(CultureInfo.InvariantCulture), Right: true),
        new("EMISSION", f => f.EmissionUnits is { } units ? Units.Quil(units) : "-", Right: true,
            Short: f => f.EmissionUnits is { } units ? Units.Quil(units).Split(' ')[0] : "-"),
        new("SPACING", f => f.SpacingMilliseconds is { } ms ? $"{ms} ms" : "-", Right: true),
        new("STATE", f => f.State),
        new("TIME", f => f.Timestamp) { Short = f => Units.Time(f.Timestamp).Split(' ')[1] },
        new("PARENT", f => f.ParentSelector.ToShortString(), WideOnly: true),
        new("BYTES", f => f.SizeBytes.ToString(CultureInfo.InvariantCulture), Right: true, WideOnly: true),
    ];

    public static Command Build(CliContext context) => Verb.Group("frame", "Inspect the chain's frames",
        Head(context), Get(context), Ls(context), Watch(context), Compare(context));

    static Command Head(CliContext context)
        => Verb.Ask(context, "head", "Show the newest frame", async (_, admin, print, cancel)
            => Show(print, await admin.CallAsync(ChainRoutes.GetHead, cancel)));

    static Command Get(CliContext context)
    {
        var number = new Argument<ulong>("number") { Description = "the frame's number" };
        return Verb.Ask(context, "get", "Show a frame by number", async (parsed, admin, print, cancel)
            => Show(print, await admin.CallAsync(
                ChainRoutes.GetFrame.With(ChainRoutes.Number, parsed.GetValue(number)), cancel)), number);
    }

    static Command Ls(CliContext context)
    {
        var from = new Option<ulong?>("--from")
        { Description = "first frame number; by default the newest frames are listed" };
        var count = NumberOption.Of("--count", "number of frames, 1 to 256", 1, 256, 20);
        return Verb.Ask(context, "ls", "List frames in order", async (parsed, admin, print, cancel) =>
        {
            var query = ChainRoutes.ListFrames.With(ChainRoutes.Count, parsed.GetValue(count))
                .With(ChainRoutes.From, parsed.GetValue(from));
            print.List((await admin.CallAsync(query, cancel)).Items,
                AdminJson.Default.FrameView, Columns);
        }, from, count);
    }

    static Command Compare(CliContext context)
        => Verb.Ask(context, "compare", "List forks and the branch that other fork-choice rules would pick",
            async (_, admin, print, cancel) => print.List(
                (await admin.CallAsync(ChainRoutes.GetConsensus, cancel)).Forks,
                AdminJson.Default.ForkView,
                [new("BRANCH", f => f.Selector.ToShortString()),
                new("BEHIND", f => f.From.ToString(CultureInfo.InvariantCulture), Right: true),
                new("FRAMES", f => (f.To - f.From).ToString(CultureInfo.InvariantCulture), Right: true),
                new("PROVER", f => f.Name.Length > 0 ? f.Name : f.Prover.ToShortString()),
                .. OtherForkChoices.All.Select(rule => new Column<ForkView>(rule.Name.ToUpperInvariant(),
                    f => f.PreferredBy.Contains(rule.Name) ? "this branch" : "the head"))]));

    static Command Watch(CliContext context)
        => Verb.Ask(context, "watch", "Print new frames until Ctrl-C", async (_, admin, print, cancel) =>
        {
            ulong? last = null;
            using var tick = new PeriodicTimer(TimeSpan.FromMilliseconds(250));
            do
            {
                var head = (await admin.CallAsync(ChainRoutes.ListFrames.With(ChainRoutes.Count, 1), cancel)).Items;
                if (head.Count == 0 || head[^1].Number == last)
                    continue;
                var query = last is { } seen && seen < head[^1].Number
                    ? ChainRoutes.ListFrames.With(ChainRoutes.From, seen + 1)
                        .With(ChainRoutes.Count, Math.Min(256, head[^1].Number - seen))
                    : ChainRoutes.ListFrames.With(ChainRoutes.Count, 1);
                foreach (var frame in (await admin.CallAsync(query, cancel)).Items)
                {
                    if (print.IsTable)
                        context.Print(Plain.Line(string.Join("  ", Columns.Where(c => !c.WideOnly)
                            .Select(c => c.Value(frame)))));
                    else
                        print.One(frame, AdminJson.Default.FrameView);
                    last = frame.Number;
                }
            }
            while (await tick.WaitForNextTickAsync(cancel));
        });

    static void Show(Printer print, FrameView frame)
        => print.One(frame, AdminJson.Default.FrameView,
            ("frame", frame.Number.ToString(CultureInfo.InvariantCulture)),
            ("selector", frame.Selector.ToString()), ("parent", frame.ParentSelector.ToString()),
            ("prover", $"{frame.Prover}  {frame.ProverName}"), ("time", print.Time(frame.Timestamp)),
            ("master", frame.MasterNumber.ToString(CultureInfo.InvariantCulture)),
            ("difficulty", frame.Difficulty.ToString(CultureInfo.InvariantCulture)),
            ("requests", frame.Requests.ToString(CultureInfo.InvariantCulture)),
            ("proofs", frame.Proofs.ToString(CultureInfo.InvariantCulture)),
            ("emission", frame.EmissionUnits is { } units ? Units.Quil(units) : "not known yet"),
            ("state", frame.State));
}
