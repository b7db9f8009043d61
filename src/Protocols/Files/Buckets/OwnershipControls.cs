using QuilActors.Protocols.Files.Objects;

namespace QuilActors.Protocols.Files.Buckets;

/// <summary>A bucket's object ownership. There are no ACLs, so only the value that disables them is valid.</summary>
static class OwnershipControls
{
    const string Enforced = "BucketOwnerEnforced";

    /// <summary>The document to store for a value.</summary>
    public static string Of(string ownership) => ownership == Enforced
        ? $"<OwnershipControls><Rule><ObjectOwnership>{Enforced}</ObjectOwnership></Rule></OwnershipControls>"
        : throw SettingXml.Invalid($"the object ownership must be {Enforced}, not '{ownership}': there are no ACLs");

    public static string Normal(string text) => Of(SettingXml.Parse(text, nameof(OwnershipControls)).Only("Rule")
        .One("Rule")?.Only("ObjectOwnership").Word("ObjectOwnership") ?? "");
}
