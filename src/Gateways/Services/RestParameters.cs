using System.Text.Json.Nodes;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Services;

namespace QuilActors.Gateways.Services;

static class RestParameters
{
    /// <summary>The parameters of a REST-JSON request from its body and query, without those of a signature. The
    /// models spell some names in the query with a small first letter.</summary>
    public static JsonObject Read(AwsRequest request, byte[] body)
    {
        var fields = JsonNode.Parse(Input.Parse(body).ToString())!.AsObject();
        foreach (var (name, value) in request.Query)
        {
            if (name is "tagKeys" or "TagKeys")
                fields["TagKeys"] = request.Http.Request.Query[name].ToJson(key => key);
            else if (name.Length > 0 && !name.StartsWith("x-", StringComparison.OrdinalIgnoreCase))
                fields[char.ToUpperInvariant(name[0]) + name[1..]] = value;
        }
        return fields;
    }
}
