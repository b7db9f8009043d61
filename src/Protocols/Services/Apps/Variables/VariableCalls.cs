using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The table calls for an app's variables, and their service. Only nodes make them, for an administrator.
/// </summary>
static class VariableCalls
{
    public const string Service = "app-variables";

    /// <summary>A <see cref="VariablesView"/>.</summary>
    public static Call Describe(string app) => Of(nameof(Describe), new(app)).Idempotent();

    /// <summary>A <see cref="RevealedValue"/>.</summary>
    public static Call Reveal(string app, string name) => Of(nameof(Reveal), new(app) { Name = name }).Idempotent();

    /// <summary>A <see cref="VariableValues"/> with the secrets that the next version gets.</summary>
    public static Call NextSecrets(string app) => Of(nameof(NextSecrets), new(app)).Idempotent();

    /// <summary>An <see cref="AppUpdate"/>; see <see cref="AppCalls.ReadUpdate"/>.</summary>
    /// <inheritdoc cref="VariableEditor.Apply"/>
    public static Call Change(string app, VariableChange change, bool sparesBuildOnly = false)
        => Of(nameof(Change), new(app) { Change = change, SparesBuildOnly = sparesBuildOnly });

    /// <summary>Like <see cref="Change"/>, for a token of named apps.</summary>
    public static Call ChangeByToken(string app, VariableChange change)
        => Of(nameof(ChangeByToken), new(app) { Change = change });

    public static T Read<T>(Answer answer) => VariableJson.Default.Decode<T>(answer);

    public static JsonObject Run(TableTransaction tx, Input input, string action)
    {
        var request = VariableJson.Default.Decode<VariableRequest>(input);
        return action switch
        {
            _ when tx.User != Call.Root => throw Refusal.UnknownAction(action),
            nameof(Describe) => VariableJson.Default.ToOutput(new VariableSurvey(tx, request.App).Describe()),
            nameof(Reveal) => VariableJson.Default.ToOutput(new RevealedValue(
                new VariableSurvey(tx, request.App).Reveal(request.Name!) ?? throw new Refusal(AppSecrets.NoSuchSecret,
                    $"'{request.App}' has no plain or generated variable of that name; secrets are never shown"))),
            nameof(NextSecrets) => VariableJson.Default.ToOutput(NextSecretsOf(tx, request.App)),
            nameof(Change) => RegistryJson.ToNode(
                new VariableEditor(tx, request.App).Apply(request.Change!, request.SparesBuildOnly)),
            nameof(ChangeByToken) => RegistryJson.ToNode(
                new VariableEditor(tx, request.App).ApplyByToken(request.Change!)),
            _ => throw Refusal.UnknownAction(action),
        };
    }

    static VariableValues NextSecretsOf(TableTransaction tx, string name)
    {
        var secrets = AppRows.Find(tx, name) is { } app ? AppSecrets.Of(tx, app) : [];
        return new(VariableList.Of(tx, name).PendingOver(secrets) ?? secrets);
    }

    static Call Of(string action, VariableRequest request)
        => new(Service, action, Call.Root, "", VariableJson.Default.Encode(request));
}

sealed record VariableRequest(
    string App, string? Name = null, VariableChange? Change = null, bool SparesBuildOnly = false);

/// <summary>The value of a variable that is no secret, or that the platform has generated.</summary>
sealed record RevealedValue(string Value);

sealed record VariableValues(IReadOnlyDictionary<string, string> Values);

[JsonSourceGenerationOptions(
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull, IgnoreReadOnlyProperties = true,
    GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(VariableList))]
[JsonSerializable(typeof(VariableRequest))]
[JsonSerializable(typeof(VariablesView))]
[JsonSerializable(typeof(RevealedValue))]
[JsonSerializable(typeof(VariableValues))]
sealed partial class VariableJson : JsonSerializerContext;
