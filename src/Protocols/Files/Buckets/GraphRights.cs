using System.Security.Cryptography;
using System.Text;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Files.Buckets;

/// <summary>A user's permissions on graphs. The user's own graph is readable unless a policy denies it; everything else
/// needs an Allow.</summary>
sealed class GraphRights(AccessKeyOwner user)
{
    public const string Read = GraphNames.Read, Write = GraphNames.Write;

    /// <summary>The prefix that makes a graph's IRI an ARN.</summary>
    public const string ArnFront = GraphNames.ArnPrefix;

    public const string IriFront = GraphNames.IriPrefix;

    /// <summary>The ARN that stands for the user's own graph.</summary>
    public const string OwnArn = GraphNames.OwnArn;

    const string List = "s3:ListBucket", ListVersions = "s3:ListBucketVersions";

    readonly bool _isConfined;

    /// <summary>False if <see cref="Own"/> is another graph than the user's personal one.</summary>
    readonly bool _isPersonal = true;

    /// <summary>Narrows the user's permissions to one graph, which becomes the default graph.</summary>
    internal GraphRights(AccessKeyOwner user, Term only) : this(user)
        => (_isConfined, _isPersonal, Own, MayReadOthers, MayListSome) = (true, only.Equals(Own), only, false, false);

    /// <summary>The name that users have for the default graph of the network.</summary>
    public static Term Common { get; } = Term.Iri(IriFront + "default");

    /// <summary>The default graph of this user.</summary>
    public Term Own { get; } = GraphOf(user.UserId);

    /// <summary>False where no other graph need be looked at.</summary>
    public bool MayReadOthers { get; } = user.MayEver(Read);

    /// <summary>False where no bucket need be looked at.</summary>
    public bool MayListSome { get; } = user.MayEver(List);

    /// <summary>The buckets whose files the user sees.</summary>
    public IReadOnlySet<string> Buckets { get; init; } = new HashSet<string>();

    /// <summary>By the id, not by the name: a new user of an old name inherits nothing.</summary>
    public static Term GraphOf(string userId) => Term.Iri(
        IriFront + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes("qa/os/graph/v1\0" + userId))));

    /// <param name="graph">A named graph.</param>
    public bool MayRead(Term graph) => May(Read, graph);

    /// <summary>Deleting also needs read permission, since the deleted count reveals what was there.</summary>
    /// <param name="graph">A named graph.</param>
    /// <exception cref="GraphException">It is not allowed.</exception>
    public void RequireWrite(Term graph, bool deletes)
    {
        if (_isConfined && !graph.Equals(Own))
        {
            throw new GraphException(GraphFault.Denied, $"this binding can change only the graph {Own}",
                $"use one with {{ graph = \"{GraphException.Excerpt(graph.Text, 200)}\", write = true }} in app.conf");
        }
        if ((!May(Write, graph) ? Write : deletes && !MayRead(graph) ? Read : null) is { } lacking)
        {
            throw new GraphException(GraphFault.Denied,
                Policy.Denial(user.User, lacking, ArnFront + GraphException.Excerpt(graph.Text, 200)),
                _isPersonal && graph.Equals(Own)
                    ? $"an admin can allow it with `quil access allow {user.User} --allow {Write} --on {OwnArn}`"
                    : $"adding needs {Write}, deleting or replacing also {Read}; see `quil access allow --help`");
        }
    }

    /// <summary>Whether S3 would let this client list the bucket with any parameters, including older versions if it
    /// has any.</summary>
    public bool MayList(string bucket, BucketRules rules)
    {
        var arn = BucketPolicy.ArnOf(bucket);
        var keys = new RequestKeys(key => key is "s3:prefix" or "s3:delimiter" or "s3:max-keys"
            ? RequestKeys.Unknown : null);
        return Allows(List) && (rules.Versioning == Versioning.Never || Allows(ListVersions));

        bool Allows(string action) => user.Requester.Decide(action, arn, keys).IsAllowed
            && rules.Decide(new PolicyRequest(user.Requester, action, arn, keys)).IsAllowed;
    }

    internal Decision Decide(string action, Term graph, RequestKeys? keys = null)
    {
        if (_isConfined && !graph.Equals(Own))
            return default;
        var isOwn = _isPersonal && graph.Equals(Own);
        var decision = PolicyEngine.JudgeOwn(
            new PolicyRequest(user.Requester, action, ArnFront + graph.Text, keys) { Alias = isOwn ? OwnArn : null });
        return isOwn && action.Equals(Read, StringComparison.OrdinalIgnoreCase)
            ? decision.Combine(new(PolicyDecision.Allow, "users may read their own graph")) : decision;
    }

    bool May(string action, Term graph) => Decide(action, graph).IsAllowed;
}
