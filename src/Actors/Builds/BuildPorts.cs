using QuilActors.Actors.Ports;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Builds;

/// <summary>What the workers of builds need. Their calls throw a <see cref="Refusal"/>.</summary>
sealed record BuildPorts(NodeIdentity Member, AppPorts Apps, IBuildRunner Runner, AskTable Table)
{
    public async Task<T> CallAsync<T>(Call call) => BuildCalls.Read<T>(await Table(call));

    public async Task CallAsync(Call call) => (await Table(call)).Open();
}
