using System.Text.Json.Nodes;
using QuilActors.Actors;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Gateways.Files;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Services;

namespace QuilActors.Gateways.Admin;

/// <summary>Looks for what users have stored in a network, which must be empty before it opens consensus.</summary>
static class UsersData
{
    const int AtomsMax = 10_000;

    static readonly (string Service, string Action, string Field, string What)[] Listings =
        [("sqs", "ListQueues", "QueueUrls", "queues"), ("kms", "ListKeys", "Keys", "KMS keys")];

    /// <summary>Names the first thing that it finds; null if there is none.</summary>
    public static async Task<string?> FindAsync(AdminContext context, CancellationToken cancel)
    {
        foreach (var bucket in (await context.Files.AskAsync(new ListBuckets(), cancel)).Items)
        {
            if (!ReservedBucket.Is(bucket.Name, bucket.Rules))
                return $"the bucket '{bucket.Name}'";
            if (await context.Files.AskAsync(new ListObjects(bucket.Name, "", "", "", 1), cancel) is { Items: [_] })
                return "the files of apps";
        }
        foreach (var (service, action, field, what) in context.Services is null ? [] : Listings)
        {
            var answer = await context.Services!.AskAsync(Call.Of(service, action, []), cancel);
            if (answer.Open()[field] is JsonArray { Count: > 0 })
                return what;
        }
        var atoms = await context.Actors.Shards.Ask<AtomList>(new ListAtoms(null, "", AtomsMax), context.AskTimeout);
        return atoms.Items.Any(static atom => IsOfGraph(atom.Type)) ? "graphs"
            : atoms.IsTruncated ? $"more than {AtomsMax} records" : null;
    }

    static bool IsOfGraph(string type) => type == Statements.Type
        || !(type.StartsWith(Statements.SystemPrefix, StringComparison.Ordinal)
            || type.StartsWith(Names.Prefix, StringComparison.Ordinal));
}
