using System.IO.Pipelines;
using System.Text;
using QuilActors.Gateways.Apps;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Builds;

/// <summary>The files of a commit, as an archive.</summary>
/// <param name="Inputs">Changes with each file that the build may read.</param>
sealed record GitExport(SourceFile Tree, string Commit, string Inputs, CommitHeader Header);

/// <summary>Runs Git in a sandbox of its own, which alone has a repository's credential and runs none of its code.
/// Names reach the scripts only as arguments. Failures are a <see cref="Refusal"/>.</summary>
sealed class GitSandbox(IBuildMachine machine, SourceUploads uploads)
{
    const int TextBytesMax = 256 << 10;

    static readonly TimeSpan ListMax = TimeSpan.FromSeconds(30), TransferMax = TimeSpan.FromMinutes(10);

    /// <summary>The commit of each branch; null if there are too many. It never returns a part of them.</summary>
    public async Task<Dictionary<string, string>?> ListAsync(PollJob job, CancellationToken cancel)
    {
        var (text, patterns) = ("", job.ListsAll ? [] : job.Branches.Select(static branch => GitNames.Heads + branch));
        await RunAsync(SpecOf("""git ls-remote --heads -- "$@" """, job.Repository, [job.Repository.Url, .. patterns]),
            Stream.Null, async output => text = await ReadTextAsync(output), ListMax, cancel);
        var lines = text.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        if (lines.Length > RepositoryPolls.BranchesMax || Encoding.UTF8.GetByteCount(text) >= TextBytesMax)
            return null;
        return lines.Select(static line => line.Split('\t' + GitNames.Heads, 2))
            .Where(static one => one is [var commit, var name] && GitNames.IsCommit(commit) && GitNames.IsBranch(name))
            .DistinctBy(static one => one[1]).ToDictionary(static one => one[1], static one => one[0]);
    }

    public Task<GitExport> FetchAsync(
        GitRepository repository, string commit, SourceScope scope, CancellationToken cancel) => ExportAsync(
            SpecOf(GitScripts.Fetch, repository, [commit, .. WordsOf(scope), repository.Url]), Stream.Null, cancel);

    /// <param name="ancestor">A commit that the history must have; null or empty for none.</param>
    public Task<GitExport> ReceiveAsync(
        GitPush push, Stream pack, string commit, string? ancestor, SourceScope scope, CancellationToken cancel)
    {
        string[] arguments =
            [commit, .. WordsOf(scope), ancestor ?? "", string.Concat(push.Shallow.Select(id => id + '\n'))];
        return ExportAsync(SpecOf(GitScripts.Receive, null, arguments), pack, cancel);
    }

    static string[] WordsOf(SourceScope scope) => [scope.Folder, scope.LeadsOutside ? "yes" : ""];

    static ProcessSpec SpecOf(string script, GitRepository? repository, string[] arguments)
    {
        var login = repository?.Token is { } token ? token.Contains(':') ? token : $"oauth2:{token}" : null;
        return new([], [.. AppProcess.Shell($"{GitScripts.Begin}\n{script}"), "git", .. arguments])
        {
            Limits = new(1 << 30, DiskBytes: 4 * AppBuildRoutes.SourceBytesMax),
            Outbound = repository is null ? [] : [$"{OutboundOrigin.Of(new(repository.Url))}"],
            Environment = new Dictionary<string, string>
            {
                ["GIT_TERMINAL_PROMPT"] = "0",
                ["GIT_ALLOW_PROTOCOL"] = "http:https",
                // A redirect cannot carry the header to another origin, since the sandbox reaches only one.
                ["GIT_CONFIG_COUNT"] = login is null ? "0" : "1",
                ["GIT_CONFIG_KEY_0"] = "http.extraHeader",
                ["GIT_CONFIG_VALUE_0"]
                    = $"Authorization: Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes(login ?? ""))}",
            },
        };
    }

    static async Task<string> ReadTextAsync(Stream stream)
    {
        var bytes = new byte[TextBytesMax];
        var length = await stream.ReadAtLeastAsync(bytes, bytes.Length, throwOnEndOfStream: false);
        await stream.CopyToAsync(Stream.Null);
        return Encoding.UTF8.GetString(bytes, 0, length);
    }

    async Task<GitExport> ExportAsync(ProcessSpec spec, Stream input, CancellationToken cancel)
    {
        SourceFile? tree = null;
        try
        {
            var said = await RunAsync(
                spec, input, async output => tree = await uploads.ReceiveAsync(output, cancel), TransferMax, cancel);
            return said.Split(':', 3) is [var commit, var inputs, var header] && GitNames.IsCommit(commit)
                ? new(tree!, commit, inputs, CommitHeader.Parse(header))
                : throw new Refusal(Refusal.Invalid, $"git did not name the commit: {GitNames.LineOf(said)}");
        }
        catch
        {
            tree?.Dispose();
            throw;
        }
    }

    /// <returns>The last line of standard error.</returns>
    async Task<string> RunAsync(
        ProcessSpec spec, Stream input, Func<Stream, Task> read, TimeSpan timeMax, CancellationToken cancel)
    {
        var (output, errors, note) = (new Pipe(), new Pipe(), default(string));
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        await using var process = await machine.StartAsync(spec with
        {
            Console = new(input, output.Writer.AsStream(), errors.Writer.AsStream()),
            OnOutput = line => note ??= line,
        }, cancel);
        limit.CancelAfter(timeMax);
        await using var killing = limit.Token.Register(process.Kill);
        var (reading, said) = (read(output.Reader.AsStream()), ReadTextAsync(errors.Reader.AsStream()));
        var running = machine.WatchAsync(process, CancellationToken.None);
        if (await Task.WhenAny(reading, running) == reading)
            process.Kill();
        var exit = await running;
        await output.Writer.CompleteAsync();
        await errors.Writer.CompleteAsync();
        await Task.WhenAll(reading, said);
        cancel.ThrowIfCancellationRequested();
        var last = (await said).TrimEnd().Split('\n')[^1];
        var mayPass = exit.Cause is ExitCause.Stopped or ExitCause.MemoryLimit
            || $"{exit.Code}" == GitScripts.TemporaryFailure;
        return exit.IsSuccess ? last
            : throw new Refusal(mayPass ? Refusal.Unavailable : Refusal.Invalid, note ?? Cause());

        string Cause() => exit.Cause switch
        {
            // Git asks for a login after HTTP 401, and has one exit code for all failures.
            ExitCause.Exited when last.Contains("could not read Username", StringComparison.Ordinal)
                => "the repository needs a valid token; connect it again with one that may read it",
            ExitCause.Exited => GitNames.LineOf(last),
            ExitCause.Stopped => $"git did not finish within {timeMax.TotalSeconds} seconds",
            ExitCause.MemoryLimit => "git ran out of memory; free some on the member, or use `quil app deploy`",
            _ => $"git was ended ({exit.Cause}); deploy a repository of this size with `quil app deploy`",
        };
    }
}
