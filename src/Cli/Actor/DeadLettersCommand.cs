namespace QuilActors.Cli.Actor;

/// <summary><c>quil deadletters</c>: lists undelivered actor messages.</summary>
static class DeadLettersCommand
{
    public static Command Build(CliContext context)
    {
        var follow = new Option<bool>("--follow", "-f") { Description = "print new dead letters until Ctrl-C" };
        return Verb.Ask(context, "deadletters", "List undelivered messages", async (parsed, admin, print, cancel) =>
        {
            if (parsed.GetValue(follow))
            {
                await foreach (var letter in admin.LinesAsync(
                    LogRoutes.ReadDeadLetters.With(LogRoutes.Follow, ""), cancel))
                    print.Line(letter, AdminJson.Default.DeadLetterLine, Text);
                return;
            }
            var letters = await admin.CallAsync(LogRoutes.ReadDeadLetters, cancel);
            print.List(letters.Items, AdminJson.Default.DeadLetterView,
                new("CLASS", d => d.Class), new("RECIPIENT", d => d.Recipient), new("SENDER", d => d.Sender),
                new("TYPE", d => d.Type),
                new("COUNT", d => d.Count.ToString(CultureInfo.InvariantCulture), Right: true),
                new("LAST", d => d.LastAt));
        }, follow);
    }

    static string Text(DeadLetterLine letter)
        => $"{InstantConverter.ToText(letter.At)}  {letter.Class}  {letter.Recipient}  from {letter.Sender}  "
            + letter.Type;
}
