using QuilActors.Protocols.Hypergraph.Rdf;
using static QuilActors.Protocols.Hypergraph.Schemas.SchemaVocabulary;

namespace QuilActors.Protocols.Hypergraph.Schemas;

/// <summary>Checks backward compatibility: a newer schema may only add classes, and fields with defaults.</summary>
static class SchemaEvolution
{
    /// <returns>Removals have positions in the older text, all other faults in the newer one.</returns>
    public static IEnumerable<(SchemaFault Fault, bool IsInOlder)> Faults(Schema older, Schema newer)
    {
        var classes = newer.Classes.ToDictionary(static one => one.Iri);
        foreach (var was in older.Classes)
        {
            if (!classes.TryGetValue(was.Iri, out var now))
            {
                yield return (new SchemaFault(was.At, $"the class {Short(was.Iri)} is gone; put it back"), true);
                continue;
            }
            var left = was.Fields.ToDictionary(static field => field.Iri);
            foreach (var field in now.Fields)
            {
                foreach (var change in Changes(left.Remove(field.Iri, out var before) ? before : null, field))
                    yield return (new SchemaFault(field.At, $"{Short(field.Iri)} {change}"), false);
            }
            foreach (var gone in was.Fields.Where(field => left.ContainsKey(field.Iri)))
                yield return (new(gone.At, $"{Short(gone.Iri)} is gone from {Short(was.Iri)}; put it back"), true);
        }
    }

    static IEnumerable<string> Changes(SchemaField? was, SchemaField now)
    {
        if (was is null)
        {
            if (now.Default is null)
                yield return "is new, so older records need its qa:default: a value, or rdf:nil for none";
            yield break;
        }
        if (was.Type != now.Type)
            yield return $"was {was.Type} and is {now.Type}; add a new field instead";
        if (was.Order != now.Order)
            yield return $"had the order {was.Order} and has {now.Order}; new fields come last";
        if (was.IsRole != now.IsRole)
            yield return was.IsRole ? "is no longer a role" : "has become a role";
        if (!Equals(was.Default, now.Default))
            yield return $"had {Named(was.Default)} and has {Named(now.Default)}";

        static string Named(Term? absent) => absent is null ? "no default" : $"the default {Short(absent)}";
    }
}
