using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Services.AdminTokens;
using QuilActors.Protocols.Services.Alerts;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Backups;
using QuilActors.Protocols.Services.Certificates;
using QuilActors.Protocols.Services.Compromise;
using QuilActors.Protocols.Services.Graphs;
using QuilActors.Protocols.Services.Hosts;
using QuilActors.Protocols.Services.Iam;
using QuilActors.Protocols.Services.Joining;
using QuilActors.Protocols.Services.Keys;
using QuilActors.Protocols.Services.Leases;
using QuilActors.Protocols.Services.Mqtt;
using QuilActors.Protocols.Services.Queues;
using QuilActors.Protocols.Services.Schedules;
using QuilActors.Protocols.Services.Settings;

namespace QuilActors.Protocols.Services;

/// <summary>Dispatches calls and alarms to the services that run on the service table.</summary>
static class ServiceDispatcher
{
    public static Answer Respond(TableTransaction tx, Call call) => call.Service switch
    {
        HubCalls.Service => HubService.Run(tx, call),
        DatabaseCalls.Service => DatabaseLog.Run(tx, call),
        HostedCalls.Service => HostRights.Run(tx, call),
        _ => Answer.Of(Run(tx, call)),
    };

    public static JsonObject Run(TableTransaction tx, Call call)
    {
        // Gateways cache access keys, and a long poll can outlive its user.
        if (call.UserSerial is { } serial && !Users.Exists(tx, call.User, serial))
            throw new Refusal(Refusal.Denied, $"the {Principal.Describe(call.User)} was deleted");
        if (call.Service is "iam" or "sts")
            CompromiseService.RequireSettled(tx);
        var input = Input.Parse(call.Input);
        return (call.Service, call.Action) switch
        {
            ("sqs", _) => new QueueService(tx, input).Run(call.Action),
            ("kms", _) => new KeyService(tx, input).Run(call.Action),
            ("iam", _) => IamService.Run(tx, input, call.Action),
            ("sts", _) => StsService.Run(tx, input, call.Action),
            ("lease", _) => new LeaseService(tx, input).Run(call.Action),
            ("task", _) => new TaskService(tx, input).Run(call.Action),
            ("scheduler", _) => new ScheduleService(tx, input).Run(call.Action),
            (CertificateCalls.Service, _) => new CertificateService(tx, input).Run(call.Action),
            (AdminTokenCalls.Service, _) => new AdminTokenService(tx, input).Run(call.Action),
            (BackupCalls.Service, _) => new BackupService(tx, input).Run(call.Action),
            (AlertCalls.Service, _) => new AlertService(tx, input).Run(call.Action),
            (JoinCalls.Service, _) => new JoinService(tx, input).Run(call.Action),
            (PoolCalls.Service, _) => new PoolService(tx, input).Run(call.Action),
            (SettingsCalls.Service, _) => new SettingsService(tx, input).Run(call.Action),
            (CompromiseCalls.Service, _) => new CompromiseService(tx, input).Run(call.Action),
            ("ipc", _) => new IpcService(tx, input).Run(call.Action),
            (AppCalls.Service, _) => new AppRegistry(tx, input).Run(call.Action),
            (DatabaseToolCalls.Service, _) => new DatabaseToolService(tx, input).Run(call.Action),
            (FileCleanup.Service, _) => new FileCleanup(tx, input).Run(call.Action),
            (ProcessCalls.Service, _) => new ProcessService(tx, input).Run(call.Action),
            (VariableCalls.Service, _) => VariableCalls.Run(tx, input, call.Action),
            (AppSchedules.Service, _) => AppSchedules.Run(tx, input, call.Action),
            (Promotion.Service, _) => Promotion.Run(tx, input, call.Action),
            (BuildCalls.Service, _) => new BuildService(tx, input).Run(call.Action),
            (DrainCalls.Service, _) => new DrainService(tx, input).Run(call.Action),
            ("app-actors", _) => new ActorStateService(tx, input).Run(call.Action),
            ("app-triggers", _) => new TriggerService(tx, input).Run(call.Action),
            ("app-jobs", _) => new JobService(tx, input).Run(call.Action),
            (GraphLogService.Service, _) => new GraphLogService(tx, input).Run(call.Action),
            ("lambda", _) => new FunctionService(tx, input).Run(call.Action),
            (Call.Inner, KeyService.Lend) => new KeyService(tx, input).LendKey(),
            (Call.Inner, KeyService.Keep) => new KeyService(tx, input).KeepKey(),
            (Call.Inner, Users.GetVersion) => new() { ["Version"] = Users.Version(tx) },
            (Call.Inner, AccessKeyOwner.Find) => AppKeys.FindSigner(tx, input.Required("AccessKeyId")),
            (Call.Inner, FunctionSessions.Operation) => FunctionSessions.Run(tx, input),
            (Call.Inner, TableTransaction.GetLevel) => new() { ["Level"] = tx.Level },
            (Call.Inner, AccessQuestion.Operation) => AccessExplanation.Run(tx, input),
            (Call.Inner, QueuePolicies.CheckEvents) => QueuePolicies.RequireEventsNotDenied(tx, input),
            (Call.Inner, nameof(Resources.Pending)) => Resources.ListPending(tx),
            (Call.Inner, nameof(Resources.Done)) => Resources.Forget(tx, input),
            (Call.Inner, nameof(TableRead.Where)) => TableRead.Tell(tx),
            _ => throw Refusal.UnknownAction(call.Action),
        };
    }

