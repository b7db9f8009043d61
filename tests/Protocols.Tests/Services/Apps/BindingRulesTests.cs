using System.Text;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Tests.Services.Apps;

/// <summary>Host calls as a WASI program may write them, without the checks of the JavaScript runtime.</summary>
public sealed class BindingRulesTests
{
    [Theory]
    [InlineData("'op':'queue.send','binding':'OTHER'", "app.conf needs: bindings.OTHER { queue = \"NAME\" }")]
    [InlineData("'op':'queue.send','binding':'T'", "no queue binding T")]
    [InlineData("'op':'queue.send','binding':'Q','messages':[]", "batches of 1 to 10")]
    [InlineData("'op':'topic.publish','binding':'T'", "a name without + or #")]
    [InlineData("'op':'topic.publish','binding':'T','topic':'till/1/2'", "bindings.T { topic = \"till/1/2\" }")]
    public void A_send_outside_the_bindings_names_the_remedy(string fields, string remedy) => Assert.Contains(
        remedy, Assert.Throws<Refusal>(() => Sends.ToCall(CallOf(fields))).Message, StringComparison.Ordinal);

    [Fact]
    public void A_guest_chooses_neither_the_queue_nor_the_hop_count()
    {
        var input = Input.Parse(Sends.ToCall(
            CallOf("'op':'queue.send','binding':'Q','QueueUrl':'other','Hops':0,'messages':[{'body':'a'}]")).Input);
        Assert.Equal(("orders", "4"), (input.Text("QueueUrl"), input.Text("Hops")));
    }

    [Theory]
    [InlineData("'type':'uri','value':'urn:a> . <urn:b'")]
    [InlineData("'type':'literal','value':'a','datatype':'urn:a> }'")]
    [InlineData("'type':'literal','value':'a','xml:lang':'en }'")]
    [InlineData("'type':'bnode','value':'a'")]
    public void An_invalid_graph_value_is_refused(string term) => Assert.Contains("must be",
        Assert.Throws<Refusal>(() => GraphValues.Read(CallOf($"'op':'a','v':{{'x':{{{term}}}}}").Head.Object("v")))
            .Message, StringComparison.Ordinal);

    static HostCall CallOf(string fields)
    {
        AppBinding[] bindings = [new("Q", BindingKind.Queue, "orders"), new("T", BindingKind.Topic, "till/+")];
        var manifest = new AppManifest { Name = "shop", Bindings = bindings };
        var app = new DeployedApp { Serial = 1, Version = 1, Manifest = manifest, User = IAppObjects.Root };
        return new HostCall(app, new(Encoding.UTF8.GetBytes($"{{{fields.Replace('\'', '"')}}}"))) { Hops = 3 };
    }
}
