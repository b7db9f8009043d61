using System.Text.Json;

namespace QuilActors.Protocols.Tests.Services;

/// <summary>The role "worker", which trusts one service and has one inline policy.</summary>
sealed class ServiceRole
{
    const string RoleName = "worker", PolicyName = "p";

    readonly Caller _iam;

    public ServiceRole(TableWorld world, string service, string allowed)
    {
        _iam = new Caller(world, "iam");
        var trusted = new { Service = service + ".amazonaws.com" };
        var trust = Document(new { Effect = "Allow", Action = "sts:AssumeRole", Principal = trusted });
        Arn = $"{_iam.Do("CreateRole", new { RoleName, AssumeRolePolicyDocument = trust })["Role"]![nameof(Arn)]}";
        Allow(allowed);
    }

    public string Arn { get; }

    public void Allow(string action)
    {
        var policy = Document(new { Effect = "Allow", Action = action, Resource = "*" });
        _iam.Do("PutRolePolicy", new { RoleName, PolicyName, PolicyDocument = policy });
    }

    public void Delete()
    {
        _iam.Do("DeleteRolePolicy", new { RoleName, PolicyName });
        _iam.Do("DeleteRole", new { RoleName });
    }

    static string Document(object statement) => JsonSerializer.Serialize(new { Statement = statement });
}
