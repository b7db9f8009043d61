using System.Text.Json;
using System.Text.RegularExpressions;
using QuilActors.Cli.Tests.Os;
using QuilActors.Cli.Tests.Reference;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Monitoring;

/// <summary>The sample alert rules on synthetic series, which promtool evaluates in virtual time.</summary>
public sealed partial class AlertRuleTests : IDisposable
{
    const int StepMinutes = 2;

    static readonly Rule[] Rules =
    [
        new("NodeDown", "up{job='quil'} 1 0"),
        new("NodeNotReady", "quil_ready 1 0"),
        new("BlocksLost", "quil_blocks_lost 0 1"),
        new("BlocksMissing", "quil_blocks_missing 0 1"),
        new("BlocksRepaired", "quil_blocks_repaired_total 5 5+1"),
        new("DiskLow", "quil_disk_free_bytes 11 9", "quil_disk_size_bytes 100"),
        new("DiskFilling", "quil_disk_free_bytes 1000-1 1000-2"),
        new("ReplicationLag", "quil_replication_lag_seconds 60 61"),
        new("CoverageLow", "quil_shard_coverage_min 3 2", "quil_members_active 5"),
        new("CoverageLow", "quil_shard_coverage_min 1", "quil_members_active 1 2"),
        new("MemberUnreachable", "quil_members_reachable 3 2", "quil_members_active 3"),
        new("LearnerStuck", "quil_learner{part='shards'} 0 1"),
        new("ChainWarning", "quil_health{check='finality'} 0 1"),
        // Time starts at 0, so the last scrub has a negative timestamp.
        new("ScrubOverdue", "quil_scrub_completed_timestamp_seconds -700000", "quil_scrub_bytes_total 5+1 5")
        {
            Hours = 25,
        },
        new("StripesUnreadable", "quil_storage_stripes_unreadable 0 1"),
        new("StripesAtRisk", "quil_storage_spare_pieces_min 1 0", "quil_storage_stripes_degraded 1"),
        new("StripesAtRisk", "quil_storage_spare_pieces_min 0", "quil_storage_stripes_degraded 0 1"),
        new("StorageWarning", "quil_health{check='storage'} 0 1"),
        new("HoldersFilling", "quil_storage_free_bytes 0 9", "quil_storage_capacity_bytes 0 100"),
        new("NoRecoveryPoint", "quil_storage_recovery_point_timestamp_seconds 0", "quil_storage_stripes 0 1"),
        new("BackupFailing", "quil_health{check='backup'} 0 1"),
        new("MoneyEnding", "quil_storage_money_ends_timestamp_seconds 700000 600000"),
        new("MoneyEnding", "quil_storage_money_ends_timestamp_seconds 0 1"),
        new("ServiceWarning", "quil_health{check='certificate'} 0 1"),
        new("RequestsFailing", "quil_gateway_requests_total{service='s3',code='503'} 0+4 0+6",
            "quil_gateway_requests_total{service='s3',code='404'} 0+95"),
        new("AppFailing", "quil_app_responses_total{app='shop',status='500'} 0+4 0+6",
            "quil_app_responses_total{app='shop',status='200'} 0+95"),
        new("AppCrashing", "quil_app_instance_failures_total{app='shop'} 9 9+1"),
        new("ServiceDown", "quil_app_service_up{app='shop',service='db'} 1 0"),
        new("ServiceCrashing", "quil_app_service_restarts_total{app='shop',service='db'} 9 9+1"),
        new("ScheduleFailing", "quil_app_schedules_failing{app='shop'} 0 1"),
        new("PortClosed", "quil_app_tcp_listening{app='shop',port='2222'} 1 0"),
        new("DatabaseNotReplicating", "quil_app_database_replicating{app='shop',instance='n1'} 1 0",
            "quil_app_database_replicating{app='shop',instance='n2'} 0"),
        new("DatabaseFailed", "quil_app_database_failures_total{cause='damaged'} 0 0+1",
            "quil_app_database_failures_total{cause='fenced'} 0+1"),
        new("HistoryDamaged", "quil_app_database_damaged{app='shop'} 0 1"),
        new("DiskFaults", "quil_disk_faults_total 5 5+1"),
        new("VolumeNearlyFull", "quil_app_volume_bytes{app='shop'} 79 81",
            "quil_app_volume_limit_bytes{app='shop'} 100"),
        new("VolumeNearlyFull", "quil_app_volume_files{app='shop'} 790000 810000"),
        new("VolumeWithoutStandby", "quil_app_volume_standby_ready{app='shop'} 1 0"),
        new("ValidatorProblem", "quil_validator_problem 0 1"),
        new("HolderProblem", "quil_holder_problem 0 1"),
        new("HolderDamaged", "quil_holder_pieces_damaged 0 1", "quil_holder_deals_unprovable 0"),
        new("HolderDamaged", "quil_holder_pieces_damaged 0", "quil_holder_deals_unprovable 0 1"),
    ];

    readonly string _file = Path.GetTempFileName();

    static string Alerts => Checkout.PathOf("samples/prometheus/alerts.yml");

    public void Dispose() => File.Delete(_file);

    [Fact]
    public void Every_alert_has_a_case() => Assert.Equal(
        AlertName().Matches(File.ReadAllText(Alerts)).Select(match => match.Value),
        Rules.Select(rule => rule.Alert).Distinct());

    [ClientFact("promtool --version")]
    public async Task Each_alert_fires_alone_for_its_fault_and_none_fires_without_it()
    {
        await File.WriteAllTextAsync(_file, JsonSerializer.Serialize(new
        {
            rule_files = new[] { Alerts },
            evaluation_interval = "30m",
            tests = Rules.SelectMany(rule => new[] { TestOf(rule, isFaulty: false), TestOf(rule, isFaulty: true) }),
        }));
        Assert.Contains("SUCCESS", await Tool.RunAsync("promtool", "test", "rules", _file), StringComparison.Ordinal);
    }

    static object TestOf(Rule rule, bool isFaulty) => new
    {
        name = rule.Alert,
        interval = $"{StepMinutes}m",
        input_series = rule.Series.Select(line => line.Split(' ')).Select(words => new
        {
            series = words[0],
            values = $"{words[isFaulty ? ^1 : 1]}x{rule.Hours * 60 / StepMinutes}",
        }),
        promql_expr_test = new[]
        {
            new
            {
                expr = "count by (alertname) (ALERTS{alertstate='firing'})",
                eval_time = $"{rule.Hours}h",
                exp_samples = isFaulty ? new[] { new { labels = $"{{alertname='Quil{rule.Alert}'}}", value = 1 } } : [],
            },
        },
    };

    [GeneratedRegex(@"(?<=- alert: Quil)\w+")]
    private static partial Regex AlertName();

    /// <param name="Series">Each has a name, its healthy value and, if that differs, its faulty one. The value
    /// <c>5+1</c> starts at 5 and grows by 1 with each step.</param>
    sealed record Rule(string Alert, params string[] Series)
    {
        public int Hours { get; init; } = 2;
    }
}
