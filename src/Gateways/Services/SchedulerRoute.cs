using QuilActors.Gateways.Http;
using QuilActors.Protocols.Services;

namespace QuilActors.Gateways.Services;

/// <summary>The REST API of EventBridge Scheduler.</summary>
static class SchedulerRoute
{
    /// <summary>The operation, and its input as JSON.</summary>
    public static (string Action, byte[] Input) Read(AwsRequest request, byte[] body)
    {
        var path = request.Signed.Path.Trim('/').Split('/', 2);
        var action = ActionOf(request.Method, path)
            ?? throw Refusal.UnknownAction($"{request.Method} {request.Signed.Path}");
        var input = RestParameters.Read(request, body);
        if (input.Remove("ScheduleGroup"))
            input["GroupName"] = request.Query.GetValueOrDefault("ScheduleGroup");
        if (path is [var kind, var name])
            input[kind == "tags" ? "ResourceArn" : "Name"] = Uri.UnescapeDataString(name);
        return (action, Answer.Utf8(input));
    }

    static string? ActionOf(string method, string[] path) => (method, path) switch
    {
        ("GET", ["schedules"]) => "ListSchedules",
        ("GET", ["schedules", _]) => "GetSchedule",
        ("POST", ["schedules", _]) => "CreateSchedule",
        ("PUT", ["schedules", _]) => "UpdateSchedule",
        ("DELETE", ["schedules", _]) => "DeleteSchedule",
        ("GET", ["schedule-groups"]) => "ListScheduleGroups",
        ("GET", ["schedule-groups", _]) => "GetScheduleGroup",
        ("POST", ["schedule-groups", _]) => "CreateScheduleGroup",
        ("DELETE", ["schedule-groups", _]) => "DeleteScheduleGroup",
        ("GET", ["tags", _]) => "ListTagsForResource",
        ("POST", ["tags", _]) => "TagResource",
        ("DELETE", ["tags", _]) => "UntagResource",
        _ => null,
    };
}
