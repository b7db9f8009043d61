using System.Text.RegularExpressions;
using Mono.Cecil;

namespace QuilActors.Architecture.Tests;

/// <summary>A file becomes text in <c>TextFile</c>, or in .NET's <c>File</c>, so that all read it alike.</summary>
public sealed partial class TextTests
{
    static readonly string[] MayOpenReaders =
    [
        "TextFile",
        // Its project references no other.
        "LoadSession",
        // Stored keys depend on its decoding.
        "PassphraseFile",
        // They read a pipe, a response or an embedded resource.
        "AdminClient", "BrokerProcess", "CliContext", "RegistrySession", "RunCommand", "ScenarioReader",
        "SettingsLoader", "SqlServer",
    ];

    static readonly string[] MayNameTheMark =
    [
        // Stored keys depend on its decoding.
        "PassphraseOptions",
        // They take a request, a result or a variable, which may have been filled from a file.
        "CallResults", "CliContext", "FunctionInvocation", "IamCall", "Input", "ResourcePolicy", "S3BucketSettings",
        // It is white space in their grammar, or a character to escape.
        "Lexer", "Plain", "Scanner",
    ];

    [Fact]
    public void Files_are_decoded_in_one_place()
        => Calls.RequireOnlyFrom(MayOpenReaders, OpensReader, "read with TextFile");

    [Fact]
    public void A_reader_is_found()
        => Assert.Contains(nameof(TextTests), Calls.In("QuilActors.Architecture.Tests", OpensReader));

    [Fact]
    public void No_reader_of_files_looks_for_a_byte_order_mark() => Assert.Equal(
        MayNameTheMark.Order(),
        Repository.CSharp.Where(file => file.Path.Split('/') is ["src", ..] && Mark.IsMatch(file.Text))
            .Select(file => Path.GetFileNameWithoutExtension(file.Path)).Order());

    internal static StreamReader Sample() => new(Stream.Null);

    static bool OpensReader(MethodReference call)
        => call is { DeclaringType.Name: nameof(StreamReader), Name: ".ctor" };

    [GeneratedRegex(@"(\\u|0x)feff\b|0xef, 0xbb|0xff, 0xfe|\.(Get)?Preamble\b", RegexOptions.IgnoreCase)]
    static partial Regex Mark { get; }
}
