using QuilActors.Storage.Graphs;

namespace QuilActors.Storage.Tests.Sparql;

public sealed class ExternalSorterTests
{
    [Theory]
    [InlineData(0, 10)]
    [InlineData(50, 100)]
    [InlineData(30_000, 100)]
    [InlineData(100, 60_000)]
    public void All_come_back_by_their_keys_each_time_and_no_file_stays(int count, int bytesMax)
    {
        var (folder, random) = (Directory.CreateTempSubdirectory("quil-spill-"), new Random(count));
        using (var spill = new ExternalSorter<long>(Path.Combine(folder.FullName, "runs"), runBytes: 1 << 20))
        {
            for (var round = 0; round < 2; round++)
            {
                var (given, taken) = (new List<(long Key, string Bytes)>(), new List<(long Key, string Bytes)>());
                for (var i = 0; i < count; i++)
                {
                    var (key, bytes) = (random.NextInt64(count), new byte[random.Next(bytesMax)]);
                    random.NextBytes(bytes);
                    spill.Add(key, bytes);
                    given.Add((key, Convert.ToBase64String(bytes)));
                }
                spill.Drain((key, bytes) => taken.Add((key, Convert.ToBase64String(bytes))));
                Assert.Equal(given.Select(static one => one.Key).Order(), taken.Select(static one => one.Key));
                Assert.Equal(given.ToHashSet(), taken.ToHashSet());
            }
        }
        Assert.Empty(folder.GetFiles());
        folder.Delete();
    }
}
