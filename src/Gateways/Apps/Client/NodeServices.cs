using Akka.Actor;
using Microsoft.Extensions.Logging;
using QuilActors.Gateways.Files;
using QuilActors.Gateways.Metrics;
using QuilActors.Gateways.SigV4;
using QuilActors.Storage.Graphs;

namespace QuilActors.Gateways.Apps;

/// <summary>The parts of a running node on which the app platform is built.</summary>
/// <param name="Os">/user/os.</param>
sealed record NodeServices(
    IActorRef Os, FilesClient Files, ServicesClient Services, GraphDatabase Graphs, IAccessKeys RootKeys,
    TimeProvider Time, ILoggerFactory Logs, GatewayMetrics Metrics);
