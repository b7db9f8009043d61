using System.Collections.Concurrent;
using System.Diagnostics;
using System.IO.Compression;
using System.Net;
using System.Text.Json;
using Google.Protobuf;
using Microsoft.Extensions.Logging.Abstractions;
using QuilActors.Cli.Tests.Apps;
using QuilActors.Host.Listeners;
using QuilActors.Host.Setup;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Monitoring;

public sealed class TracingTests(FaultNetwork network) : FaultTest(network)
{
    const string ClientSpan = "1122334455667788";

    readonly ConcurrentBag<OtlpSpan> _spans = [];
    readonly string _trace = ActivityTraceId.CreateRandom().ToString();

    string TraceParent => $"00-{_trace}-{ClientSpan}-01";

    string UnsampledParent => $"00-{_trace}-{ClientSpan}-00";

    [ProcessTheory("curl")]
    [InlineData(100)]
    [InlineData(3 << 20)]
    public async Task An_upload_is_traced_through_the_actors_of_all_members_without_its_name(int bytes)
    {
        await using var collector = await CollectAsync();
        var (bucket, file) = ($"traced-{bytes}", Path.Combine(Network.Home, "private-name"));
        await File.WriteAllTextAsync(file, new string('x', bytes));
        await Network.MustAsync("fs", "mb", bucket);

        await RepeatUntilTracedAsync("s3:PutObject", "/user/shards", nodes: 3,
            () => SendSignedAsync(
                TraceParent, "s3", $"{bucket}/", "-T", file, "-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD"));

        Assert.DoesNotContain(_spans.SelectMany(span => span.Attributes.Values.Append(span.Name)),
            text => text.Contains("private-name", StringComparison.Ordinal));
        await Network.MustAsync("fs", "check", bucket);
    }

    [ProcessFact("curl")]
    public async Task A_call_of_a_service_is_traced_to_the_replicas_of_the_table()
    {
        await using var collector = await CollectAsync();
        await Network.MustAsync("queue", "create", "untraced");

        await RepeatUntilTracedAsync("sqs:CreateQueue", "/user/os/services/table", nodes: 2,
            () => SendSignedAsync(
                TraceParent, "sqs", "", "-d", $"Action=CreateQueue&QueueName=traced-{Guid.NewGuid():N}"));
    }

    [JavaScriptFact]
    public async Task A_Wasm_app_gets_the_gateways_span_as_its_parent()
    {
        await using var collector = await CollectAsync();
        await using var app = await TestApp.DeployAsync(Network, "traced-wasm",
            "export default { fetch: request => new Response(request.headers.get('traceparent') ?? '') }");

        Assert.Equal(["n2"], await NodesAboveAsync(app, node: 1));
    }

    [ProcessFact("node")]
    public async Task A_process_on_another_member_gets_that_members_span_as_its_parent()
    {
        await using var collector = await CollectAsync();
        await using var app = await TestApp.DeployServerAsync(Network, "traced-process", """
            import { createServer } from "node:http";
            createServer((request, response) => response.end(request.headers.traceparent)).listen(process.env.PORT);
            """);
        var host = Assert.Single(await app.WebNodesAsync());
        var entry = (host + 1) % 3;

        Assert.Equal([$"n{host + 1}", $"n{entry + 1}"], await NodesAboveAsync(app, entry));
    }

    [ProcessTheory("curl", "node", "python3 -c 'import boto3'")]
    [InlineData("python3.12", "main.py", """
        import boto3, os
        s3 = boto3.client("s3", endpoint_url=os.environ["AWS_ENDPOINT_URL"])
        def run(event, context):
            s3.list_objects_v2(Bucket=os.environ["FILES"])
            return [context.log_stream_name, os.environ.get("_X_AMZN_TRACE_ID", "")]
        """)]
    [InlineData("nodejs22.x", "main.js", """
        exports.run = async (event, context) => {
          const trace = process.env._X_AMZN_TRACE_ID ?? "";
          await fetch(process.env.AWS_ENDPOINT_URL, { headers: { "X-Amzn-Trace-Id": trace } });
          return [context.logStreamName, trace];
        };
        """)]
    public async Task A_functions_calls_join_the_trace_of_their_own_invocation(string runtime, string file, string code)
    {
        await using var collector = await CollectAsync();
        await using var app = new TestApp(Network, $"traced-{file.Replace('.', '-')}").Write(file, code);
        await CreateFunctionAsync(app.Write("app.conf", $"bindings.FILES.bucket = {app.Name}"), runtime);

        var traced = await InvokeAsync(app, TraceParent);
        var next = await InvokeAsync(app, UnsampledParent);

        Assert.StartsWith($"Root=1-{_trace.Insert(8, "-")};Parent=", traced.Header, StringComparison.Ordinal);
        Assert.Equal(traced.Instance, next.Instance);
        Assert.EndsWith(";Sampled=0", next.Header, StringComparison.Ordinal);
        Assert.DoesNotContain(_trace[8..], next.Header, StringComparison.Ordinal);
        var path = await Eventually.ReadAsync(
            () => Task.FromResult(_spans.Where(span => span.Attributes.ContainsKey("quil.gateway"))
                .Select(span => PathUpFrom(span.Id)).MaxBy(spans => spans.Length) ?? []),
            spans => spans is [_, .., { Parent: ClientSpan }]);
        Assert.Equal([$"run {app.Name}", "lambda:Invoke"], path[1..].Select(span => span.Name));
        Assert.Equal("Ok", path[1].Attributes["quil.outcome"]);
        Assert.Equal(path[2].Id, Assert.Single(_spans, span => span.Name == $"wait {app.Name}").Parent);
    }

