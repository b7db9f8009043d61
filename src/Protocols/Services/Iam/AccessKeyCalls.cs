using System.Text.Json.Nodes;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Services.Iam;

/// <summary>The operations on the access keys of users.</summary>
sealed class AccessKeyCalls(IamCall call)
{
    const int KeysMax = 2;

    TableTransaction Tx => call.Tx;

    /// <summary>Null for any other operation.</summary>
    public JsonObject? Run() => call.Action switch
    {
        "CreateAccessKey" => Create(Owner()),
        "ListAccessKeys" => call.Page("AccessKeyMetadata", Owner().Keys.Select(id => Users.FindKey(Tx, id)!),
            key => TableTransaction.Sorted(key.Created) + key.Id, View),
        "UpdateAccessKey" => Update(KeyOf(Owner())),
        "DeleteAccessKey" => Delete(Owner()),
        // Terraform finds the owner of an imported key this way. Use is not recorded.
        "GetAccessKeyLastUsed" => new()
        {
            ["UserName"] = KeyOf(Owner()).User,
            ["AccessKeyLastUsed"] = new JsonObject { ["ServiceName"] = "N/A", ["Region"] = "N/A" },
        },
        _ => null,
    };

    public static JsonObject View(AccessKeyRow key) => new()
    {
        ["UserName"] = key.User,
        ["AccessKeyId"] = key.Id,
        ["Status"] = key.Status,
        ["CreateDate"] = Labels.Time(key.Created),
    };

    UserRow Owner() => new UserCalls(call).Target();

    AccessKeyRow KeyOf(UserRow user) => call.Input.Required("AccessKeyId") is var id && user.Keys.Contains(id)
        ? Users.FindKey(Tx, id)! : throw IamCall.NoSuch($"access key {id} of {user.Name}");

    JsonObject Create(UserRow user)
    {
        if (user.Keys.Length >= KeysMax)
            throw new Refusal(Refusal.OverLimit, $"a user may have at most {KeysMax} access keys; delete one first");
        var key = new AccessKeyRow(
            AccessKeyOwner.NewId(Tx), user.Name, Base32.Encode(Tx.RandomBytes(25)), Users.Active, Tx.Now);
        if (Users.FindKey(Tx, key.Id) is not null)
            return Create(user);
        Users.SaveKey(Tx, key);
        Users.Table.Save(Tx, user with { Keys = [.. user.Keys, key.Id] });
        var view = View(key);
        view["SecretAccessKey"] = key.Secret;
        return new() { ["AccessKey"] = view };
    }

    JsonObject Update(AccessKeyRow key)
    {
        var status = call.Input.OneOf("Status", Users.Active, Users.Inactive) ?? call.Input.Required("Status");
        Users.SaveKey(Tx, key with { Status = status });
        return [];
    }

    JsonObject Delete(UserRow user)
    {
        var id = KeyOf(user).Id;
        Users.RemoveKey(Tx, id);
        Users.Table.Save(Tx, user with { Keys = [.. user.Keys.Except([id])] });
        return [];
    }
}
