using System.Numerics;

namespace QuilActors.Query.Sparql.Evaluation;

/// <summary>A bit set of variables, indexed by row slot.</summary>
readonly record struct Variables(BigInteger Bits)
{
    public bool IsEmpty => Bits.IsZero;

    public static Variables Of(int variable) => new(BigInteger.One << variable);

    public static Variables Of(IEnumerable<int> variables) => Of(variables, Of);

    public static Variables Of<T>(IEnumerable<T> items, Func<T, Variables> part)
        => items.Aggregate(default(Variables), (all, item) => all | part(item));

    public bool Has(int variable) => !(Bits >> variable).IsEven;

    public int[] ToArray() => [.. Enumerable.Range(0, (int)Bits.GetBitLength()).Where(Has)];

    public static Variables operator |(Variables left, Variables right) => new(left.Bits | right.Bits);

    public static Variables operator &(Variables left, Variables right) => new(left.Bits & right.Bits);

    public static Variables operator -(Variables left, Variables right) => new(left.Bits & ~right.Bits);
}
