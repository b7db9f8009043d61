using QuilActors.Host.Setup;
using QuilActors.Protocols.Ledger.Orders;

namespace QuilActors.Host.Tests.Setup;

public sealed class OrderFileTests : IDisposable
{
    readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("quil-test-");

    string FilePath => Path.Combine(_folder.FullName, OrderFile.Name);

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task Commands_that_run_at_once_lose_no_order()
    {
        await Task.WhenAll(Enumerable.Range(1, 12).Select(units => Task.Run(() => new OrderFile(FilePath)
            .UpdateAsync(book => book.Add(OrderGoal.Pay(default, (uint)units), default)))));

        var (stored, _) = await new OrderFile(FilePath).UpdateAsync(static _ => { });

        Assert.Equal(Enumerable.Range(1, 12), stored!.Orders.Select(static order => (int)order.Units).Order());
    }

    [Fact]
    [Trait("wrong-bit", "File of orders")]
    public async Task A_damaged_file_is_named_and_left_alone()
    {
        var file = new OrderFile(FilePath);
        await file.UpdateAsync(static book => book.Add(OrderGoal.Claim, default));
        var bytes = await File.ReadAllBytesAsync(FilePath);
        bytes[bytes.Length / 2] ^= 1;

        foreach (var damaged in (byte[][])[bytes, []])
        {
            await File.WriteAllBytesAsync(FilePath, damaged);
            var (_, failure) = await file.UpdateAsync(static book => book.Add(OrderGoal.Claim, default));

            Assert.Contains($"{FilePath} is damaged", failure, StringComparison.Ordinal);
            Assert.Equal(damaged, await File.ReadAllBytesAsync(FilePath));
        }
    }
}
