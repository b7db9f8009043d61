using System.Net;
using System.Text.Json.Nodes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Access;

/// <summary>The request that <c>quil access explain</c> asks about.</summary>
sealed class AccessQuestion
{
    public const string Operation = "ExplainAccess";

    readonly ILookup<string, string> _given;
    readonly SortedSet<string> _missing = new(StringComparer.Ordinal);

    /// <exception cref="Refusal">A field is invalid.</exception>
    public AccessQuestion(Input input, Account account)
    {
        var principal = input.Required("Principal");
        ServicePrincipal = principal.EndsWith(".amazonaws.com", StringComparison.Ordinal) ? principal : null;
        User = ServicePrincipal is null ? NameOf(principal) : null;
        var action = input.Required("Action");
        action = Operations.OfAction(action).FirstOrDefault()?.Action ?? action;
        if (!Input.IsName(action, 128, ":-") || action.Split(':') is not [[_, ..] service, [_, ..] name])
            throw Input.Wrong($"the action {action}", "one action, like s3:GetObject");
        (Service, Name) = (service.ToLowerInvariant(), name);
        if (Operations.FaultOf(action) is { } fault)
            throw new Refusal(Refusal.Invalid, fault);
        Resource = ArnOf(input.Required("Resource"), account);
        RequireForm(account.Number);
        _given = input.Texts("Context").Select(ReadPair).ToLookup(pair => pair.Key, pair => pair.Value);
    }

    /// <summary>Unless the question says otherwise, the client has an unknown address and uses no TLS.</summary>
    public static RequestContext Client { get; } = new(null, IsSecure: false);

    /// <summary>As in <see cref="Call.User"/>; null for an anonymous caller or a service.</summary>
    public string? User { get; }

    public string? ServicePrincipal { get; }

    public string Service { get; }

    /// <summary>The action without its service.</summary>
    public string Name { get; }

    public string Action => $"{Service}:{Name}";

    public string Resource { get; }

    /// <summary>The ARN's last field.</summary>
    public string Path => Resource.Split(':', 6)[^1];

    public RequestKeys Keys => new RequestKeys(Find).For(Action);

    public Dictionary<string, string> EncryptionContext => _given
        .Where(values => ConditionKeys.StemOf(values.Key) == ConditionKeys.EncryptionContext)
        .ToDictionary(values => values.Key[ConditionKeys.EncryptionContext.Length..], values => values.First());

    public JsonObject Describe(Decision decision) => new JsonObject
    {
        ["Decision"] = decision.IsAllowed ? "allowed"
            : decision.Result == PolicyDecision.Deny ? "explicitDeny" : "implicitDeny",
        ["Reason"] = decision.Reason,
        [nameof(Action)] = Action,
        [nameof(Resource)] = Resource,
        ["Statement"] = decision.Statement is { } statement
            ? System.Text.Encoding.UTF8.GetString(Answer.Utf8(JsonNode.Parse($"{statement.Element}")!)) : null,
        ["MissingKeys"] = _missing.ToJson(key => key).UnlessEmpty(),
    }.Tidy();

    static string? NameOf(string principal) => principal.Split(':')[^1].Split('/') switch
    {
        ["root"] => Call.Root,
        ["anonymous"] => null,
        ["role", .., var role] => Principal.NameOfRole(role),
        ["assumed-role", var role, var session] => Principal.NameOfSession(role, session),
        ["user", .., [_, ..] user] => user,
        [[_, ..] user] => user,
        _ => throw Input.Wrong($"the principal {principal}", "a user name, role/NAME, root, anonymous or a service"),
    };

    static KeyValuePair<string, string> ReadPair(string pair)
    {
        if (pair.Split('=', 2) is not [var name, var value])
            throw Input.Wrong($"the context {pair}", "KEY=VALUE, like aws:SourceIp=192.0.2.1");
        var key = ConditionKeys.Normalize(name);
        var wanted = key switch
        {
            "aws:sourceip" when !IPAddress.TryParse(value, out _) => "an IP address",
            "aws:securetransport" when !bool.TryParse(value, out _) => "true or false",
            "aws:currenttime" when IsoTime.Read(value) is null => "a time like 2030-01-01T00:00:00Z",
            _ => null,
        };
        return wanted is null ? KeyValuePair.Create(key, PolicyRegions.InValue(key, value))
            : throw Input.Wrong($"the value in {pair}", wanted);
    }

    /// <summary>Accepts an ARN or only its last field.</summary>
    string ArnOf(string resource, Account account)
    {
        var prefix = Service is "s3" or "graph" ? $"arn:aws:{Service}:::"
            : account.Arn(Service == "sts" ? "iam" : Service, "");
        if (!resource.StartsWith("arn:", StringComparison.Ordinal))
        {
            return resource == "*" && Service is not ("s3" or "sqs" or "graph") ? resource
                : prefix + (resource.StartsWith("s3://", StringComparison.Ordinal) ? resource[5..] : resource);
        }
        return PolicyRegions.InArn(resource) is var arn && arn.StartsWith(prefix, StringComparison.Ordinal) ? arn
            : throw Input.Wrong($"the resource {resource}", $"a name, or an ARN that starts with {prefix}");
    }

    /// <summary>A key may be named by an alias, and a role to assume by its bare name.</summary>
    void RequireForm(string account)
    {
        var forms = Operations.OfAction(Action).SelectMany(row => row.Resources).Distinct().ToList();
        if (Service is not ("kms" or "sts") && forms.Count > 0 && !forms.Exists(one => one.CanMatch(Resource, account)))
            throw Input.Wrong($"the resource of {Action}", string.Join(" or ", forms.Select(one => one.In(account))));
    }

    string[]? Find(string key)
    {
        if (key == ConditionKeys.CopySource && _given[key].FirstOrDefault()?.Split("?versionId=") is { } source)
            return ConditionKeys.SpellCopySource(source[0].TrimStart('/'), source.ElementAtOrDefault(1));
        var comparer = ConditionKeys.StemOf(key) == ConditionKeys.ObjectTag
            ? StringComparer.Ordinal : StringComparer.OrdinalIgnoreCase;
        if (_given.Where(one => comparer.Equals(one.Key, key)).SelectMany(one => one).ToArray() is [_, ..] values)
            return values;
        if (!ConditionKeys.IsOfPrincipal(key) && ConditionKeys.StemOf(key) is not (ConditionKeys.ResourceTag
            or "aws:currenttime" or "aws:epochtime" or "kms:keyspec" or "kms:keyusage" or "kms:resourcealiases"))
            _missing.Add(key);
        return null;
    }
}
