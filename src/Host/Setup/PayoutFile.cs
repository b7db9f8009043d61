using QuilActors.Actors;
using QuilActors.Protocols.Stripes;

namespace QuilActors.Host.Setup;

/// <summary><c>payouts.bin</c> in a holder's data folder.</summary>
sealed class PayoutFile(string data) : IPayoutStore
{
    readonly string _path = Path.Combine(data, "payouts.bin");

    public byte[]? Load()
    {
        try
        {
            return new FileInfo(_path) is not { Exists: true } file ? null
                : file.Length > PayoutLog.BytesMax ? [] : File.ReadAllBytes(_path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    public string? Save(byte[] bytes)
    {
        try
        {
            SecretFile.Write(_path, bytes);
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return e.Message;
        }
    }
}
