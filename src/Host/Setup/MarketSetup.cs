using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Wire;

namespace QuilActors.Host.Setup;

/// <summary>Reads the public file that describes a market.</summary>
static class MarketSetup
{
    const string Remedy = "get market.json from the market's operators; `quil market file` prints it";

    /// <exception cref="SetupException">The file is missing or invalid.</exception>
    public static MarketFile Read(string path)
    {
        if (!File.Exists(path))
            throw new SetupException($"{path} does not exist", Remedy);
        try
        {
            using var file = File.OpenRead(path);
            return Parse(TextFile.ReadStart(file, MarketFile.BytesMax + 1), path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new SetupException($"{path} cannot be read: {e.Message}", "check its permissions");
        }
    }

    /// <param name="source">Names the text in a message.</param>
    /// <exception cref="SetupException">The text is invalid.</exception>
    public static MarketFile Parse(string text, string source)
    {
        try
        {
            return MarketFile.Parse(text);
        }
        catch (GenesisException e)
        {
            throw new SetupException($"{source}: {e.Message}", e.IsTooNew ? UnsupportedLevelException.Remedy : Remedy);
        }
    }
}
