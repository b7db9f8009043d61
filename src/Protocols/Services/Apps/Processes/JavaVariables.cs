namespace QuilActors.Protocols.Services.Apps;

/// <summary>Tells a JVM its memory limit, and gives it <c>DATABASE_URL</c> in the form of JDBC. Both may change
/// without a build. The app's own values always win.</summary>
static class JavaVariables
{
    const string Options = "JAVA_TOOL_OPTIONS";

    /// <summary>For classes, compiled code and threads.</summary>
    const long BesideHeapBytes = 224 << 20;

    /// <summary>The names that Heroku's apps, Spring Boot, Quarkus and Micronaut read.</summary>
    static readonly (string Prefix, string Url)[] Readers =
    [
        ("JDBC_DATABASE_", "URL"), ("SPRING_DATASOURCE_", "URL"), ("QUARKUS_DATASOURCE_", "JDBC_URL"),
        ("DATASOURCES_DEFAULT_", "URL"),
    ];

    public static void AddTo(Dictionary<string, string> variables, long memoryBytes)
    {
        var heap = Math.Clamp(memoryBytes - BesideHeapBytes, memoryBytes / 2, memoryBytes * 3 / 4) >> 20;
        var own = variables.GetValueOrDefault(Options, "");
        var size = own.Contains("-Xm", StringComparison.Ordinal) || own.Contains("MaxRAM", StringComparison.Ordinal)
            ? "" : $" -Xmx{heap}m";
        variables[Options] = $"-XX:+ExitOnOutOfMemoryError{size} {own}".TrimEnd();
        if (JdbcOf(variables.GetValueOrDefault(AddOns.DatabaseVariable)) is not var (url, user, password))
            return;
        // The password must not go to another server.
        foreach (var (prefix, name) in Readers.Where(one => !variables.ContainsKey(one.Prefix + one.Url)))
        {
            // Heroku's apps connect with this one alone.
            variables[prefix + name] = prefix != Readers[0].Prefix ? url : $"{url}{(url.Contains('?') ? '&' : '?')}"
                + $"user={Uri.EscapeDataString(user)}&password={Uri.EscapeDataString(password)}";
            variables.TryAdd(prefix + "USERNAME", user);
            variables.TryAdd(prefix + "PASSWORD", password);
        }
    }

    static (string Url, string User, string Password)? JdbcOf(string? text)
    {
        if (!Uri.TryCreate(text, UriKind.Absolute, out var url)
            || url.Scheme is not ("postgres" or "postgresql" or "mysql" or "mariadb"))
            return null;
        var login = Array.ConvertAll(url.UserInfo.Split(':', 2), Uri.UnescapeDataString);
        return login.Any(static part => part.Contains('\0')) ? null
            : ($"jdbc:{(url.Scheme == "postgres" ? "postgresql" : url.Scheme)}://{url.Authority}{url.PathAndQuery}",
                login[0], login.ElementAtOrDefault(1) ?? "");
    }
}
