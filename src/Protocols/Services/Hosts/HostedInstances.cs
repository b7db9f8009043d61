using System.Text;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Services.Hosts;

/// <summary>Rebuilds the calls of a host's instances. What they report reaches every member, and the operator.
/// </summary>
sealed class HostedInstances(TableTransaction tx, HostRow host)
{
    public const int TextCharsMax = 1_024, LinesMax = 50;

    const int CodeCharsMax = 32, RestartsMax = 1_000_000_000, PasswordCharsMax = 256;

    /// <summary>Cuts a text, and replaces the characters that could control a terminal or forge a line.</summary>
    public static string? Bound(string? text)
    {
        if (text is null)
            return null;
        var bounded = new StringBuilder();
        foreach (var rune in text.EnumerateRunes())
        {
            if (bounded.Length + rune.Utf16SequenceLength > TextCharsMax)
                break;
            bounded.Append(Rune.IsControl(rune) ? " " : rune.ToString());
        }
        return bounded.ToString();
    }

    public Call GetApp(ProcessRequest request) => ProcessCalls.GetApp(Find(request, mayBeLeaving: false).Caller);

    public Call Launch(ProcessRequest request)
        => ProcessCalls.Launch(Find(request, mayBeLeaving: false).Caller, request.Claim);

    public Call Report(ProcessRequest request)
    {
        var (role, instance, caller) = Find(request, mayBeLeaving: true);
        var status = StatusOf(request.Status) with
        {
            Completed = CompletedOf(role, instance, request.Status!.Completed),
            IsInService = request.Status.IsInService && instance.IsOneOff,
            IsLeaving = request.Status.IsLeaving && instance.HoldsServices,
        };
        return ProcessCalls.Report(caller, status, request.Output?.TakeLast(LinesMax).Select(Line).ToList());

        static string Line(string? line) => Bound(line) ?? "";
    }

    public Call Switch(ProcessRequest request)
    {
        var (role, instance, caller) = Find(request, mayBeLeaving: false);
        // A repeated call, or one that comes too early, appends nothing.
        var migration = request.Migration is { } round && RolloutRules.MaySwitch(role.Plan, instance.Id)
            ? new HostedLog(tx, host).AdmitMigration(role, instance, HostRights.ParseRound(round)).Encode() : null;
        var status = InstanceStatus.Pending with { Completed = CompletedOf(role, instance, request.Status?.Completed) };
        return ProcessCalls.Switch(caller with { Status = status }, migration, Bound(request.Note));
    }

    /// <summary>It becomes part of a URL in the variables of linked apps, which may run elsewhere.</summary>
    public Call SharePassword(ProcessRequest request)
    {
        var caller = Find(request, mayBeLeaving: false).Caller;
        return request.Password is { } password && Input.IsName(password, PasswordCharsMax, "._-")
            ? ProcessCalls.SharePassword(caller, password) : throw HostRights.Malformed("password");
    }

    public Call ReportStandby(ProcessRequest request) => RoleIn(request.App) is { IsStandby: true } role
        ? ProcessCalls.ReportStandby(role.App.Name, host.Key, host.Name, StatusOf(request.Status))
        : throw ProcessCalls.PlanChanged();

    static InstanceStatus StatusOf(InstanceStatus? claimed)
    {
        if (claimed is null or { State: InstanceState.Declined, Error: null } || !Enum.IsDefined(claimed.State))
            throw HostRights.Malformed("status");
        // Notifications show the code of an error.
        var error = InstanceBackoff.CodeOf(claimed.Error)?.Length > CodeCharsMax
            ? $"{Refusal.Failed}: {claimed.Error}" : claimed.Error;
        return new(claimed.State)
        {
            Restarts = Math.Clamp(claimed.Restarts, 0, RestartsMax),
            Error = Bound(error),
            IsIdle = claimed.IsIdle,
            IsServing = claimed.IsServing,
            IsFinished = claimed.IsFinished,
            IsLastResort = claimed.IsLastResort,
        };
    }

    string? CompletedOf(HostRole role, AppInstance instance, string? names)
    {
        if (names is null || tx.Rows[AppRows.VersionKey(role.App.Serial, instance.Generation.Version)] is null
            || AppRows.Manifest(tx, role.App.Serial, instance.Generation.Version).Process?.Stack is not { } stack)
            return null;
        return string.Join(' ',
            names.Split(' ', AppStack.ServicesMax + 1).Intersect(stack.Services.Select(static one => one.Name)));
    }

    HostRole? RoleIn(string? app) => HostRoles.Find(tx, host, AppRows.Find(tx, app ?? ""));

    /// <summary>The refusal does not tell whether the app exists.</summary>
    (HostRole Role, AppInstance Instance, ProcessRequest Caller) Find(ProcessRequest request, bool mayBeLeaving)
        => RoleIn(request.App) is { } role && (role.IsInPool || mayBeLeaving)
            && role.Plan.Find(request.Id) is { } instance && instance.Member == host.Key
            ? (role, instance, ProcessRequest.Of(role.App.Name, instance, host.Name))
            : throw ProcessCalls.PlanChanged();
}
