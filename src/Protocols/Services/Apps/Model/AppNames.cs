using QuilActors.Protocols.Services.Queues;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The names of the resources that belong to apps.</summary>
static class AppNames
{
    /// <summary>Holds files, receipts and job listings. S3 clients cannot write to it.</summary>
    public const string Bucket = "quil-apps";

    /// <summary>In <see cref="Bucket"/>; the SHA-256 of a file follows.</summary>
    public const string FilePrefix = "files/";

    /// <summary>Leaves room for the prefix in the 64 characters of a user name.</summary>
    public const int CharsMax = 60;

    public static bool IsValid(string app) => app.Length <= CharsMax && IsDnsLabel(app);

    /// <summary>Whether it is a DNS label in lower case.</summary>
    public static bool IsDnsLabel(string text)
        => Input.IsName(text, 63, "-") && !text.Any(char.IsUpper) && text[0] != '-' && text[^1] != '-';

    /// <summary>Whether an existing or future app could own a queue of this name.</summary>
    public static bool IsReservedQueue(string queue)
        => queue.Split('-') is ["app", _, .., "events" or "dead" or "actors.fifo"];

    /// <param name="function">See <see cref="AppManifest.FunctionName"/>.</param>
    public static string Arn(Account account, string function) => account.Arn("lambda", $"function:{function}");

    public static string User(string app) => $"app-{app}";

    public static string EventQueue(string app) => $"app-{app}-events";

    public static string DeadLetterQueue(string app) => QueueRow.DeadLettersOf(app);

    public static string ActorQueue(string app) => $"app-{app}-actors.fifo";
}
