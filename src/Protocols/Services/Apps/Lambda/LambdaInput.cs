namespace QuilActors.Protocols.Services.Apps;

/// <summary>Conventions that the requests of the Lambda API share.</summary>
static class LambdaInput
{
    const int PageItemsMax = 50;

    const string Settings = "FunctionName Runtime Role Handler Description Timeout MemorySize Environment RevisionId "
        + "Architectures TracingConfig LoggingConfig EphemeralStorage SnapStart";
    const string Code = "ZipFile S3Bucket S3Key";
    const string Mapping = "FunctionName Enabled BatchSize FunctionResponseTypes";

    /// <summary>Refuses the parameters of a request that would have no effect.</summary>
    public static void RequireSupported(string action, Input input)
    {
        if (action is "CreateFunction" or "UpdateFunctionConfiguration" or "UpdateFunctionCode")
            FunctionManifests.RejectUnsupported(input);
        input.Object(nameof(Code)).Accept(nameof(Code), Code);
        input.Accept(action, action switch
        {
            "CreateFunction" => Settings + " Code PackageType Publish Tags",
            "UpdateFunctionConfiguration" => Settings,
            "UpdateFunctionCode" => Code + " FunctionName Publish DryRun RevisionId Architectures",
            "CreateEventSourceMapping" => Mapping + " EventSourceArn Tags",
            "UpdateEventSourceMapping" => Mapping + " UUID",
            "AddPermission" => "FunctionName Qualifier RevisionId StatementId Action Principal SourceArn SourceAccount "
                + "FunctionUrlAuthType InvokedViaFunctionUrl",
            _ => "FunctionName Qualifier MaxItems RevisionId Name FunctionVersion Description RoutingConfig CodeSha256 "
                + "AuthType InvokeMode Cors Tags TagKeys UUID EventSourceArn StatementId",
        });
    }

    public static long PageSize(this Input input)
        => Math.Min(input.Number("MaxItems", 1, 10_000) ?? PageItemsMax, PageItemsMax);
}
