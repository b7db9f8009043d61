using Npgsql;

namespace QuilActors.Storage.Postgres;

/// <summary>The TLS mode of a PostgreSQL connection.</summary>
enum PostgresTls
{
    /// <summary>No TLS.</summary>
    Disable,

    /// <summary>TLS if the server offers it.</summary>
    Prefer,

    /// <summary>Always; the server's certificate is not checked.</summary>
    Require,

    /// <summary>Always, with a certificate for this host from an authority that the machine trusts.</summary>
    VerifyFull,
}

/// <summary>The location and credentials of a PostgreSQL journal. Its string form omits the password.</summary>
/// <param name="host">A name, an address, or the folder of a unix socket.</param>
/// <param name="port">1 to 65535.</param>
/// <param name="database">Must exist.</param>
/// <param name="user">Must exist, and either own the schema or be allowed to create it.</param>
/// <param name="password">Null if the server requires none.</param>
/// <param name="tls">The TLS mode.</param>
/// <param name="schema">Holds the tables of one journal; created if missing.</param>
sealed class PostgresAddress(
    string host, int port, string database, string user, string? password, PostgresTls tls, string schema)
{
    internal string ConnectionString => new NpgsqlConnectionStringBuilder
    {
        Host = host,
        Port = port,
        Database = database,
        Username = user,
        Password = password,
        SearchPath = schema,
        SslMode = tls switch
        {
            PostgresTls.Disable => SslMode.Disable,
            PostgresTls.Prefer => SslMode.Prefer,
            PostgresTls.Require => SslMode.Require,
            _ => SslMode.VerifyFull,
        },
    }.ConnectionString;

    /// <summary>For messages: server, database, schema.</summary>
    public override string ToString() => $"postgres {host}:{port}/{database} {schema}";
}
