namespace QuilActors.Protocols.Routes;

/// <summary>The routes for the services and MQTT.</summary>
static class ServiceRoutes
{
    public static readonly RouteParameter Service = new("service", "The service.")
    { Values = ["sqs", "kms", "iam", "scheduler", "lease", "task", "ipc"] };

    public static readonly RouteParameter Action = new("action", "The action, such as `ListQueues`.");

    public static readonly AdminRoute Call = new(
        "POST os/{service}/{action}", "Call a service with the root key's permissions")
    {
        Commands = "quil queue|kms|schedule|task|lease|access|ipc",
        Right = AdminRight.ReadIf(static path => IsListing(path(Service), path(Action))),
        Parameters = [Service, Action],
        Accepts = ["application/json"],
        Produces = ["application/json"],
        Remark = "Both bodies are the JSON of the service's own protocol. A read-only token may list "
            + "queues, keys, users, schedules and MQTT sessions.",
    };

    public static readonly AdminRoute OpenAdminMqtt = new("GET ipc", "Open an MQTT WebSocket as the administrator")
    {
        Commands = "quil ipc sub|call",
        Statuses = [101],
        Remark = "The subprotocol is `mqtt`. Requests with an Origin header are refused.",
    };

    public static readonly AdminRoute OpenMqtt = new("GET /mqtt", "Open an MQTT WebSocket")
    {
        Right = AdminRight.Public,
        Statuses = [101],
        Remark = "The subprotocol is `mqtt`. The client sends an access key in its CONNECT packet.",
    };

    /// <summary>Leases and tasks are left out, because their lists can have fencing tokens and contents.</summary>
    static bool IsListing(string service, string action) => (service, action)
        is ("sqs", "ListQueues" or "DescribeQueues" or "GetQueueAttributes")
        or ("kms", "ListKeys" or "DescribeKeys" or "DescribeKey" or "GetPublicKey" or "ListGrants")
        or ("iam", "ListUsers" or "DescribeUsers" or "ExplainAccess")
        or ("scheduler", "ListSchedules") or ("ipc", "ListSessions");
}
