using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using QuilActors.Host.Setup;

namespace QuilActors.Cli.Shell;

/// <summary>A node's admin URL with a token, as <c>quil login</c> stores it.</summary>
/// <param name="Roots">The PEM certificates that verify the node; null for the system's trust store.</param>
sealed record RemoteContext(string Name, string Url, string Token, string Scope, DateTime? Expires, string? Roots);

/// <summary>The stored contexts of a home. Property names are a stored format.</summary>
sealed record ContextFile(string Current, ImmutableList<RemoteContext> Contexts)
{
    /// <summary>The name that stands for the network in the home itself.</summary>
    public const string Local = "local";

    public static ContextFile Read(string home)
    {
        var path = PathIn(home);
        try
        {
            return !File.Exists(path) ? new(Local, [])
                : JsonSerializer.Deserialize(SecretFile.Read(path), ContextFileJson.Default.ContextFile)
                    ?? throw new JsonException();
        }
        catch (UnauthorizedAccessException)
        {
            throw new CliException(ExitCode.Usage, "BadContexts", $"{path} cannot be read",
                $"check its owner and permissions, or add --context {Local}");
        }
        catch (JsonException)
        {
            throw new CliException(ExitCode.Usage, "BadContexts", $"{path} is damaged",
                $"delete it and run `quil login` again, or add --context {Local}");
        }
    }

    /// <summary>Null for <see cref="Local"/>.</summary>
    public RemoteContext? Require(string name) => name == Local ? null
        : Contexts.Find(one => one.Name == name) ?? throw new CliException(
            ExitCode.NotFound, "NoContext", $"there is no context '{name}'", "see `quil context ls`");

    /// <summary>Adds or replaces a context, and makes it the current one.</summary>
    public ContextFile With(RemoteContext added) => new(added.Name, Without(added.Name).Contexts.Add(added));

    public ContextFile Without(string name)
        => new(Current == name ? Local : Current, Contexts.RemoveAll(one => one.Name == name));

    public void Write(string home) => SecretFile.Write(
        PathIn(home), JsonSerializer.SerializeToUtf8Bytes(this, ContextFileJson.Default.ContextFile));

    static string PathIn(string home) => Path.Combine(home, "contexts.json");
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, WriteIndented = true,
    RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(ContextFile))]
sealed partial class ContextFileJson : JsonSerializerContext;
