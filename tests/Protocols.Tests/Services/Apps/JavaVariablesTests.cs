using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Tests.Services.Apps;

public sealed class JavaVariablesTests
{
    [Theory]
    [InlineData(256, "", " -Xmx128m")]
    [InlineData(512, "-Da=b", " -Xmx288m -Da=b")]
    [InlineData(4_096, "", " -Xmx3072m")]
    [InlineData(512, "-Xms400m", " -Xms400m")]
    public void The_heap_fits_the_limit_unless_the_app_sizes_it(long mebibytes, string own, string options)
        => Assert.Equal($"-XX:+ExitOnOutOfMemoryError{options}",
            Complete(mebibytes, ("JAVA_TOOL_OPTIONS", own))["JAVA_TOOL_OPTIONS"]);

    [Fact]
    public void The_database_reaches_each_framework_that_names_no_other()
    {
        var all = Complete(512, ("DATABASE_URL", "postgres://app:a%26b@db:5432/shop?sslmode=require"),
            ("QUARKUS_DATASOURCE_JDBC_URL", "jdbc:h2:mem:"));

        Assert.Equal(("jdbc:postgresql://db:5432/shop?sslmode=require", "app", "a&b"),
            (all["SPRING_DATASOURCE_URL"], all["SPRING_DATASOURCE_USERNAME"], all["SPRING_DATASOURCE_PASSWORD"]));
        Assert.EndsWith("require&user=app&password=a%26b", all["JDBC_DATABASE_URL"]);
        Assert.DoesNotContain("QUARKUS_DATASOURCE_PASSWORD", all.Keys);
        Assert.DoesNotContain("JDBC_DATABASE_URL", Complete(512, ("DATABASE_URL", "sqlite:////data/app.db")).Keys);
    }

    static Dictionary<string, string> Complete(long mebibytes, params (string, string)[] given)
    {
        var variables = given.ToDictionary();
        JavaVariables.AddTo(variables, mebibytes << 20);
        return variables;
    }
}
