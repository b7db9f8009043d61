using System.Text.Json.Serialization;

namespace QuilActors.Protocols.Admin;

/// <summary>The result of replaying a call of an app. Experimental.</summary>
/// <param name="Call">The call's id.</param>
/// <param name="Verdict"><c>Verified</c>, <c>Differs</c> or <c>CannotBeChecked</c>.</param>
/// <param name="Reason">The first difference, or why the call cannot be checked; empty if it is verified.</param>
/// <param name="CheckedBy">The name of the node that checked it.</param>
/// <param name="Receipt">Absent unless it has a member's valid signature.</param>
sealed record AppVerificationView(
    string Call, string Verdict, string Reason, string CheckedBy, AppReceiptView? Receipt = null);

/// <summary>What a node has signed about a call. Experimental.</summary>
/// <param name="App">The app's name.</param>
/// <param name="Version">The version that ran.</param>
/// <param name="SignedBy">The name of the node that ran the call.</param>
/// <param name="Outcome"><c>Ok</c>, or the error code with which the call ended.</param>
/// <param name="Fuel">The fuel that the call used.</param>
/// <param name="OutputSha256">The hash of the output message, with head and body.</param>
sealed record AppReceiptView(string App, int Version, string SignedBy, string Outcome, long Fuel, string OutputSha256);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(AppVerificationView))]
sealed partial class AppReceiptJson : JsonSerializerContext;
