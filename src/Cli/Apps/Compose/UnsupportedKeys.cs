namespace QuilActors.Cli.Apps;

/// <summary>The keys of a service that are ignored with a note, or refused with a reason.</summary>
static class UnsupportedKeys
{
    public const string NoLabels = "nothing reads labels, and the nodes route requests themselves";

    const string FewLimits = "the limits of a service are mem_limit, cpus and pids_limit";
    const string NoDevices = "a service cannot use a node's devices";

    /// <summary>Call this after the supported keys were read.</summary>
    public static void Report(Field service)
    {
        service.Ignore(NoLabels, "labels", "label_file", "annotations");
        service.Ignore("`quil app logs` has the output", "logging", "attach");
        service.Ignore("the node configures the sandbox", "ulimits", "sysctls");
        service.Ignore("the node resolves names", "dns", "dns_search", "dns_opt");
        service.Ignore("a service has no terminal or input", "tty", "stdin_open");
        if (service["pull_policy"].Text() is not ("always" or "missing" or "if_not_present"))
            service.Ignore("a deploy builds what has build, and pulls what is new", "pull_policy");
        service.Ignore("it is for `docker compose watch`", "develop");
        service.Ignore(FewLimits,
            "cpu_count", "cpu_percent", "cpu_shares", "cpu_period", "cpu_quota", "cpuset",
            "mem_reservation", "mem_swappiness", "memswap_limit", "oom_kill_disable", "oom_score_adj");

        if (service["privileged"].Bool() == true)
            service["privileged"].Refuse("a service gets no privileges on a node; remove this if it runs without them");
        service.Forbid(NoDevices, "devices", "device_cgroup_rules", "gpus");
        service.Forbid("each service has its own namespaces, and cannot join those of a node or another service",
            "pid", "ipc", "uts", "userns_mode", "cgroup");
        service.Forbid("hooks are not run; use a service with depends_on", "pre_start", "post_start", "pre_stop");
        service.Forbid("is not supported; name the shared volumes in each service", "volumes_from");
        service.Forbid("a service reaches no container outside its stack", "external_links");
        if (service["network_mode"].NonEmpty() is not (null or "bridge" or "default") and var mode)
        {
            service["network_mode"].Refuse($"'{mode}' is not supported, since each service has its own address in the "
                + "stack's network; remove it, and list the ports");
        }
        RequireOne(service["scale"]);
        ReportDeploy(service["deploy"]);
        service.Done();
    }

    static void ReportDeploy(Field deploy)
    {
        var (resources, limits) = (deploy["resources"], deploy["resources"]["limits"]);
        RequireOne(deploy["replicas"]);
        deploy.Ignore(NoLabels, "labels");
        deploy.Ignore("only Docker Swarm uses it",
            "mode", "placement", "update_config", "rollback_config", "endpoint_mode");
        deploy["restart_policy"].Ignore("the node delays restarts", "delay", "window");
        resources["reservations"].Forbid(NoDevices, "devices", "generic_resources");
        resources.Ignore(FewLimits, "reservations");
        Array.ForEach([deploy, resources, limits, deploy["restart_policy"]], static section => section.Done());
    }

    static void RequireOne(Field replicas)
    {
        if (replicas.Number() is > 1 and var count)
            replicas.Refuse($"a stack runs each service once, not {count} times");
    }
}
