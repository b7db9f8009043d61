
namespace QuilActors.Shared.JournalTck;

/// <summary>A test that needs a <see cref="PostgresServer"/> and is skipped if PostgreSQL is not installed.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class PostgresFactAttribute : FactAttribute
{
    /// <summary>Looks for the server's programs.</summary>
    public PostgresFactAttribute() => Skip = PostgresServer.WhyNot();
}
