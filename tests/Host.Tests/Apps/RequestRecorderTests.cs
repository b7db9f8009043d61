using System.Net;
using Akka.Actor;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using QuilActors.Actors.Apps;
using QuilActors.Actors.Ports;
using QuilActors.Gateways.Apps;
using QuilActors.Host.Listeners;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Tests.Shared;

namespace QuilActors.Host.Tests.Apps;

public sealed class RequestRecorderTests : IAsyncLifetime
{
    static readonly HttpClient Client = new(new SocketsHttpHandler { UseProxy = false });

    static readonly DeployedApp App = new()
    {
        Serial = 1,
        Version = 1,
        User = IAppObjects.Root,
        Manifest = new() { Name = "shop", Process = new() { Web = "serve" } },
    };

    readonly ActorSystem _system = ActorSystem.Create("requests", "akka.loglevel = off");
    readonly TaskCompletionSource _recorded = new(TaskCreationOptions.RunContinuationsAsynchronously);
    RequestDelegate _serve = static http => http.Response.WriteAsync($"{http.Request.Headers[RequestLine.IdHeader]}");
    RequestLog _log = null!;
    AppsPort _port = null!;

    string Url => $"http://127.0.0.1:{_port.Number}/a?token=secret";

    public async Task InitializeAsync()
    {
        _log = new(_system, new AppPorts(null!, null!, null!), static _ => "n2");
        var recorder = new RequestRecorder(() => _log, http =>
        {
            RequestNotes.Of(http)!.App = App;
            return _serve(http);
        });
        _port = await AppsPort.OpenAsync(new(IPAddress.Loopback, 0), async http =>
        {
            await recorder.HandleAsync(http);
            _recorded.SetResult();
        }, NullLoggerFactory.Instance);
    }

    public async Task DisposeAsync()
    {
        await _port.DisposeAsync();
        await _system.Terminate();
    }

    [Theory]
    [InlineData(null, false, true)]
    [InlineData("edge-7", true, true)]
    [InlineData("7 status=200", false, false)]
    public async Task The_client_gets_the_id_of_the_line(string? given, bool isKept, bool isSeenByApp)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, Url);
        if (given is not null)
            request.Headers.Add(RequestLine.IdHeader, given);

        using var response = await Client.SendAsync(request);

        var id = response.Headers.GetValues(RequestLine.IdHeader).Single();
        Assert.Equal((isKept, isSeenByApp), (id == given, id == await response.Content.ReadAsStringAsync()));
        var line = await LineAsync(LogPart.Requests, LogPart.Problems);
        Assert.Equal(("/a", "200", "127.0.0.1", id), (line["path"], line["status"], line["client"], line["id"]));
    }

    [Theory]
    [InlineData(false, "503")]
    [InlineData(true, "200")]
    public async Task An_error_is_a_problem_even_after_the_response_has_begun(bool hasBegun, string status)
    {
        _serve = async http =>
        {
            await (hasBegun ? http.Response.StartAsync() : Task.CompletedTask);
            await AppHttpError.Unavailable("down").SendAsync(http);
        };

        await Record.ExceptionAsync(() => Client.GetStringAsync(Url));

        var line = await LineAsync(LogPart.Problems);
        Assert.Equal((status, "Unavailable"), (line["status"], line["error"]));
    }

    [Fact]
    public async Task A_request_whose_client_has_left_is_abandoned_but_has_not_failed()
    {
        using var leave = new CancellationTokenSource();
        _serve = async http =>
        {
            await leave.CancelAsync();
            await Task.WhenAny(_recorded.Task.WaitAsync(http.RequestAborted));
        };

        await Record.ExceptionAsync(() => Client.GetStringAsync(Url, leave.Token));

        Assert.Equal("499", (await LineAsync(LogPart.Requests, LogPart.Problems))["status"]);
        Assert.Equal(0, _log.Summarize(App.Serial, 0)!.Failed);
    }

    [Theory]
    [InlineData("text/event-stream; charset=utf-8", true)]
    [InlineData("text/html", false)]
    public async Task A_stream_counts_only_until_it_begins(string type, bool isStream)
    {
        _serve = async http =>
        {
            http.Response.ContentType = type;
            await http.Response.StartAsync();
            RequestNotes.Of(http)!.Responded = TimeSpan.FromHours(1);
        };

        await Client.GetStringAsync(Url);

        await _recorded.Task.WaitAsync(Hang.Limit);
        Assert.Equal(isStream, _log.Summarize(App.Serial, 0)!.LatencyMax == TimeSpan.MicrosecondsPerHour);
    }

    /// <summary>On a stalling machine, any request may be slow.</summary>
    async Task<Dictionary<string, string>> LineAsync(params LogPart[] parts)
    {
        await _recorded.Task.WaitAsync(Hang.Limit);
        var entry = Assert.Single(parts.SelectMany(part => _log.LinesOf(part).After(App.Serial, null).Entries));
        return RequestLine.FieldsOf(entry.Text).ToDictionary();
    }
}