    [ProcessFact("curl", "python3")]
    public async Task A_queued_event_does_not_join_the_trace_that_woke_its_poller()
    {
        await using var app = new TestApp(Network, "traced-event").Write("main.py", """
            import os
            def run(event, context):
                print(os.environ.get("_X_AMZN_TRACE_ID"), "handled")
            """);
        await CreateFunctionAsync(app, "python3.12");

        await SendSignedAsync(TraceParent, "lambda", $"2015-03-31/functions/{app.Name}/invocations",
            "--json", "{}", "-H", "x-amz-invocation-type: Event");

        Assert.Contains("Sampled=0 handled", await app.WaitForLogAsync("handled"), StringComparison.Ordinal);
    }

    async Task CreateFunctionAsync(TestApp app, string runtime)
    {
        var variables = runtime == "nodejs22.x" ? """{ "QUIL_ENGINE": "node" }""" : "{}";
        using var zip = new MemoryStream();
        await ZipFile.CreateFromDirectoryAsync(app.Folder, zip);
        await SendSignedAsync(TraceParent, "lambda", "2015-03-31/functions", "--json", $$"""
            { "FunctionName": "{{app.Name}}", "Runtime": "{{runtime}}", "Handler": "main.run", "Role": "none",
              "Environment": { "Variables": {{variables}} },
              "Timeout": 120, "MemorySize": 256, "Code": { "ZipFile": "{{Convert.ToBase64String(zip.ToArray())}}" } }
            """);
    }

    async Task<(string Instance, string Header)> InvokeAsync(TestApp app, string parent)
    {
        var result = await SendSignedAsync(
            parent, "lambda", $"2015-03-31/functions/{app.Name}/invocations", "--json", "{}");
        Assert.True(result.StartsWith('['), result);
        var values = JsonSerializer.Deserialize<string[]>(result)!;
        return (values[0], values[1]);
    }

    /// <summary>The nodes of the spans between an app that echoes its trace context and the client.</summary>
    async Task<IEnumerable<string>> NodesAboveAsync(TestApp app, int node)
    {
        Assert.Equal("", await app.GetAsync("/", node));
        using var response = await app.SendAsync(HttpMethod.Get, "/", null, node, ("traceparent", TraceParent));
        var parent = ActivityContext.Parse(await response.Content.ReadAsStringAsync(), null);
        Assert.Equal(_trace, $"{parent.TraceId}");
        var path = await Eventually.ReadAsync(
            () => Task.FromResult(PathUpFrom($"{parent.SpanId}")), spans => spans is [.., { Parent: ClientSpan }]);
        Assert.All(path, span => Assert.Equal($"GET {app.Name}", span.Name));
        return path.Select(span => span.Node);
    }

    /// <summary>One request may share its commit with background work, and so lose the rest of its trace.</summary>
    async Task RepeatUntilTracedAsync(string operation, string actor, int nodes, Func<Task> send)
        => await Eventually.ReadAsync(async () =>
        {
            await send();
            return _spans.Where(span => span.Attributes.GetValueOrDefault("quil.actor", "")
                .StartsWith(actor, StringComparison.Ordinal) && PathUpFrom(span.Id)[^1].Name == operation);
        }, spans => spans.DistinctBy(span => span.Node).Count() >= nodes,
        _ => string.Join('\n', _spans.Select(span => $"{span.Node} {span.Id} {span.Parent} {span.Name}")));

    OtlpSpan[] PathUpFrom(string id)
        => _spans.FirstOrDefault(span => span.Id == id) is { } found ? [found, .. PathUpFrom(found.Parent)] : [];

    async Task<string> SendSignedAsync(string parent, string service, string path, params string[] arguments)
    {
        var key = AccessKey.Read(Network.Layout.AccessKeyFile);
        return await Tool.RunAsync("curl",
        [
            "-sS", "--fail-with-body", "--noproxy", "*", "--aws-sigv4", $"aws:amz:us-east-1:{service}",
            "-u", $"{key.AccessKeyId}:{key.SecretAccessKey}", "-H", $"traceparent: {parent}", .. arguments,
            $"http://127.0.0.1:{Network.Layout.Nodes[0].GatewayPort}/{path}",
        ]);
    }

    Task<AppsPort> CollectAsync() => AppsPort.OpenAsync(
        new IPEndPoint(IPAddress.Loopback, FaultNetwork.CollectorPortOf(Network.Layout)), async http =>
        {
            Assert.Equal("/v1/traces", http.Request.Path);
            var spans = OtlpSpan.Read(await ByteString.FromStreamAsync(http.Request.Body));
            foreach (var span in spans.Where(span => span.Trace == _trace))
                _spans.Add(span);
        }, NullLoggerFactory.Instance);
}
