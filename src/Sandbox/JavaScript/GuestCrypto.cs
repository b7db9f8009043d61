using System.Text;
using QuilActors.Crypto.Web;

namespace QuilActors.Sandbox;

/// <summary>The host function <c>__crypto</c>. It runs in the runner, so keys reach neither the node nor a tape.
/// </summary>
sealed class GuestCrypto(QuickJs js, CallContext call) : ICryptoBudget
{
    public const int ArgumentsMax = 16;

    /// <returns>A Uint8Array with the result, or a string with the reason of a failure.</returns>
    public int Run(int[] values)
    {
        try
        {
            var result = WebCrypto.Run(new(Read(values), this));
            call.Charge(result.Length);
            return js.NewBytes(result);
        }
        catch (CryptoFailure failure)
        {
            return js.NewString(Encoding.UTF8.GetBytes(failure.Message));
        }
    }

    public void Spend(long fuel)
    {
        call.Charge(fuel);
        // Wasmtime interrupts only the guest's own code.
        call.OnInterrupt();
    }

    public void FillRandom(Span<byte> bytes) => call.FillRandom(bytes);

    List<byte[]> Read(int[] values)
    {
        var (arguments, total) = (new List<byte[]>(), 0L);
        foreach (var value in values)
        {
            using var content = js.Read(value);
            if ((total += content.Bytes.Length) > WebCrypto.BytesMax)
                throw new CryptoFailure($"One operation takes at most {WebCrypto.BytesMax >> 20} MiB.");
            call.Charge((long)WebCrypto.ByteFuel * content.Bytes.Length);
            arguments.Add(content.Bytes.ToArray());
        }
        return arguments;
    }
}
