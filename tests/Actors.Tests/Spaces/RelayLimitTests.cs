using System.Net;
using QuilActors.Actors.Spaces;
using QuilActors.Protocols.Files.Spaces;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Spaces;

namespace QuilActors.Actors.Tests.Spaces;

public sealed class RelayLimitTests
{
    static readonly TimeSpan Start = TimeSpan.FromDays(1);

    readonly AddressLimits _limits = new();

    [Theory]
    [InlineData("2001:db8:0:1::1", "2001:db8:0:1:ffff::2", true)]
    [InlineData("2001:db8:0:1::1", "2001:db8:0:ff02::1", true)]
    [InlineData("2001:db8:0:1::1", "2001:db8:1:1::1", false)]
    [InlineData("192.0.2.1", "::ffff:192.0.2.1", true)]
    [InlineData("192.0.2.1", "192.0.2.2", false)]
    public void Addresses_of_one_host_share_their_limits(string one, string other, bool areShared)
    {
        Assert.Null(AddressLimits.TryCreate(ClientOf(one), "notes", 1, Start));
        Assert.Null(AddressLimits.TryCreate(ClientOf(other), "another", 1, Start));
        Assert.Equal(
            areShared ? TimeSpan.FromHours(1) : null, AddressLimits.TryCreate(ClientOf(other), "notes", 1, Start));
    }

    [Fact]
    public void A_client_may_go_on_when_it_has_waited_as_told()
    {
        var (client, passed) = (ClientOf("192.0.2.1"), 0);
        TimeSpan? wait;
        for (; (wait = _limits.TryOpen(client, Start)) is null; passed++)
            _limits.Close(client, 0);

        Assert.Equal(AddressLimits.RequestBurst, passed);
        Assert.NotNull(_limits.TryOpen(client, Start + (wait.Value / 2)));
        Assert.Null(_limits.TryOpen(client, Start + wait.Value));
    }

    [Fact]
    public void Slow_clients_hold_limited_memory_and_do_not_stop_small_requests()
    {
        const int Part = 1 << 20;
        var held = Enumerable.Range(0, 200).Select(host => Enumerable.Range(0, 20)
            .Count(_ => _limits.TryHold(ClientOf($"192.0.2.{host}"), Part, isUpload: true, Start) is null)).ToList();

        Assert.Equal(AddressLimits.HeldPerClientMax, held.Max() * Part);
        Assert.Equal(AddressLimits.HeldMax, held.Sum() * Part);
        Assert.InRange(held.IndexOf(0), 128, 199);
        Assert.Null(_limits.TryHold(ClientOf("192.0.2.200"), 2_000, isUpload: true, Start));
    }

    [Fact]
    public void It_takes_hundreds_of_addresses_to_hold_all_open_requests()
    {
        var open = Enumerable.Range(0, 256).Select(host => Enumerable.Range(0, 300)
            .Count(_ => _limits.TryOpen(ClientOf($"192.0.2.{host}"), Start) is null)).ToList();

        Assert.Equal((AddressLimits.OpenPerClientMax, AddressLimits.OpenMax), (open.Max(), open.Sum()));
        Assert.InRange(open.IndexOf(0), 128, 255);
    }

    [Fact]
    public void A_small_change_is_charged_for_the_head_that_it_rewrites()
    {
        var (client, passed) = (ClientOf("192.0.2.1"), 0);
        for (; _limits.TryOpen(client, Start + TimeSpan.FromSeconds(passed / 100.0)) is null && passed < 100_000
            && _limits.TryHold(client, 1_200, isUpload: true, Start) is null; passed++)
            _limits.Close(client, 1_200);

        Assert.Equal(AddressLimits.UploadBurst / SpaceHead.TailBytes, passed);
    }

    [Fact]
    public void The_table_of_clients_is_bounded_and_forgets_only_those_at_rest()
    {
        var waiting = ClientOf("192.0.2.1");
        Assert.Null(_limits.TryOpen(waiting, Start));
        Assert.Null(AddressLimits.TryCreate(ClientOf("192.0.2.2"), "notes", 1, Start));
        for (var host = 0; host < AddressLimits.ClientsMax + 10; host++)
            _limits.ClientOf(new IPAddress(host), Start);
        Assert.Equal(AddressLimits.ClientsMax, _limits.Count);

        Assert.Same(waiting, _limits.ClientOf(IPAddress.Parse("192.0.2.1"), Start + TimeSpan.FromMinutes(1)));
        Assert.Equal(2, _limits.Count);
    }

