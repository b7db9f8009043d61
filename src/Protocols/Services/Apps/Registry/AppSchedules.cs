using System.Globalization;
using System.Text.Json.Nodes;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The table calls that list an app's schedules and start one by hand, and their service. Only nodes make
/// them. Each response is a <see cref="ScheduleList"/>.</summary>
static class AppSchedules
{
    public const string Service = "app-schedules", NoSuchSchedule = "NoSuchSchedule";

    public static Call List(string app) => Call.Of(Service, nameof(List), new() { ["App"] = app }).Idempotent();

    /// <summary>Adds a run, and leaves the scheduled times as they are.</summary>
    /// <param name="schedule">Its number, command, path or expression; null for the app's only one.</param>
    public static Call Start(string app, string? schedule)
        => Call.Of(Service, nameof(Start), new JsonObject { ["App"] = app, ["Schedule"] = schedule }.Tidy());

    public static IReadOnlyList<NumberedSchedule> Read(Answer answer)
        => ProcessJson.Default.Decode<ScheduleList>(answer).Items;

    public static JsonObject Run(TableTransaction tx, Input input, string action)
    {
        var app = AppRows.Require(tx, input.Required("App"));
        return ProcessJson.Default.ToOutput(new ScheduleList(action switch
        {
            nameof(List) when tx.User == Call.Root => All(tx, app),
            nameof(Start) when tx.User == Call.Root => [StartOne(tx, app, input.Text("Schedule", int.MaxValue))],
            _ => throw Refusal.UnknownAction(action),
        }));
    }

    static List<NumberedSchedule> All(TableTransaction tx, AppRow app)
    {
        var commands = ProcessRows.Plan(tx, app.Serial)?.Commands ?? [];
        return [.. TriggerSetup.Active(AppRows.Manifest(tx, app), TriggerKind.Schedule).Distinct().Select(
            (trigger, index) => new NumberedSchedule(index + 1, commands.Find(one => one.Trigger == trigger)
                ?? new(trigger) { Next = ScheduleTriggers.NextOf(tx, app.Serial, trigger) }))];
    }

    static NumberedSchedule StartOne(TableTransaction tx, AppRow app, string? name)
    {
        var (number, state) = Choose(All(tx, app), app.Name, name?.Trim());
        if (app.IsDisabled)
            throw new Refusal(AppCalls.Conflict, $"the app is disabled; `quil app enable {app.Name}` starts it");
        if (state.Trigger.Command is null)
        {
            ScheduleTriggers.Fire(tx, app, state.Trigger);
            return new(number, state);
        }
        var rollouts = new ProcessRollouts(tx, app.Serial);
        if (rollouts.Plan.Commands is not { } commands || !commands.Contains(state))
            throw new Refusal(AppCalls.Conflict, "no version of the app has started; deploy it again");
        if (state is not { DueSince: null, Instance: null })
            throw new Refusal(AppCalls.Conflict, $"schedule {number} has a run that has not ended; wait for that");
        var due = state with { DueSince = tx.Now };
        rollouts.Plan = rollouts.Plan with { Commands = commands.Replace(state, due) };
        rollouts.Commit();
        return new(number, due);
    }

    static NumberedSchedule Choose(List<NumberedSchedule> all, string app, string? name)
    {
        var matching = all.FindAll(one => name is null || one.Number.ToString(CultureInfo.InvariantCulture) == name
            || (one.State.Trigger is var trigger && (name == trigger.Command || name == trigger.Path
                || name == trigger.Source)));
        var remedy = $"give a number from `quil app schedule ls {app}`";
        // Schedules that differ only in their times do the same.
        var different = matching.DistinctBy(static one => one.State.Trigger with { Source = "", TimeZone = null });
        return different.ToList() switch
        {
            [var only] => only,
            [] when all is [] => throw new Refusal(NoSuchSchedule, $"'{app}' has no schedule; add one to app.conf"),
            [] => throw new Refusal(NoSuchSchedule, $"'{app}' has no schedule {AppPaths.Quote(name!)}; {remedy}"),
            _ => throw new Refusal(Refusal.Invalid, $"that could be any of {matching.Count} schedules; {remedy}"),
        };
    }
}
