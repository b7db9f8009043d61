using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Simulation.Tests.Apps;

/// <summary>A version is live only if it answers, and stays so only if it lasts.</summary>
public sealed class FirstAnswerTests : ProcessTest
{
    static AppProcess Answering => Web with { MustAnswer = true };

    [Theory]
    [InlineData(null, "^NoAnswer: web.1 listens, but answers no HTTP request")]
    [InlineData(500, "^NoAnswer: .* status 500")]
    [InlineData(503, "^NoAnswer: .* status 503")]
    public void A_version_that_does_not_answer_leaves_the_old_one_serving(int? status, string error)
    {
        RollOut(Deploy(Answering));
        AnswerWith(status);

        Assert.Matches(error, Finish(Begin(Deploy(Answering with { Web = "answer" }))).Error);
        Assert.Equal("1", Get(0).Text);
    }

    [Theory]
    [InlineData(404)]
    [InlineData(501)]
    public void Any_answer_but_an_error_of_the_app_lets_it_go_live_at_once(int status)
    {
        RollOut(Deploy(Answering));
        AnswerWith(status);

        Begin(Deploy(Answering with { Web = "answer" }));
        Net.Run(1);

        Assert.Equal(2, Live.Version);
    }

    [Theory]
    [InlineData(10, "1")]
    [InlineData(40, "2")]
    public void Only_an_early_crash_brings_the_previous_version_back(int seconds, string version)
    {
        RollOut(Deploy(Answering));
        RollOut(Deploy(Answering));
        Net.Run(seconds);

        Find("serve").Exit(1);
        Net.Run(10);

        Assert.Equal(($"serve {version}", version), (Running, Get(0).Text));
    }

    [Fact]
    public void A_crash_does_not_make_an_app_public_again()
    {
        var app = new AppManifest { Name = App, Process = Answering, Http = AppHttp.Private };
        RollOut(AppCalls.Deploy(app with { Http = app.Http with { IsPublic = true } }));
        RollOut(AppCalls.Deploy(app));

        Find("serve").Exit(1);
        Net.Run(10);

        Assert.Equal("serve 2", Running);
    }

    void AnswerWith(int? status) => Processes.Programs["answer"] = process =>
    {
        process.Status = status;
        return process.ServeAsync(Task.FromResult);
    };
}
