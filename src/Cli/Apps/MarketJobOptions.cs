using QuilActors.Host.Settings;

namespace QuilActors.Cli.Apps;

/// <summary>The options of <c>quil app job run</c> that send a command to a market.</summary>
sealed class MarketJobOptions
{
    readonly Option<string?> _on = new("--on")
    {
        Description = "who runs a command: members (default), or the holders of the market (experimental)",
        HelpName = "members|market",
    };

    readonly Option<bool> _reveal = new("--reveal")
    {
        Description = "let the market's workers see the program, its arguments, its inputs and its outputs",
    };

    readonly Option<string?> _budget = new("--budget")
    {
        Description = "the most that the job pays to workers",
        HelpName = "QUIL",
    };

    readonly Option<int?> _copies = new("--copies")
    {
        Description = "how many workers compute each task (default: 1; at most 3)",
    };

    readonly Option<string?> _check = new("--check")
    {
        Description = "the share of tasks that a member computes too (default: 5%)",
        HelpName = "percent",
    };

    public Option[] Options => [_on, _reveal, _budget, _copies, _check];

    /// <returns>Null if the members are to run the job.</returns>
    public JobMarketRequest? RequestOf(ParseResult parsed)
    {
        if (!IsOnMarket(parsed))
        {
            return Array.Find(Options[1..], option => parsed.GetResult(option) is { Implicit: false }) is { } given
                ? throw Usage($"{given.Name} needs --on market", "without it, the members run the job for free")
                : null;
        }
        if (!parsed.GetValue(_reveal))
        {
            throw Usage("workers are strangers, and see the program, its arguments, its inputs and its outputs",
                "add --reveal if none of these is secret, or leave out --on market");
        }
        var amount = parsed.GetValue(_budget)?.Replace("QUIL", "", StringComparison.OrdinalIgnoreCase);
        return HolderSettings.ParsePrice(amount) is > 0 and var budget
            ? new(Reveal: true, budget, parsed.GetValue(_copies), RateOf(parsed.GetValue(_check)))
            : throw Usage("--on market needs a --budget in QUIL, above 0", "such as: --budget 2.5");
    }

    /// <summary>Without the sign, 1 could mean all tasks or one in a hundred.</summary>
    static double? RateOf(string? text) => text?.Trim() switch
    {
        null => null,
        [.. var number, '%'] when NumberOf(number) is >= 0 and <= 100 and var percent => percent / 100,
        var number when NumberOf(number) is >= 0 and < 1 and var share => share,
        _ => throw Usage($"--check '{text}' is not a share", "write 0% to 100%, such as 5%"),
    };

    static double NumberOf(string text)
        => double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var value) ? value : double.NaN;

    static CliException Usage(string message, string hint) => new(ExitCode.Usage, "Usage", message, hint);

    bool IsOnMarket(ParseResult parsed) => parsed.GetValue(_on)?.Trim().ToLowerInvariant() switch
    {
        null or "members" => false,
        "market" => true,
        var other => throw Usage($"--on '{other}' is not a place", "write --on members or --on market"),
    };
}
