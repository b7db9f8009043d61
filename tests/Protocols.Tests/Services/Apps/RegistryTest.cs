using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Tests.Services.Apps;

/// <summary>Base class of the tests that call the app registry on three simulated members.</summary>
public abstract class RegistryTest
{
    private protected static AppManifest Shop { get; } = new() { Name = "shop", Main = "index.js" };

    private protected TableWorld World { get; } = new(3);

    private protected static AppManifest ShopWith(params AppBinding[] bindings) => Shop with { Bindings = bindings };

    private protected Caller Use(string service, string user = Call.Root) => new(World, service) { User = user };

    private protected Answer Ask(Call call) => World.Nodes[0].Ask(call);

    private protected AppUpdate Change(Call call) => AppCalls.ReadUpdate(Ask(call));

    private protected AppUpdate Deploy(AppManifest manifest, AccessKeyOwner? user = null)
        => Change(AppCalls.Deploy(manifest, user));

    private protected DeployedApp Live() => AppCalls.ReadApp(Ask(AppCalls.Get("shop")));

    private protected void SkipMinutes(int minutes) => Use(AppCalls.Service).Skip(60 * minutes);

    /// <summary>Asserts that the call fails and writes nothing, and returns the message.</summary>
    private protected string Refused(string code, Call call)
    {
        Ask(AppCalls.List());
        var before = World.Leader.Log.Position;
        var answer = Ask(call);
        Assert.Equal((code, before), (answer.Code, World.Leader.Log.Position));
        return answer.Message;
    }
}
