using System.Text.RegularExpressions;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>Recognizes programs that acknowledge what they have only in memory, where no volume can keep it. Redis has
/// <see cref="RedisRule"/>.</summary>
static partial class EarlyAnswers
{
    public static string? WarningOf(StackService service) => RemedyOf(service) is not { } remedy ? null
        : $"{service.Reference} answers before it writes, so a failover can lose acknowledged writes; {remedy}";

    /// <summary>Of PostgreSQL, and of MySQL and MariaDB.</summary>
    [GeneratedRegex(@"synchronous[-_]commit=(off|false|no|0)\b|innodb[-_]flush[-_]log[-_]at[-_]trx[-_]commit=0")]
    private static partial Regex DelayedCommit();

    static string? RemedyOf(StackService service)
    {
        var command = string.Join(' ', [.. service.Entrypoint ?? [], .. service.Command ?? []]);
        return ImageName.TryParse(service.Reference)?.Repository.Split('/')[^1] switch
        {
            "mongo" or "mongodb" or "mongodb-community-server" or "percona-server-mongodb"
                => "its clients need journal=true in their URL",
            "dragonfly" => "it saves only snapshots, so use Redis or Valkey for data that must last",
            "eclipse-mosquitto" => "it saves messages only at each autosave_interval",
            "victoria-metrics" or "victoria-logs" => "it saves only at each -inmemoryDataFlushInterval",
            _ => DelayedCommit().Match(command) is { Success: true } option ? $"remove {option.Value}" : null,
        };
    }
}
