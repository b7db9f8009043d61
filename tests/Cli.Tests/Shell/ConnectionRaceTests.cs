using System.Net;
using System.Net.Sockets;
using QuilActors.Cli.Shell;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Shell;

public sealed class ConnectionRaceTests
{
    static readonly IPAddress Silent = new(1), Closed = new(2), Open = new(3);

    readonly TaskCompletionSource<Stream> _silent = new();

    [Fact]
    public async Task The_first_address_that_answers_wins_and_the_other_attempts_end()
    {
        Assert.Same(Stream.Null, await RaceAsync(Silent, Closed, Open));
        Assert.True(_silent.Task.IsCanceled);
    }

    [Fact]
    public async Task If_all_refuse_the_last_error_is_thrown() => Assert.Equal(SocketError.ConnectionRefused,
        (await Assert.ThrowsAsync<SocketException>(() => RaceAsync(Closed, Closed))).SocketErrorCode);

    Task<Stream> RaceAsync(params IPAddress[] addresses) => ConnectionRace.RunAsync(addresses, (address, cancel) =>
    {
        cancel.Register(() => _silent.TrySetCanceled(cancel));
        return address == Silent ? _silent.Task : address == Open ? Task.FromResult(Stream.Null)
            : Task.FromException<Stream>(new SocketException((int)SocketError.ConnectionRefused));
    }, TimeProvider.System, default).WaitAsync(Hang.Limit);
}
