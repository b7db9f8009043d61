using System.Numerics;

namespace QuilActors.Cli.Shell;

/// <summary>Creates numeric options with a range; any other value is a usage error.</summary>
static class NumberOption
{
    public static Option<T> Of<T>(string name, string description, T least, T most, T absent, params string[] aliases)
        where T : struct, INumber<T>, IMinMaxValue<T> => new(name, aliases)
        {
            Description = description,
            HelpName = "number",
            DefaultValueFactory = _ => absent,
            CustomParser = result =>
            {
                var text = result.Tokens[0].Value;
                if (T.TryParse(text, CultureInfo.InvariantCulture, out var value) && value >= least && value <= most)
                    return value;
                var end = most == T.MaxValue ? "upwards" : $"to {most.ToString(null, CultureInfo.InvariantCulture)}";
                result.AddError(string.Create(
                    CultureInfo.InvariantCulture, $"{name} '{text}' is not a number from {least} {end}"));
                return absent;
            },
        };
}
