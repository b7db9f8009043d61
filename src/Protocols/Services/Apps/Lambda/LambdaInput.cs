using System.Text.Json;
using QuilActors.Protocols.Os.Services;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Conventions that the requests of the Lambda API share.</summary>
static class LambdaInput
{
    const int PageItemsMax = 50;

    public static long PageSize(this Input input)
        => Math.Min(input.Number("MaxItems", 1, 10_000) ?? PageItemsMax, PageItemsMax);

    /// <summary>Refuses these fields unless they are empty, which is how deployment tools turn a feature off.</summary>
    public static void Reject(this Input input, string reason, params string[] fields)
    {
        if (!fields.Any(input.Has))
            return;
        foreach (var field in JsonElement.Parse(input.ToString()).EnumerateObject())
        {
            if (fields.Contains(field.Name) && !IsEmpty(field.Value))
                throw new Refusal(Refusal.Invalid, $"{field.Name} is not supported: {reason}");
        }
    }

    static bool IsEmpty(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object => value.EnumerateObject().All(field => IsEmpty(field.Value)),
        JsonValueKind.Array => value.GetArrayLength() == 0,
        _ => value.GetRawText() is "null" or "false" or "0" or "\"\"",
    };
}
