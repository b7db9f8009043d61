using System.Runtime.CompilerServices;
using QuilActors.Storage.Graphs;
using QuilActors.Storage.Rdf;
using QuilActors.Storage.Sparql;
using QuilActors.Storage.Sparql.Patterns;

// These types were released in this assembly. Programs compiled against it find them in QuilActors.Query.
[assembly: TypeForwardedTo(typeof(AnswerWriter))]
[assembly: TypeForwardedTo(typeof(Changes))]
[assembly: TypeForwardedTo(typeof(Dataset))]
[assembly: TypeForwardedTo(typeof(OwnThread))]
[assembly: TypeForwardedTo(typeof(PlacedTurtle))]
[assembly: TypeForwardedTo(typeof(Query))]
[assembly: TypeForwardedTo(typeof(QueryBudget))]
[assembly: TypeForwardedTo(typeof(QueryForm))]
[assembly: TypeForwardedTo(typeof(QueryLimits))]
[assembly: TypeForwardedTo(typeof(RdfDocuments))]
[assembly: TypeForwardedTo(typeof(SparqlRequest))]
[assembly: TypeForwardedTo(typeof(Spend))]
[assembly: TypeForwardedTo(typeof(Update))]
[assembly: TypeForwardedTo(typeof(UserGraphs))]
