using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>Dictionary encoding for values that recur in nearly every atom: applications, authors, properties and type
/// names. Only the map's owner adds entries; any holder of packed atoms may read concurrently.</summary>
sealed class AtomDictionary
{
    /// <summary>The capacity for values and for types. Further ones are stored inline.</summary>
    const byte Max = byte.MaxValue;

    readonly Dictionary<Bytes32, byte> _numbers = [];
    readonly Bytes32[] _values = new Bytes32[Max];
    readonly Dictionary<string, byte> _typeNumbers = [];
    readonly string[] _types = new string[Max];

    /// <summary>Reads the output of <see cref="Write(CanonicalWriter)"/>.</summary>
    public static AtomDictionary Read(ref CanonicalReader reader)
    {
        var words = new AtomDictionary();
        foreach (var value in reader.List(Max, Bytes32.Length, static (ref r) => r.B32()))
            NumberOf(value, words._numbers, words._values);
        foreach (var type in reader.List(Max, 1, static (ref r) => r.Text(HypergraphLimits.PropertyNameBytesMax)))
            NumberOf(string.IsInterned(type) ?? type, words._typeNumbers, words._types);
        return words;
    }

    /// <summary>Writes the dictionary, including at least every entry that the caller's atoms use.</summary>
    public void Write(CanonicalWriter writer)
    {
        lock (_values)
        {
            writer.Count(_numbers.Count);
            foreach (var value in _values.AsSpan(0, _numbers.Count))
                writer.B32(value);
        }
        lock (_types)
        {
            writer.Count(_typeNumbers.Count);
            foreach (var type in _types.AsSpan(0, _typeNumbers.Count))
                writer.Text(type);
        }
    }

    public void Write(ref CanonicalWriter writer, Bytes32 value)
    {
        var number = NumberOf(value, _numbers, _values);
        writer.U8(number);
        if (number == Max)
            writer.B32(value);
    }

    public void Write(ref CanonicalWriter writer, string type)
    {
        var number = NumberOf(type, _typeNumbers, _types);
        writer.U8(number);
        if (number == Max)
            writer.Text(type);
    }

    /// <summary>The length of a value that starts with this byte.</summary>
    public static int ValueBytes(byte first) => first < Max ? 1 : 1 + Bytes32.Length;

    public Bytes32 Value(ref CanonicalReader reader)
        => reader.U8() is var number and < Max ? _values[number] : reader.B32();

    public string Type(ref CanonicalReader reader)
        => reader.U8() is var number and < Max ? _types[number] : reader.Text(HypergraphLimits.PropertyNameBytesMax);

    static byte NumberOf<T>(T word, Dictionary<T, byte> numbers, T[] words) where T : notnull
    {
        if (numbers.TryGetValue(word, out var number))
            return number;
        if (numbers.Count == Max)
            return Max;
        lock (words)
        {
            number = (byte)numbers.Count;
            words[number] = word;
            numbers.Add(word, number);
        }
        return number;
    }
}
