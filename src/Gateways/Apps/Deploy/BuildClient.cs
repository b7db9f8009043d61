using System.Text;
using QuilActors.Gateways.Files;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.Apps;

/// <summary>Submits and follows builds. Failures are a <see cref="Refusal"/>. Thread-safe.</summary>
sealed class BuildClient(ServicesClient services, AppDeployer deployer, AppFiles files)
{
    public async Task<T> CallAsync<T>(Call call, CancellationToken cancel)
        => BuildCalls.Read<T>(await services.AskAsync(call, cancel));

    public async Task CallAsync(Call call, CancellationToken cancel) => (await services.AskAsync(call, cancel)).Open();

    public Task<SourceState> DescribeAsync(string app, CancellationToken cancel)
        => CallAsync<SourceState>(BuildCalls.Describe(app), cancel);

    public Task<SourceState> RemovePreviewAsync(string app, string branch, CancellationToken cancel)
        => CallAsync<SourceState>(BuildCalls.RemovePreview(app, branch), cancel);

    /// <param name="source">Empty for a build that needs no files.</param>
    /// <param name="head">See <see cref="BuildCalls.Submit"/>.</param>
    public Task<BuildRow> SubmitAsync(BuildRow build, SourceFile source, string? head, CancellationToken cancel)
        => source.File.Size == 0 ? CallAsync<BuildRow>(BuildCalls.Submit(build), cancel)
            : deployer.StoreAsync([], async lease =>
            {
                await files.ReceiveAsync(source.File, source.Rewind(), cancel);
                return await CallAsync<BuildRow>(
                    BuildCalls.Submit(build with { Archive = source.File }, lease, head), cancel);
            }, cancel);

    public async Task<BuildRow> SubmitComposeAsync(BuildRow build, SourceFile file, CancellationToken cancel)
    {
        if (file.File.Size is 0 or > BuildRows.ComposeBytesMax)
            throw Input.Wrong("the Compose file", $"1 byte to {BuildRows.ComposeBytesMax >> 10} KiB long");
        using var text = TextFile.Open(file.Rewind());
        return await CallAsync<BuildRow>(BuildCalls.Submit(build, compose: await text.ReadToEndAsync(cancel)), cancel);
    }

    /// <inheritdoc cref="Actors.Ports.IBuildRunner.TryFinishWithLogAsync"/>
    public async Task<bool> TryFinishWithLogAsync(BuildClaim claim, string? error, string log, CancellationToken cancel)
    {
        var content = AppContent.Of("build.log", Encoding.UTF8.GetBytes(log));
        try
        {
            return await deployer.StoreAsync([content], async lease =>
            {
                await CallAsync(BuildCalls.Finish(claim, error, content.File, lease), cancel);
                return true;
            }, cancel);
        }
        catch (Exception fault) when (fault is FilesException or TimeoutException)
        {
            return false;
        }
    }

    public async Task<BuildLogView> ReadLogAsync(string app, int number, int after, CancellationToken cancel)
    {
        var (build, text, next) = await CallAsync<BuildProgress>(BuildCalls.Follow(app, number, after), cancel);
        if (build is { IsOpen: false, Log.File: var file } && after < build.LogLength)
        {
            text = Encoding.UTF8.GetString(await files.ReadAsync(file, cancel));
            text = text[Math.Clamp(after - build.Attempt!.LogStart, 0, text.Length)..];
        }
        return new(BuildView.Of(build), text, build.IsOpen ? next : null);
    }
}