    [Fact]
    public void A_flooded_space_does_not_hold_up_another()
    {
        var (queue, started) = (new RelayQueue(), new List<string>());
        RelayLane flooded = new("b", "flooded", IsChange: true), quiet = flooded with { Space = "quiet" };
        while (queue.Enter(flooded, () => started.Add("flooded")))
            Assert.Equal(1, queue.Running);

        Assert.True(queue.Enter(quiet, () => started.Add("quiet")));
        queue.Leave(flooded);
        Assert.Equal(["flooded", "quiet", "flooded"], started);
    }

    [Theory]
    [InlineData(true, RelayActor.WaitersPerSpaceMax)]
    [InlineData(false, RelayQueue.WaitingPerLaneMax)]
    public void A_few_addresses_cannot_take_all_places_of_a_space(bool isWaiting, int places)
    {
        var target = new AddressLimits.Target("notes", "id", isWaiting);
        var taken = Enumerable.Range(0, 32).Select(host => Enumerable.Range(0, 300)
            .Count(_ => _limits.TryEnter(ClientOf($"192.0.2.{host}"), target) is null)).ToList();

        Assert.InRange(taken.Sum(), 32, places - 1);
        Assert.Null(_limits.TryEnter(ClientOf("192.0.2.99"), target));
        Assert.Null(_limits.TryEnter(ClientOf("192.0.2.1"), target with { Name = "another" }));
        Assert.NotNull(_limits.TryEnter(ClientOf("192.0.2.1"), target));
        _limits.Leave(ClientOf("192.0.2.1"), target);
        Assert.Null(_limits.TryEnter(ClientOf("192.0.2.1"), target));
    }

    [Theory]
    [InlineData(SpaceLimits.ClaimBytes, 15)]
    [InlineData(SpaceLimits.PartBytesMax, 294)]
    public void A_short_body_has_little_time(int bytes, int seconds)
        => Assert.Equal(TimeSpan.FromSeconds(seconds), AddressLimits.TransferMax(bytes));

    [Fact]
    public void A_nearly_full_disk_gives_a_space_one_allowance_of_which_records_get_half()
    {
        var (room, head) = (new RelayRoom(1 << 20, 0, 1 << 30, IsDiskShort: true), SpaceHead.None);

        Assert.Equal(0, Admitted(Growth.Ordinary) + Admitted(Growth.Replacement));
        Assert.Equal(128, Admitted(Growth.Ordinary, mayBeRecord: true));
        Assert.Equal(128, Admitted(Growth.Membership));
        head = (room with { IsDiskShort = false }).Admit(head, head with { }, Growth.Ordinary);
        Assert.Equal(256, Admitted(Growth.Membership));

        int Admitted(Growth growth, bool mayBeRecord = false) => Enumerable.Range(0, 300).Count(_
            => Record.Exception(() => head = room.Admit(head, head with { }, growth, mayBeRecord)) is not Refusal);
    }

    [Theory]
    [InlineData("Ordinary", 1)]
    [InlineData("Repair", 2)]
    [InlineData("Replacement", 3)]
    public void A_full_space_has_room_for_a_deletion_and_then_for_its_snapshot(string growth, int sizes)
    {
        var room = new RelayRoom(1 << 20, 0, null, IsDiskShort: false);
        var most = SpaceHead.None with { DataBytes = (sizes << 20) - SpaceHead.None.UsedBytes };

        room.Admit(SpaceHead.None, most, Enum.Parse<Growth>(growth));
        Assert.Throws<Refusal>(
            () => room.Admit(most, most with { DataBytes = most.DataBytes + 1 }, Enum.Parse<Growth>(growth)));
    }

    AddressLimits.Client ClientOf(string address) => _limits.ClientOf(IPAddress.Parse(address), Start);
}