    public static void FireAlarm(TableTransaction tx, string kind, string name)
    {
        Action<TableTransaction, string> work = kind switch
        {
            Alarms.Trash => Alarms.Discard,
            Messages.Alarm => Messages.OnAlarm,
            Messages.DelayAlarm => Messages.OnDelayAlarm,
            SenderUsage.Alarm => SenderUsage.OnAlarm,
            QueueService.Alarm => QueueService.OnAlarm,
            Redrive.Alarm => Redrive.OnAlarm,
            KeyService.Alarm => KeyService.OnAlarm,
            CertificateService.Alarm => CertificateService.OnAlarm,
            LeaseService.Alarm => LeaseService.OnAlarm,
            TaskService.Alarm => TaskService.OnAlarm,
            Firing.Alarm => TriggerService.OnSchedule,
            Broker.Alarm => Routing.OnAlarm,
            QueueSignals.Alarm => QueueSignals.OnAlarm,
            AppRows.RetentionAlarm => VersionRetention.OnAlarm,
            ActorStateService.Alarm => ActorStateService.OnAlarm,
            TriggerService.Alarm => TriggerService.OnAlarm,
            FunctionRoles.Alarm => VersionRetention.OnRoleAlarm,
            MemberLeases.Alarm => ProcessService.OnLeaseAlarm,
            ProcessRows.Alarm => ProcessService.OnPlanAlarm,
            DatabaseRetention.Alarm => DatabaseRetention.OnAlarm,
            BuildRows.Alarm => BuildLeases.OnAlarm,
            RepositoryPoll.Alarm => RepositoryPolls.OnAlarm,
            PreviewRules.Alarm => AppCopies.OnPreviewExpired,
            JobService.Alarm => JobService.OnAlarm,
            _ => throw new NotSupportedException($"alarms of kind '{kind}' need a newer version of this program"),
        };
        work(tx, name);
    }
}

/// <summary>JSON serialisation of row values. Property names are a stored format: add them, but never rename
/// them.</summary>
[JsonSourceGenerationOptions(
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault, IgnoreReadOnlyProperties = true,
    GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(long))]
[JsonSerializable(typeof(string))]
[JsonSerializable(typeof(byte[]))]
[JsonSerializable(typeof(QueueRow))]
[JsonSerializable(typeof(Message))]
[JsonSerializable(typeof(Message[]))]
[JsonSerializable(typeof(Content))]
[JsonSerializable(typeof(Redrive))]
[JsonSerializable(typeof(KeyRow))]
[JsonSerializable(typeof(AliasRow))]
[JsonSerializable(typeof(GrantRow))]
[JsonSerializable(typeof(LeaseRow))]
[JsonSerializable(typeof(TaskRow))]
[JsonSerializable(typeof(ScheduleRow))]
[JsonSerializable(typeof(GroupRow))]
sealed partial class RowJson : JsonSerializerContext
{
    public static JsonTypeInfo Of(Type type) => Default.GetTypeInfo(type) ?? MqttJson.Default.GetTypeInfo(type)
        ?? IamJson.Default.GetTypeInfo(type) ?? ProcessJson.Default.GetTypeInfo(type)
        ?? CertificateJson.Default.GetTypeInfo(type) ?? AdminTokenJson.Default.GetTypeInfo(type)
        ?? BackupRowJson.Default.GetTypeInfo(type) ?? JoinJson.Default.GetTypeInfo(type)
        ?? SettingsJson.Default.GetTypeInfo(type) ?? AlertJson.Default.GetTypeInfo(type)
        ?? RegistryJson.Default.GetTypeInfo(type) ?? ActorStateJson.Default.GetTypeInfo(type)
        ?? TriggerJson.Default.GetTypeInfo(type) ?? JobJson.Default.GetTypeInfo(type)
        ?? DatabaseJson.Default.GetTypeInfo(type) ?? DatabaseToolJson.Default.GetTypeInfo(type)
        ?? CompromiseJson.Default.GetTypeInfo(type) ?? FunctionJson.Default.GetTypeInfo(type)
        ?? VariableJson.Default.GetTypeInfo(type) ?? PoolJson.Default.GetTypeInfo(type)
        ?? BuildJson.Default.GetTypeInfo(type) ?? HostedJson.Default.GetTypeInfo(type)!;
}
