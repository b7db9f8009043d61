namespace QuilActors.Cli.Shell;

/// <summary>Options whose value is a point in time.</summary>
static class TimeOption
{
    /// <summary>Its value is a timestamp with an offset.</summary>
    public static Option<string> Create(string name, string description) => new(name)
    {
        Description = $"{description}: an age such as 2h, or a timestamp",
        HelpName = "time",
        CustomParser = result =>
        {
            var text = result.Tokens[0].Value;
            if (DurationOption.Parse(text) is { } age)
                return $"{DateTimeOffset.UtcNow - age:O}";
            if (!DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, out var time))
                result.AddError($"{name} '{text}' is neither an age like 2h nor a time like 2026-03-01T12:00:00Z");
            return $"{time:O}";
        },
    };
}
