using System.Text.Json;
using System.Text.Unicode;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Validates the keys and JSON values that actors store and exchange.</summary>
static class ActorValues
{
    public static string RequireKey(string key) => key.Length <= ActorLimits.KeyCharsMax ? key
        : throw Input.Wrong($"a key of {key.Length} characters", $"at most {ActorLimits.KeyCharsMax} characters long");

    public static void RequireSize(string what, long bytes, long bytesMax)
    {
        if (bytes > bytesMax)
        {
            throw new Refusal(Refusal.OverLimit, $"{what} would have {bytes} bytes, and the limit is {bytesMax}; "
                + "keep large data in a bucket, or divide it among more actors");
        }
    }

    /// <summary>Returns the value without whitespace. Numbers and strings keep their exact text, including the lone
    /// surrogates that JavaScript permits.</summary>
    /// <exception cref="Refusal">It is too large, or is not one JSON value.</exception>
    public static byte[] Compact(string what, ReadOnlySpan<byte> json, int bytesMax)
    {
        RequireSize(what, json.Length, bytesMax);
        if (!IsJson(json))
            throw Input.Wrong(what, $"JSON in UTF-8, nested at most {ActorLimits.JsonDepthMax} levels deep");
        var (compact, length, isInString, isEscaped) = (new byte[json.Length], 0, false, false);
        foreach (var next in json)
        {
            if (isInString || next > ' ')
                compact[length++] = next;
            isInString ^= next == '"' && !isEscaped;
            isEscaped = next == '\\' && !isEscaped;
        }
        Array.Resize(ref compact, length);
        return compact;
    }

    static bool IsJson(ReadOnlySpan<byte> json)
    {
        try
        {
            var reader = new Utf8JsonReader(json, new JsonReaderOptions { MaxDepth = ActorLimits.JsonDepthMax });
            return Utf8.IsValid(json) && reader.Read() && reader.TrySkip() && !reader.Read();
        }
        catch (JsonException)
        {
            return false;
        }
    }
}
