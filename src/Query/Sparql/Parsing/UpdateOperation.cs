using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Query.Sparql.Evaluation;
using QuilActors.Query.Sparql.Requests;

namespace QuilActors.Query.Sparql.Parsing;

/// <summary>One parsed operation of an update request.</summary>
abstract record UpdateOperation;

/// <summary>Any form of INSERT and DELETE.</summary>
/// <param name="Where">Null for INSERT DATA and DELETE DATA.</param>
/// <param name="Base">The base IRI at this operation.</param>
sealed record ModifyOperation(
    List<QuadTemplate> Deleted, List<QuadTemplate> Inserted, GroupPattern? Where = null, Dataset? Dataset = null,
    string? Base = null) : UpdateOperation;

/// <summary>CLEAR or DROP, which are the same because empty graphs are not stored.</summary>
/// <param name="Graph">Null for NAMED and ALL.</param>
sealed record ClearOperation(Term? Graph, bool IsAll = false) : UpdateOperation;

/// <summary>ADD, COPY or MOVE.</summary>
/// <param name="Cleared">The graphs that are emptied before the statements are inserted.</param>
sealed record TransferOperation(Term From, Term To, Term[] Cleared, bool IsSilent) : UpdateOperation;

sealed record CreateOperation(Term Graph, bool IsSilent) : UpdateOperation;

sealed record LoadOperation(bool IsSilent) : UpdateOperation;
