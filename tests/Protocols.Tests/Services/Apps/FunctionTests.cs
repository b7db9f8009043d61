using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Tests.Services.Apps;

/// <summary>The rules of the Lambda API.</summary>
public sealed class FunctionTests
{
    const string FunctionName = "My_Function";

    static readonly AppManifest Manifest = FunctionManifests.WithMain(FunctionManifests.Create(new(FunctionName),
        Input.Parse("""{"Runtime":"nodejs22.x","Handler":"lib/a.b.run","Role":"none"}""")),
        path => path == "lib/a.b.mjs");

    readonly Caller _lambda = new(new TableWorld(1), FunctionService.Service);

    [Theory]
    [InlineData("f", null)]
    [InlineData("f:live", "live")]
    [InlineData("ACCOUNT:function:f", null)]
    [InlineData("arn:aws:lambda:eu-west-1:ACCOUNT:function:f:7", "7")]
    public void A_function_is_named_by_name_or_arn(string text, string? qualifier)
    {
        var account = _lambda.World.Account;
        text = text.Replace("ACCOUNT", account.Number, StringComparison.Ordinal);
        Assert.Equal(new FunctionArn("f", qualifier),
            FunctionNames.Read(Input.Parse($$"""{"FunctionName":"{{text}}"}"""), account));
    }

    [Theory]
    [InlineData("my-function")]
    [InlineData("123456789012:function:My_Function")]
    public void Another_spelling_or_account_does_not_find_the_function(string name)
    {
        Deploy("red");
        _lambda.Refuses(FunctionNames.NotFound, "GetFunction", new { FunctionName = name });
    }

    [Fact]
    public void The_timeout_sets_the_fuel_and_empty_unsupported_settings_are_accepted()
    {
        var changed = FunctionManifests.Configure(
            Manifest, Input.Parse("""{"Timeout":10,"Layers":[],"VpcConfig":{"SubnetIds":[]}}"""));
        Assert.Equal(new AppLimits(20_000_000_000, 128 << 20, TimeSpan.FromSeconds(10)), changed.Limits);
        Assert.Throws<Refusal>(() => FunctionManifests.Configure(Manifest, Input.Parse("""{"Layers":["a"]}""")));
    }

    [Theory]
    [InlineData("UpdateFunctionConfiguration", """{"TracingConfig":{"Mode":"Active"}}""")]
    [InlineData("UpdateFunctionConfiguration", """{"LoggingConfig":{"LogFormat":"Text","LogGroup":"g"}}""")]
    [InlineData("CreateFunction", """{"Code":{"SourceKMSKeyArn":"k"}}""")]
    [InlineData("CreateEventSourceMapping", """{"MaximumRetryAttempts":3}""")]
    [InlineData("AddPermission", """{"PrincipalOrgID":"o-1"}""")]
    public void A_parameter_that_would_have_no_effect_is_refused(string action, string json)
        => Assert.Throws<Refusal>(() =>
        {
            LambdaInput.RequireSupported(action, Input.Parse(json));
            FunctionManifests.Configure(Manifest, Input.Parse(json));
        });

    [Fact]
    public void A_zip_cannot_make_its_function_public() => Assert.Throws<Refusal>(
        () => FunctionManifests.WithConf(Manifest, new() { Name = Manifest.Name, Http = new(true, [], []) }));

    [Fact]
    public void Only_a_change_is_published_and_a_number_is_never_reused()
    {
        Deploy("red");
        Assert.Equal("1", Publish());
        Deploy("red");
        Assert.Equal("1", Publish());
        Deploy("blue");
        Assert.Equal("2", Publish());
        _lambda.Do("DeleteFunction", new { FunctionName, Qualifier = "2" });
        Assert.Equal("3", Publish());

        List<string> listed = [];
        string? marker = null;
        do
        {
            var page = _lambda.Do("ListVersionsByFunction", new { FunctionName, MaxItems = 1, Marker = marker });
            listed.Add((string)Assert.Single(page["Versions"]!.AsArray())!["Version"]!);
            marker = (string?)page["NextMarker"];
        }
        while (marker is not null);
        Assert.Equal(["$LATEST", "1", "3"], listed);
    }

    [Fact]
    public void A_published_version_outlives_later_deploys_and_cannot_be_deleted_under_an_alias()
    {
        Deploy("red");
        _lambda.Do("CreateAlias", new { FunctionName, Name = "stable", FunctionVersion = Publish() });
        for (var i = 0; i < 25; i++)
            Deploy($"color {i}");
        _lambda.Skip(2 * 86_400);

        Assert.Equal(AppRows.NoSuchVersion, _lambda.Node.Ask(AppCalls.Get(Manifest.Name, version: 2)).Code);
        var stable = AppCalls.ReadApp(_lambda.Node.Ask(AppCalls.Get(Manifest.Name, qualifier: "stable")));
        Assert.Equal("red", stable.Manifest.Vars["COLOR"]);
        _lambda.Refuses(FunctionNames.Conflict, "DeleteFunction", new { FunctionName, Qualifier = "1" });
        _lambda.Refuses(
            FunctionNames.PreconditionFailed, "UpdateAlias", new { FunctionName, Name = "stable", RevisionId = "0" });
    }

    [Fact]
    public void A_recreated_function_inherits_nothing()
    {
        Deploy("red");
        _lambda.Do("TagResource", new { FunctionName, Tags = new { team = "a" } });
        var version = Publish();
        _lambda.Node.Ask(AppCalls.Remove(Manifest.Name, withData: false)).Open();
        Deploy("red");
        Assert.Empty(_lambda.Do("ListTags", new { FunctionName })["Tags"]!.AsObject());
        _lambda.Refuses(AppRows.NoSuchVersion, "GetFunction", new { FunctionName, Qualifier = version });
    }

    string Publish() => (string)_lambda.Do("PublishVersion", new { FunctionName })["Version"]!;

    void Deploy(string color) => _lambda.Node.Ask(
        AppCalls.Deploy(Manifest with { Vars = new Dictionary<string, string> { ["COLOR"] = color } })).Open();
}
