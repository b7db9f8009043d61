using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>The options that <c>quil app deploy</c> and <c>quil app access</c> share.</summary>
sealed class AccessOptions
{
    readonly Option<bool> _public = new(BuildFlags.Public) { Description = "let anyone send requests" };
    readonly Option<bool> _private = new(BuildFlags.Private) { Description = "require signed requests again" };

    readonly Option<string[]> _outbound = new(BuildFlags.Outbound)
    { Description = "what it may reach, or *, none or default", HelpName = "origin" };

    public Option[] All => [_public, _private, _outbound];

    /// <summary>The values of the option that mean this choice.</summary>
    public static IEnumerable<string> WordsOf(IReadOnlyList<string>? outbound)
        => outbound?.DefaultIfEmpty(OutboundChoice.None) ?? [];

    public AccessChange ChangeOf(ParseResult parsed)
    {
        var (isPublic, isPrivate) = (parsed.GetValue(_public), parsed.GetValue(_private));
        if (isPublic && isPrivate)
            throw new CliException(ExitCode.Usage, "Usage", "--private contradicts --public");
        try
        {
            return new()
            {
                IsPublic = isPublic || isPrivate ? isPublic : null,
                Outbound = parsed.GetValue(_outbound) is [_, ..] values ? OutboundChoice.Parse(values) : null,
            };
        }
        catch (Refusal invalid)
        {
            throw new CliException(ExitCode.Usage, "Usage", invalid.Message);
        }
    }
}
