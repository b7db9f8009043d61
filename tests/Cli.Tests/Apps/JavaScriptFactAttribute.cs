using QuilActors.Sandbox;

namespace QuilActors.Cli.Tests.Apps;

/// <summary>A test that deploys JavaScript, which a build without npm cannot run.</summary>
public sealed class JavaScriptFactAttribute : FactAttribute
{
    public JavaScriptFactAttribute() => Skip = SkipReason;

    public static string? SkipReason
        => JavaScriptFiles.IsAvailable ? null : "this build has no JavaScript engine, because npm is not installed";
}

/// <inheritdoc cref="JavaScriptFactAttribute"/>
public sealed class JavaScriptTheoryAttribute : TheoryAttribute
{
    public JavaScriptTheoryAttribute() => Skip = JavaScriptFactAttribute.SkipReason;
}
