using QuilActors.Bench.S3;
using QuilActors.Host.Setup;

namespace QuilActors.Bench.Os;

/// <summary>MQTT on a network of one node, in turns with mosquitto, which stores nothing on disk.</summary>
sealed class MqttSuite : IBenchSuite
{
    const int Rounds = 5;

    static readonly TimeSpan Slice = TimeSpan.FromSeconds(1), WarmUp = TimeSpan.FromSeconds(10);

    public string Name => "mqtt";

    /// <summary>Publishers use the first node, and subscribers the second if there is one.</summary>
    public static BenchResult[] Compare(DevnetLayout layout, Action<string> note)
    {
        var key = AccessKey.Read(layout.AccessKeyFile);
        var ports = layout.Nodes.Take(2).Select(node => node.MqttPort).ToList();
        double Ours(TimeSpan length) => MqttLoad.Rate(ports[0], ports[^1], key, length);
        Ours(WarmUp);
        using var other = Mosquitto.Start(layout.Home);
        if (other is null)
        {
            note("mosquitto is not installed, so there is nothing to compare with");
            return [new BenchResult("mqtt-qos1", Ours(Rounds * Slice), "messages/s")];
        }
        var rates = Interleaved.Rates(
            Rounds, () => Ours(Slice), () => MqttLoad.Rate(other.Port, other.Port, key, Slice));
        var theirs = new BenchResult("mosquitto-qos1", rates[1], "messages/s");
        return [new BenchResult("mqtt-qos1", rates[0], theirs.Unit).To(theirs), theirs];
    }

    public IReadOnlyList<BenchResult> Run(Action<string> note)
    {
        note("starting a node");
        using var network = new LocalNetwork(nodes: 1);
        var results = Compare(DevnetFile.Read(network.Folder)!, note);
        return results is [var ours, var theirs] ? [ours.AtLeast(0.6), theirs] : results;
    }
}
