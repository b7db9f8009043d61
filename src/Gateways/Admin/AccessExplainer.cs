using QuilActors.Gateways.Files;
using QuilActors.Gateways.S3;
using QuilActors.Gateways.Services;
using QuilActors.Protocols.Files.Buckets;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Admin;

/// <summary>Serves <c>quil access explain</c>. As with real requests, the gateway decides about buckets, graphs and
/// functions, and the service table about everything else.</summary>
sealed class AccessExplainer(ServicesClient services, FilesClient files)
{
    /// <exception cref="Refusal">The question is invalid, or the table is unavailable.</exception>
    public async Task<byte[]> ExplainAsync(byte[] input, CancellationToken cancel)
    {
        var question = new AccessQuestion(Input.Parse(input), services.Account);
        var call = new Call(Call.Inner, AccessQuestion.Operation, question.User ?? Call.Root, "", input);
        var answer = await services.AskAsync(call with { Context = AccessQuestion.Client }, cancel);
        var found = answer.Open();
        if (found["Signer"] is not { } principal)
            return answer.Output;
        var signer = AccessKeyOwner.Read(principal.AsObject())
            .From(services.Account.Number, AccessQuestion.Client, () => (long?)found["Now"]);
        var requester = question.User is not null ? signer.Requester
            : signer.Requester with { Principal = null, Service = question.ServicePrincipal };
        var request = new PolicyRequest(requester, question.Action, question.Resource, question.Keys);
        return Answer.Utf8(question.Describe(question.Service switch
        {
            "s3" => await OnBucketAsync(question.Path.Split('/')[0], request, cancel),
            "graph" => OnGraph(question, signer),
            _ => await OnFunctionAsync(request, cancel),
        }));
    }

    static Decision OnGraph(AccessQuestion question, AccessKeyOwner signer)
    {
        if (question.User is null)
            return new Decision(PolicyDecision.Silent, "graphs need an access key");
        var rights = new GraphRights(signer);
        var graph = question.Resource == GraphRights.OwnArn ? rights.Own : Term.Iri(question.Path);
        return rights.Decide(question.Action, graph, question.Keys);
    }

    async Task<Decision> OnBucketAsync(string name, PolicyRequest request, CancellationToken cancel)
    {
        var bucket = name == "*" ? null : await files.FindBucketAsync(name, cancel);
        return (bucket?.Rules ?? BucketRules.None)
            .Decide(request with { Implied = S3Conditions.DefaultsFor(request) });
    }

    async Task<Decision> OnFunctionAsync(PolicyRequest request, CancellationToken cancel)
    {
        if (request.Requester is { Principal: null, Service: null })
            return new Decision(
                PolicyDecision.Silent, "policies allow no anonymous calls; a public function URL needs none");
        if (request.Resource.Split(':') is [.., EventSourceMappings.ArnKind, var id])
        {
            var mapping = await services.AskAsync(
                Call.Of(FunctionService.Service, "GetEventSourceMapping", new() { ["UUID"] = id }), cancel);
            request = request with { Resource = (string)mapping.Open()["FunctionArn"]!, Mapping = request.Resource };
        }
        if (FunctionArn.Parse(request.Resource)?.ResourceIn(services.Account) is not { } arn)
            return PolicyEngine.JudgeOwn(request);
        return await services.DecideInvocationAsync(
            request with { Resource = arn, ImpliedResource = request.Resource }, cancel);
    }
}
