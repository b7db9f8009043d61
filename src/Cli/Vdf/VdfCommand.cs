using QuilActors.Protocols.Vdf;

namespace QuilActors.Cli.Vdf;

/// <summary><c>quil vdf</c>: runs the verifiable delay function (VDF) without a node.</summary>
static class VdfCommand
{
    public static System.CommandLine.Command Build(CliContext context) => Verb.Group(
        "vdf", "Run the verifiable delay function (VDF); needs no node",
        VdfVerify.Build(context), VdfProve.Build(context), VdfBench.Build(context));

    /// <exception cref="CliException">The arithmetic implementation is unavailable.</exception>
    public static VdfArithmetics Arithmetics(string path)
        => VdfArithmetics.TryCreate(path, out var made, out var fault)
            ? made
            : throw new CliException(ExitCode.Failed, "NoArithmetic", fault, "install libgmp, or use --path managed");
}
