using QuilActors.Protocols.Services;

namespace QuilActors.Protocols.Tests.Services;

public sealed class KeyParameterTests
{
    const string KeyId = "alias/k";

    readonly Caller _kms = new(new TableWorld(1), "kms");

    [Fact]
    public void A_request_for_a_key_store_or_an_enclave_is_refused()
    {
        _kms.Do("CreateKey", new { AliasName = KeyId });
        _kms.Refuses(Refusal.Invalid, "CreateKey", new { CustomKeyStoreId = "cks-1" });
        _kms.Refuses(Refusal.Invalid, "GenerateDataKey",
            new { KeyId, KeySpec = "AES_256", Recipient = new { AttestationDocument = "AAAA" } });
    }

    [Fact]
    public void The_tags_of_a_key_are_listed_in_pages()
    {
        _kms.Do("CreateKey", new { AliasName = KeyId, Tags = "cab".Select(name => new { TagKey = name }) });
        var first = _kms.Do("ListResourceTags", new { KeyId, Limit = 2 });
        var last = _kms.Do("ListResourceTags", new { KeyId, Limit = 2, Marker = $"{first["NextMarker"]}" });
        Assert.Equal(["a", "b"], first["Tags"]!.AsArray().Select(tag => $"{tag!["TagKey"]}"));
        Assert.Equal(("c", false), ($"{last["Tags"]![0]!["TagKey"]}", (bool)last["Truncated"]!));
    }
}
