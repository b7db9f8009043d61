using System.Globalization;
using System.Text;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Builds;

/// <summary>What precedes the pack in a request of Git's receive-pack protocol.</summary>
sealed record GitPush(
    IReadOnlyList<(string Commit, string Ref)> Updates, IReadOnlyList<string> Shallow, IReadOnlyList<string> Options)
{
    public const string Service = "git-receive-pack";

    /// <summary>The channels of a response.</summary>
    public const byte Status = 1, Progress = 2;

    /// <summary>Since no tag is announced, a push that follows tags has a line for each.</summary>
    const int LinesMax = 20_000;

    const int LineBytesMax = 1_024, PacketBytesMax = 65_000;

    public static readonly byte[] Flush = [.. "0000"u8];

    /// <summary>No repository is stored, so each branch is announced without a commit. Git then sends all objects, but
    /// understands the short names in <c>--delete feature</c> and <c>v2:main</c>.</summary>
    public static byte[] Advertise(IEnumerable<string> branches)
    {
        const string Capabilities = "\0report-status delete-refs side-band-64k ofs-delta push-options";
        var refs = branches.Distinct().Order(StringComparer.Ordinal).SelectMany(static (branch, index)
            => Line($"{GitNames.NoCommit} {GitNames.Heads}{branch}{(index == 0 ? Capabilities : "")}"));
        return [.. Line($"# service={Service}"), .. Flush, .. refs, .. Flush];
    }

    /// <summary>Leaves the stream at the pack.</summary>
    /// <exception cref="BadHttpRequestException">It is malformed.</exception>
    public static GitPush Read(Stream request)
    {
        var (lines, updates, shallow) = (ReadSection(request), new List<(string, string)>(), new List<string>());
        foreach (var words in lines.Select(static line => line.Split('\0')[0].Split(' ')))
        {
            if (words is not [_, var commit, ..] || !GitNames.IsCommit(commit))
                throw Malformed();
            if (words is ["shallow", _])
                shallow.Add(commit);
            else
                updates.Add((commit, words is [_, _, var name] ? name : throw Malformed()));
        }
        var hasOptions = lines.Exists(static line => line.Split('\0', ' ').Contains("push-options"));
        return new(updates, shallow, hasOptions ? ReadSection(request) : []);
    }

    /// <summary>Without content, the packet only keeps the connection alive.</summary>
    public static byte[] OnChannel(byte channel, byte[] content) => content is [] ? Packet([Status])
        : [.. content.Chunk(PacketBytesMax).SelectMany(part => Packet([channel, .. part]))];

    /// <param name="error">Null accepts the push.</param>
    /// <param name="done">The refs that are accepted in any case.</param>
    public byte[] Report(string? error, IReadOnlySet<string> done)
    {
        var results = Updates.SelectMany(
            one => Line(error is null || done.Contains(one.Ref) ? $"ok {one.Ref}" : $"ng {one.Ref} {error}"));
        return [.. OnChannel(Status, [.. Line("unpack ok"), .. results, .. Flush]), .. Flush];
    }

    static BadHttpRequestException Malformed() => new("this is not a Git push of a branch with SHA-1 names");

    static byte[] Line(string text) => Packet(Encoding.UTF8.GetBytes(text + '\n'));

    static byte[] Packet(byte[] content) => [.. Encoding.ASCII.GetBytes($"{content.Length + 4:x4}"), .. content];

    static List<string> ReadSection(Stream request)
    {
        for (var lines = new List<string>(); lines.Count <= LinesMax;)
        {
            if (!int.TryParse(Take(4), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var length))
                break;
            if (length == 0)
                return lines;
            lines.Add(length is > 4 and <= LineBytesMax ? Take(length - 4).TrimEnd('\n') : throw Malformed());
        }
        throw Malformed();

        string Take(int count)
        {
            var bytes = new byte[count];
            return request.ReadAtLeast(bytes, count, throwOnEndOfStream: false) == count
                ? Encoding.UTF8.GetString(bytes) : throw Malformed();
        }
    }
}
