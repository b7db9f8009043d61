using System.Runtime.InteropServices;
using System.Text.Json.Nodes;

namespace QuilActors.Sandbox;

/// <summary>The system calls that a sandbox may not make: those for namespaces, mounts and the kernel's own state, and
/// large interfaces that Docker withholds too. A strict sandbox also lacks whatever later kernels add.</summary>
static class SystemCallFilter
{
    const int NotPermitted = 1, NotImplemented = 38, NewUserNamespace = 0x1000_0000, HostSockets = 40;
    const int NewCgroupNamespace = 0x0200_0000;
    const string Allow = "SCMP_ACT_ALLOW", Refuse = "SCMP_ACT_ERRNO", MaskedEqual = "SCMP_CMP_MASKED_EQ";

    /// <summary>Only a sandbox that runs containers of its own may make these.</summary>
    static readonly Rule[] ForNesting =
    [
        // Without a user namespace of its own, a sandbox has no right to create any other.
        new("clone", 56, 220) { Argument = (NewUserNamespace, NewUserNamespace) },
        new("unshare", 272, 97) { Argument = (NewUserNamespace, NewUserNamespace) },
        new("setns", 308, 268), new("mount", 165, 40), new("umount2", 166, 39), new("pivot_root", 155, 41),
        new("open_tree", 428, 428), new("move_mount", 429, 429), new("fsopen", 430, 430), new("fsconfig", 431, 431),
        new("fsmount", 432, 432), new("fspick", 433, 433), new("mount_setattr", 442, 442),
    ];

    /// <summary>In a cgroup namespace of its own, such a sandbox could mount its cgroup and raise its limits.</summary>
    static readonly Rule[] IfNesting =
    [
        new("clone", 56, 220) { Argument = (NewCgroupNamespace, NewCgroupNamespace) },
        new("unshare", 272, 97) { Argument = (NewCgroupNamespace, NewCgroupNamespace) },
    ];

    static readonly Rule[] Always =
    [
        .. ForNesting,
        // A filter cannot read its flags. With this error, libc falls back to clone.
        new("clone3", 435, 435) { Error = NotImplemented },
        new("open_by_handle_at", 304, 265), new("quotactl", 179, 60), new("quotactl_fd", 443, 443),
        new("add_key", 248, 217), new("request_key", 249, 218), new("keyctl", 250, 219),
        new("init_module", 175, 105), new("finit_module", 313, 273), new("delete_module", 176, 106),
        new("kexec_load", 246, 104), new("kexec_file_load", 320, 294), new("reboot", 169, 142),
        new("swapon", 167, 224), new("swapoff", 168, 225), new("acct", 163, 89), new("syslog", 103, 116),
        new("settimeofday", 164, 170), new("clock_settime", 227, 112), new("bpf", 321, 280),
    ];

    /// <summary>These work without privileges, so an app without strict isolation may depend on them.</summary>
    static readonly Rule[] IfStrict =
    [
        // Network namespaces do not confine AF_VSOCK.
        new("socket", 41, 198) { Argument = (uint.MaxValue, HostSockets) },
        new("io_uring_setup", 425, 425), new("io_uring_enter", 426, 426), new("io_uring_register", 427, 427),
        new("userfaultfd", 323, 282), new("perf_event_open", 298, 241), new("fanotify_init", 300, 262),
        new("kcmp", 312, 272), new("pidfd_getfd", 438, 438), new("process_madvise", 440, 440),
        new("migrate_pages", 256, 238), new("move_pages", 279, 239),
    ];

    static bool IsArm => RuntimeInformation.ProcessArchitecture == Architecture.Arm64;

    /// <summary>The section <c>linux.seccomp</c> of an OCI configuration.</summary>
    public static JsonObject ForRunc(bool isStrict) => new()
    {
        ["defaultAction"] = isStrict ? Refuse : Allow,
        ["architectures"] = IsArm ? new JsonArray("SCMP_ARCH_AARCH64", "SCMP_ARCH_ARM")
            : new JsonArray("SCMP_ARCH_X86_64", "SCMP_ARCH_X86"),
        ["syscalls"] = new JsonArray([.. isStrict ? AllowList() : Always.Select(ToJson)]),
    };

    /// <summary>All rules as a classic BPF program, for bubblewrap. It refuses every call of a 32-bit program.
    /// </summary>
    public static byte[] Compile(bool allowsNesting = false)
    {
        const ushort load = 0x20, mask = 0x54, ifEqual = 0x15, ifAtLeast = 0x35, end = 0x06;
        const uint number = 0, architecture = 4, firstArgument = 16, fail = 0x5_0000, allow = 0x7FFF_0000;
        const uint x64 = 0xC000_003E, arm64 = 0xC000_00B7;
        List<byte> program = [];
        Add(load, architecture);
        Add(ifEqual, IsArm ? arm64 : x64, elseSkip: 2);
        Add(load, number);
        Add(ifAtLeast, AllowedCalls.FirstUnknown, elseSkip: 1);
        Add(end, fail | NotImplemented);
        foreach (var rule in (allowsNesting ? Always.Except(ForNesting).Concat(IfNesting) : Always).Concat(IfStrict))
        {
            Add(load, number);
            Add(ifEqual, IsArm ? rule.Arm64 : rule.X64, (byte)(rule.Argument is null ? 1 : 4));
            if (rule.Argument is var (bits, value))
            {
                Add(load, firstArgument);
                Add(mask, bits);
                Add(ifEqual, value, elseSkip: 1);
            }
            Add(end, fail | rule.Error);
        }
        Add(end, allow);
        return [.. program];

        // struct sock_filter
        void Add(ushort code, uint operand, byte elseSkip = 0)
            => program.AddRange([.. BitConverter.GetBytes(code), 0, elseSkip, .. BitConverter.GetBytes(operand)]);
    }

    /// <summary>Runc answers calls above the highest listed one as not implemented.</summary>
    static JsonObject[] AllowList() =>
    [
        Entry(AllowedCalls.Names, error: null),
        Entry(["clone", "unshare"], error: null, FirstArgument(MaskedEqual, NewUserNamespace)),
        // A filter cannot read their arguments.
        Entry(["clone3", "socketcall"], NotImplemented),
        Entry(["socket"], error: null, FirstArgument("SCMP_CMP_LT", HostSockets)),
    ];

    static JsonObject ToJson(Rule rule) => Entry(
        [rule.Name], rule.Error, rule.Argument is var (bits, value) ? FirstArgument(MaskedEqual, bits, value) : null);

    static JsonObject Entry(string[] names, uint? error, JsonArray? conditions = null) => new()
    {
        ["names"] = new JsonArray([.. names.Select(name => (JsonNode)name)]),
        ["action"] = error is null ? Allow : Refuse,
        ["errnoRet"] = error,
        ["args"] = conditions,
    };

    static JsonArray FirstArgument(string comparison, uint value, uint second = 0)
        => new(new JsonObject { ["index"] = 0, ["op"] = comparison, ["value"] = value, ["valueTwo"] = second });

    /// <summary>A call, with its number on each processor.</summary>
    sealed record Rule(string Name, uint X64, uint Arm64)
    {
        public uint Error { get; init; } = NotPermitted;

        /// <summary>If set, the call fails only if these bits of its first argument have this value.</summary>
        public (uint Bits, uint Value)? Argument { get; init; }
    }
}
