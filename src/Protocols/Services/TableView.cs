using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services;

/// <summary>A snapshot of the service table as lazily generated triples. A null term is a wildcard.</summary>
sealed class TableView
{
    /// <summary>Estimates assume that one in this many resources has a given property value.</summary>
    const int Selectivity = 10;

    readonly TableTransaction _turn;

    internal TableView(TableTransaction tx) => _turn = tx;

    internal IReadOnlyList<Bytes32> Voters => RaftReplica.VotersOf(_turn.Rows) ?? [];

    internal TableTransaction Table => _turn;

    internal Rows Rows => _turn.Rows;

    internal long LeaderTerm => _turn.LeaderClock.Term;

    internal bool HasApps => AppRows.Any(_turn.Rows);

    /// <summary>False if no table contents could match the pattern. The subject is checked last, since a term from an
    /// index must be loaded first.</summary>
    public static bool MayMatch(Term? subject, Term? predicate, Term? value)
        => (predicate is null || ServiceTriples.Properties.Contains(predicate))
            && (value is null || ServiceTriples.Classes.Contains(value) || (!RdfNames.Type.Equals(predicate)
                && (value.Kind == TermKind.Literal || ResourceMapping.IsOne(value))))
            && (subject is null || ResourceMapping.IsOne(subject));

    /// <param name="step">Called for each resource visited; it may throw.</param>
    public IEnumerable<Quad> Match(Term? subject, Term? predicate, Term? value, Action step)
        => KindsOf(predicate, value).SelectMany(kind => kind.Triples(_turn, subject, predicate, step))
            .Where(quad => value?.Equals(quad.Object) != false);

    /// <summary>Estimates the number of matches, reading at most one resource and the list of queues.</summary>
    public long Estimate(Term? subject, Term? predicate, Term? value)
    {
        if (subject is not null)
            return Match(subject, predicate, value, static () => { }).Count();
        var things = KindsOf(predicate, value).Sum(kind => kind.Count(_turn));
        return value is null || ServiceTriples.Classes.Contains(value) ? things
            : (things + Selectivity - 1) / Selectivity;
    }

    static IEnumerable<ResourceMapping> KindsOf(Term? predicate, Term? value) => ServiceTriples.Kinds.Where(kind
        => (predicate is null || kind.Properties.Contains(predicate))
            && (value is null || kind.Class.Equals(value) || !ServiceTriples.Classes.Contains(value)));
}
