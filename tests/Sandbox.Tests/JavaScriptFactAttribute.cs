namespace QuilActors.Sandbox.Tests;

[AttributeUsage(AttributeTargets.Method)]
sealed class JavaScriptFactAttribute : FactAttribute
{
    public JavaScriptFactAttribute() => Skip = SkipReason;

    public static string? SkipReason
        => JavaScriptFiles.IsAvailable ? null : $"this build has no JavaScript engine: {JavaScriptFiles.Remedy}";
}

[AttributeUsage(AttributeTargets.Method)]
sealed class JavaScriptTheoryAttribute : TheoryAttribute
{
    public JavaScriptTheoryAttribute() => Skip = JavaScriptFactAttribute.SkipReason;
}
