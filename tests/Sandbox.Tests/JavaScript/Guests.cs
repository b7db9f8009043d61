using System.Text.Json.Nodes;
using QuilActors.Tests.Shared;

namespace QuilActors.Sandbox.Tests.JavaScript;

/// <summary>Writes messages as <c>head|body</c> with single quotes for double ones, which keeps the cases short.
/// </summary>
static class Guests
{
    public const string Get = "{'kind':'http','method':'GET','url':'http://test.localhost/','headers':[]}";

    public static GuestMessage Parse(string message)
    {
        var parts = message.Replace('\'', '"').Split('|', 2);
        return TestGuest.Message(parts[0].ReplaceLineEndings(""), parts.ElementAtOrDefault(1) ?? "");
    }

    public static string Show(this GuestMessage message) => Show(message.Bytes).Replace('\n', '|').TrimEnd('|');

    public static string Show(ReadOnlyMemory<byte> bytes) => TestGuest.Text(bytes).Replace('"', '\'');

    public static TestGuest Fetch(string body)
        => new TestGuest($"export default {{ async fetch(request, env, ctx) {{ {body} }} }}").WithBindings();

    /// <summary>Adds one binding of each kind, named after it.</summary>
    public static TestGuest WithBindings(this TestGuest guest)
    {
        guest.Manifest = guest.Manifest with
        {
            Bindings = [.. Enum.GetValues<BindingKind>().Select(kind => new AppBinding($"{kind}", kind, "target"))],
        };
        return guest;
    }

    public static TestGuest InFirstRuntime(this TestGuest guest)
    {
        guest.Manifest = guest.Manifest with { Runtime = null };
        return guest;
    }

    public static TestGuest Responding(this TestGuest guest, params string[] responses)
    {
        var remaining = new Queue<string>(responses);
        guest.Host = _ => Task.FromResult(Parse(remaining.TryDequeue(out var next) ? next : "{}"));
        return guest;
    }

    public static async Task<GuestResult> SendAsync(
        this TestGuest guest, string message = Get, CallOutcome expected = CallOutcome.Ok)
    {
        var result = await guest.RunAsync(Parse(message));
        Assert.True(result.Outcome == expected, $"{result.Outcome}: {result.Detail}\n{result.Log}");
        return result;
    }

    public static async Task<string> BodyAsync(this TestGuest guest, string message = Get)
        => Show((await guest.SendAsync(message)).Output.Body);

    /// <summary>The actual JSON may have additional properties.</summary>
    public static void AssertJson(string expected, string actual) => JsonAssert.Contains(
        JsonNode.Parse(expected.Replace('\'', '"')), JsonNode.Parse(actual.Replace('\'', '"')), "$");
}
