using System.Text.Json;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Tests.Services;

/// <summary>A user with one access key.</summary>
sealed class TestUser
{
    readonly Caller _iam;
    readonly string _name;

    public TestUser(TableWorld world, string name, string allowed = "*")
    {
        (_iam, _name) = (new Caller(world, "iam"), name);
        _iam.Do("CreateUser", new { UserName = name });
        Put("Allow", allowed).Open();
        KeyId = $"{_iam.Do("CreateAccessKey", new { UserName = name })["AccessKey"]!["AccessKeyId"]}";
        Signer = AccessKeyOwner.Of(_iam.Node.Ask(AccessKeyOwner.Question(world.Account, KeyId)!))!;
    }

    public string KeyId { get; }

    public AccessKeyOwner Signer { get; }

    public Caller Use(string service) => _iam with { Service = service, User = _name };

    /// <summary>Replaces the user's one statement with this effect.</summary>
    public Answer Put(string effect, string actions, string resources = "*") => _iam.Ask("PutUserPolicy", new
    {
        UserName = _name,
        PolicyName = effect,
        PolicyDocument = JsonSerializer.Serialize(new
        {
            Statement = new { Effect = effect, Action = actions.Split(' '), Resource = resources.Split(' ') },
        }),
    });

    public void Deny(string actions, string resources = "*") => Put("Deny", actions, resources).Open();

    public void Remove(string effect) => _iam.Do("DeleteUserPolicy", new { UserName = _name, PolicyName = effect });

    public void Delete()
    {
        Remove("Allow");
        _iam.Do("DeleteAccessKey", new { AccessKeyId = KeyId });
        _iam.Do("DeleteUser", new { UserName = _name });
    }
}
