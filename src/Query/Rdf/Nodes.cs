using System.Collections.ObjectModel;
using System.Text;
using System.Text.RegularExpressions;
using QuilActors.Protocols.Hypergraph.Rdf;
using VDS.RDF;

namespace QuilActors.Query.Rdf;

/// <summary>Converts between terms and dotNetRdf nodes. The library uses <see cref="Uri"/>, which normalises
/// <c>http://A.org:80/%7e</c> to <c>http://a.org/~</c>, so any text that it might alter is wrapped in a hex-encoded
/// IRI.</summary>
static partial class Nodes
{
    public const string Wrapper = "urn:x-quil:";

    static readonly ReadOnlyDictionary<string, Uri> Datatypes = ((string[])
        [Xsd.String, Xsd.Boolean, Xsd.Integer, Xsd.Decimal, Xsd.Double, Xsd.DateTime, Xsd.Date, RdfNames.LangString])
        .ToDictionary(static type => type, static type => new Uri(type))
        .AsReadOnly();

    /// <summary>Call before parsing. By default the library interns every IRI for the life of the process.</summary>
    public static void KeepNoIris() => UriFactory.Root = DatatypesOnly.Instance;

    public static string Wrapped(string text) => $"{Wrapper}{Convert.ToHexString(Encoding.UTF8.GetBytes(text))}/";

    public static bool LooksWrapped(string text) => text.Contains(Wrapper, StringComparison.Ordinal);

    /// <summary>Wraps the IRI unless the library is sure to preserve it.</summary>
    public static string Safe(string iri) => Plain.IsMatch(iri) && !LooksWrapped(iri) ? iri : Wrapped(iri);

    /// <param name="escape">Escapes unwrapped text for the surrounding format.</param>
    public static string Unwrapped(string text, Func<string, string>? escape = null) => !LooksWrapped(text) ? text
        : Wrapping.Replace(text, match => Encoding.UTF8.GetString(Convert.FromHexString(match.Groups[1].ValueSpan))
            is var inner && escape is null ? inner : escape(inner));

    public static Uri UriOf(string iri) => Datatypes.GetValueOrDefault(iri) ?? new Uri(Safe(iri));

    public static INode Of(Term term) => term.Kind switch
    {
        TermKind.Iri => new UriNode(UriOf(term.Text)),
        TermKind.Blank => new BlankNode(term.Text),
        _ when term.Language.Length > 0 => new LiteralNode(term.Text, term.Language, normalize: false),
        _ => new LiteralNode(term.Text, UriOf(term.Datatype), normalize: false),
    };

    public static Term TermOf(Uri iri) => Term.Iri(Unwrapped(iri.OriginalString));

    public static Term TermOf(INode node) => node switch
    {
        IUriNode named => TermOf(named.Uri),
        IBlankNode blank => Term.Blank(blank.InternalID),
        ILiteralNode { Language.Length: > 0 } text => Term.Tagged(text.Value, text.Language),
        ILiteralNode typed => Term.Literal(typed.Value, Unwrapped(typed.DataType.OriginalString)),
        _ => throw new GraphException(GraphFault.Syntax, "statements about statements are not RDF 1.1"),
    };

    [GeneratedRegex(@"^(?:https?://(?:[a-z][a-z0-9-]{0,62}\.){1,3}[a-z]{2,20}/|urn:[a-z])"
        + @"(?:[A-Za-z0-9_:-]|/|(?<=[a-z0-9])\.(?=[a-z0-9]))*(?:#[A-Za-z0-9_-]*)?\z")]
    static partial Regex Plain { get; }

    [GeneratedRegex(Wrapper + "((?:[0-9A-F]{2})*)/")]
    static partial Regex Wrapping { get; }

    /// <summary>Caches only common datatype IRIs, which the library requests for every value it creates.</summary>
    sealed class DatatypesOnly : IUriFactory
    {
        public static readonly DatatypesOnly Instance = new();

        public bool InternUris { get; set; }

        public Uri Create(string uri) => Datatypes.GetValueOrDefault(uri) ?? new Uri(uri);

        public Uri Create(Uri? baseUri, string relativeUri)
            => baseUri is null ? Create(relativeUri) : new(baseUri, relativeUri);

        public bool TryGetUri(string uri, out Uri? value) => Datatypes.TryGetValue(uri, out value);

        public void Clear()
        {
        }
    }
}
