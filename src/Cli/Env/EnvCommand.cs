using System.Text.Json.Nodes;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Services;

namespace QuilActors.Cli.Env;

/// <summary><c>quil env</c>: prints environment variables that point other tools at the local network, for <c>eval
/// "$(quil env)"</c>.</summary>
static class EnvCommand
{
    public static Command Build(CliContext context)
    {
        var format = new Option<string>("--format")
        { Description = "print shell exports or JSON", DefaultValueFactory = _ => "sh" };
        format.AcceptOnlyFromAmong("sh", "json");
        return Verb.Plain("env", "Print environment variables for AWS clients", (parsed, _) =>
        {
            var folder = context.HomeOf(parsed);
            var layout = DevnetFile.Read(folder) ?? throw new CliException(ExitCode.Unavailable, "NoNetwork",
                $"no local network was started in {folder}", "start one with `quil up`");
            var chosen = context.NodeOf(parsed);
            var gateway = layout.Nodes.FirstOrDefault(one => one.Name == chosen, layout.Nodes[0]);
            var variables = Variables(layout, gateway, AccessKey.Read(layout.AccessKeyFile));
            var printer = context.Printer(parsed);
            if (printer.IsTable && parsed.GetValue(format) == "sh")
            {
                foreach (var (name, value) in variables)
                    context.Print($"export {name}='{value}'");
            }
            else
            {
                printer.Document(new JsonObject
                {
                    ["variables"] = new JsonObject(variables.Select(v
                        => KeyValuePair.Create(v.Name, (JsonNode?)JsonValue.Create(v.Value)))),
                    ["nodes"] = new JsonArray([.. layout.Nodes.Select(node => NodeJson(node, layout.HasTls))]),
                });
            }
            return Task.FromResult(ExitCode.Ok);
        }, format);
    }

    static (string Name, string Value)[] Variables(DevnetLayout layout, NodeLayout node, AccessKey key) =>
    [
        ("AWS_ACCESS_KEY_ID", key.AccessKeyId),
        ("AWS_SECRET_ACCESS_KEY", key.SecretAccessKey),
        ("AWS_DEFAULT_REGION", "us-east-1"),
        ("AWS_ENDPOINT_URL", layout.HasTls ? node.TlsUrl : node.GatewayUrl),
        .. layout.HasTls ? [("AWS_CA_BUNDLE", LocalAuthority.BundleFile(layout.KeysFolder))] : ((string, string)[])[],
        ("AWS_PAGER", ""),
        ("AWS_EC2_METADATA_DISABLED", "true"),
        ("QUIL_HOME", layout.Home),
        ("QUIL_MQTT_URL", node.MqttUrl),
        .. layout.HasTls ? [("QUIL_MQTTS_URL", node.MqttTlsUrl)] : ((string, string)[])[],
    ];

    static JsonObject NodeJson(NodeLayout node, bool hasTls) => new JsonObject
    {
        ["name"] = node.Name,
        ["gateway"] = node.GatewayUrl,
        ["admin"] = node.AdminUrl,
        ["socket"] = node.AdminSocket,
        ["gatewayPort"] = node.GatewayPort,
        ["adminPort"] = node.AdminPort,
        ["p2pPort"] = node.P2pPort,
        ["mqttPort"] = node.MqttPort,
        ["appsPort"] = node.AppsPort,
        ["tlsPort"] = hasTls ? node.TlsPort : null,
        ["mqttTlsPort"] = hasTls ? node.MqttTlsPort : null,
        ["adminTlsPort"] = hasTls ? node.AdminTlsPort : null,
        ["appsTlsPort"] = hasTls ? node.AppsTlsPort : null,
    }.Tidy();
}
