namespace QuilActors.Protocols.Services.Access;

/// <summary>How policies name graphs and the actions on them.</summary>
static class GraphNames
{
    public const string Read = "graph:Read", Write = "graph:Write";
    public const string ArnPrefix = "arn:aws:graph:::", OwnArn = ArnPrefix + "own";
    public const string IriPrefix = "urn:quilactors:graph:";
}
