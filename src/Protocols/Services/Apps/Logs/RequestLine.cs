using System.Buffers;
using System.Globalization;
using System.Text;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>What the statistics need of an HTTP request that has ended.</summary>
/// <param name="Target">The path and the query, as the client has sent them.</param>
/// <param name="Wait">From its arrival until an instance or a slot took it.</param>
/// <param name="Latency">From its arrival to the end of the response, or to the beginning of a stream.</param>
readonly record struct EndedRequest(
    string Method, string Target, int Status, bool IsFailed, TimeSpan Wait, TimeSpan Latency)
{
    /// <summary>As in nginx: the client left before the response began.</summary>
    public const int Abandoned = 499;

    public bool IsSlow => Latency >= TimeSpan.FromSeconds(1);

    /// <summary>Without the query and parameters such as <c>;jsessionid</c>, which often hold secrets.</summary>
    public ReadOnlySpan<char> Path
        => Target.AsSpan().IndexOfAny('?', ';', '#') is >= 0 and var end ? Target.AsSpan(0, end) : Target;
}

/// <summary>A request's line in the log: the method, the path, and fields in the form <c>name=value</c>. No value has a
/// space, so a client cannot add a field.</summary>
/// <param name="Duration">To the end of the response, also of a stream.</param>
sealed record RequestLine(EndedRequest Request, TimeSpan Duration, string Id, string? Client, string Host)
{
    public const string Prefix = "[request] ", IdHeader = "X-Request-Id";

    const int ValueCharsMax = 512, IdCharsMax = 200, MethodCharsMax = 32;

    static readonly SearchValues<char> Visible
        = SearchValues.Create([.. Enumerable.Range('!', '~' - ' ').Select(static code => (char)code)]);

    /// <summary>The member or host whose instance has served it.</summary>
    public string? Server { get; init; }

    public string? CallId { get; init; }

    /// <summary>The code of an error of the node.</summary>
    public string? Error { get; init; }

    /// <summary>Whether the id that a client or its proxy has chosen is kept.</summary>
    public static bool IsValidId(string id) => id.Length is > 0 and <= IdCharsMax && IsVisible(id);

    /// <summary>Percent-encodes all but the visible characters of ASCII.</summary>
    public static string Encode(ReadOnlySpan<char> text) => IsVisible(text) ? new(text) : string.Concat(
        Encoding.UTF8.GetBytes(text.ToArray()).Select(static one => Visible.Contains((char)one)
            ? $"{(char)one}" : $"%{one:X2}"));

    /// <summary>The fields of a line, with <c>method</c> and <c>path</c>; none for any other text.</summary>
    public static IEnumerable<(string Name, string Value)> FieldsOf(string line)
        => line.Split(' ') is ["[request]", var method, var path, .. var fields]
            && fields is [var first, ..] && first.StartsWith("status=", StringComparison.Ordinal)
                ? fields.Select(static one => one.Split('=', 2)).Select(static pair => (pair[0], pair[^1]))
                    .Prepend(("path", path)).Prepend(("method", method))
                : [];

    public override string ToString() => string.Create(CultureInfo.InvariantCulture,
        $"{Prefix}{Cut(Request.Method, MethodCharsMax)} {Cut(Request.Path)} status={Request.Status} "
        + $"duration={Duration.TotalMilliseconds:F1}ms wait={Request.Wait.TotalMilliseconds:F1}ms"
        + $"{Field("client", Client)}{Field("host", Host)}{Field("server", Server)} id={Id}"
        + $"{Field("call", CallId)}{Field("error", Error)}");

    static bool IsVisible(ReadOnlySpan<char> text) => !text.ContainsAnyExcept(Visible);

    static string Cut(ReadOnlySpan<char> text, int charsMax = ValueCharsMax)
        => text.Length > charsMax ? Encode(text[..charsMax]) + "..." : Encode(text);

    static string Field(string name, string? value) => string.IsNullOrEmpty(value) ? "" : $" {name}={Cut(value)}";
}
