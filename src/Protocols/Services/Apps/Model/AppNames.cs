namespace QuilActors.Protocols.Services.Apps;

/// <summary>The names of the resources that belong to apps.</summary>
static class AppNames
{
    /// <summary>Holds files, receipts and job listings. S3 clients cannot write to it.</summary>
    public const string Bucket = "quil-apps";

    public static string User(string app) => $"app-{app}";

    public static string EventQueue(string app) => $"app-{app}-events";

    public static string DeadLetterQueue(string app) => $"app-{app}-dead";

    public static string ActorQueue(string app) => $"app-{app}-actors.fifo";
}
