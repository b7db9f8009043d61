using System.Globalization;
using Microsoft.Win32.SafeHandles;

namespace QuilActors.Sandbox;

/// <summary>The user and group ids that this process may give to containers.</summary>
/// <param name="Problem">Why there are none, with the remedy.</param>
sealed record SubordinateIds(string? Problem)
{
    const string Need = "images with several users need subordinate ids";
    const int Count = ServiceRules.IdCount;

    // Above the ranges that useradd and systemd hand out.
    const int DefaultOfRoot = 0x7000_0000;

    // Bubblewrap changes to a container's group only if its own has another number, so the two ranges must not overlap.
    const int FirstInNamespace = Count;

    static readonly Lazy<SubordinateIds> Found = new(Find);

    /// <summary>The first use blocks.</summary>
    public static SubordinateIds OfThisProcess => Found.Value;

    /// <summary>The first user and group on the machine.</summary>
    public (long User, long Group) First { get; init; }

    /// <summary>For an ordinary user: a user namespace in which it is root, and has the subordinate ids.</summary>
    public SafeFileHandle? Namespace { get; init; }

    /// <summary>Put before a command that is passed <see cref="Namespace"/>, it runs that there.</summary>
    public string[] Enter { get; init; } = [];

    /// <summary>The first range of a user in the format of /etc/subuid that is large enough.</summary>
    public static long? FirstIn(IEnumerable<string> lines, string name, string id) => (
        from line in lines
        let fields = line.Trim().Split(':')
        where fields.Length == 3 && (fields[0] == name || fields[0] == id) && Number(fields[2]) >= Count
        select Number(fields[1])).FirstOrDefault(first => first > 0);

    /// <param name="owner">The id of process apps under root.</param>
    /// <exception cref="Refusal">There are no ids.</exception>
    public IdRange RangeFor(int? owner) => Problem is not null ? throw new Refusal(Refusal.Unavailable, Problem)
        : new(Namespace is null ? (int)First.User : FirstInNamespace, owner ?? 0);

    static SubordinateIds Find() => !OperatingSystem.IsLinux() ? new($"{Need}, which only Linux has")
        : Environment.IsPrivilegedProcess ? FindForRoot() : FindForUser();

    static SubordinateIds FindForRoot()
    {
        var first = FirstIn(LinesOf("/etc/subuid"), "root", "0") is >= Count and <= int.MaxValue - Count and { } listed
            ? listed : DefaultOfRoot;
        return IsMapped("uid_map") && IsMapped("gid_map") ? new(Problem: null) { First = (first, first) }
            : new($"{Need}, but this container lacks those from {first}; give root {Count} others in /etc/subuid");

        bool IsMapped(string map) => LinesOf($"/proc/self/{map}").Select(Words)
            .Any(range => Number(range[0]) <= first && first + Count <= Number(range[0]) + Number(range[2]));
    }

    static SubordinateIds FindForUser()
    {
        var (name, user, group) = (Environment.UserName, Status("Uid:"), Status("Gid:"));
        if (Status("NoNewPrivs:") == "1")
            return Lacking("NoNewPrivileges forbids them", "run `sudo quil-enable-stacks`, or unset that option");
        if (Locate("newuidmap") is not { } mapUsers || Locate("newgidmap") is not { } mapGroups
            || Locate("unshare") is not { } unshare || Locate("nsenter") is not { } nsenter)
            return Lacking("a program such as newuidmap is missing", "run `apt install uidmap util-linux`");
        if (FirstIn(LinesOf("/etc/subuid"), name, user) is not { } users
            || FirstIn(LinesOf("/etc/subgid"), name, user) is not { } groups)
        {
            return Lacking($"/etc/subuid or /etc/subgid does not give {name} {Count} of them", "add an unused range, "
                + $"as with `usermod --add-subuids 1000000-1065535 --add-subgids 1000000-1065535 {name}`");
        }
        try
        {
            var created = SystemTool.CreateUserNamespace([unshare], process =>
            {
                string id = $"{process}", first = $"{FirstInNamespace}";
                SystemTool.Run([mapUsers, id, "0", user, "1", first, $"{users}", $"{Count}"]);
                SystemTool.Run([mapGroups, id, "0", group, "1", first, $"{groups}", $"{Count}"]);
            });
            string[] enter = [nsenter, $"--user={SystemTool.PassedPath}", "--preserve-credentials"];
            return new(Problem: null) { First = (users, groups), Namespace = created, Enter = enter };
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            return Lacking(fault.Message, "allow user namespaces and set-user-id programs");
        }
    }

    static SubordinateIds Lacking(string cause, string remedy)
        => new($"{Need}, but {cause}; {remedy}, and restart the node");

    static string? Locate(string program)
        => Programs.Find(program, $"{Programs.SearchPath}:{Programs.SystemPath}").FirstOrDefault();

    static string Status(string field)
        => LinesOf("/proc/self/status").Select(Words).FirstOrDefault(words => words[0] == field)?[1] ?? "";

    static string[] Words(string line) => line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries);

    static long? Number(string text) => uint.TryParse(text, CultureInfo.InvariantCulture, out var one) ? one : null;

    static string[] LinesOf(string path)
    {
        try
        {
            return File.ReadAllLines(path);
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }
}
