using QuilActors.Protocols.Os.Services;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Conventions that the requests of the Lambda API share.</summary>
static class LambdaInput
{
    const int PageItemsMax = 50;

    public static long PageSize(this Input input)
        => Math.Min(input.Number("MaxItems", 1, 10_000) ?? PageItemsMax, PageItemsMax);
}
