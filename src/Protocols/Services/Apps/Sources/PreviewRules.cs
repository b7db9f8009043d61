using System.Security.Cryptography;
using System.Text;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>What a copy of an app may have, so that it cannot act as the original.</summary>
static class PreviewRules
{
    public const string Alarm = "app-preview";

    public const int CountMax = 3;
    public const long LifetimeMs = 7 * TimeSpan.MillisecondsPerDay;

    /// <summary>The hash tells apart those names that differ only in what a DNS label cannot have.</summary>
    public static string NameOf(string app, string branch)
    {
        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{app}/{branch}")))[..6];
        var words = string.Concat(branch.Select(c => char.IsAsciiLetterOrDigit(c) ? char.ToLowerInvariant(c) : '-'))
            .Split('-', StringSplitOptions.RemoveEmptyEntries);
        var stem = string.Join('-', words.Prepend(app));
        return $"{stem[..Math.Min(stem.Length, AppNames.CharsMax - hash.Length - 1)].TrimEnd('-')}-{hash}";
    }

    public static string IndexOf(string parent) => $"app-preview/{parent}/";

    public static List<AppSource> Of(TableTransaction tx, string parent)
        => [.. tx.All<string>(IndexOf(parent)).Select(name => AppSource.Require(tx, name))];

    public static Refusal NoOwnAccess(string parent) => new(Refusal.Invalid, "a preview is private, and reaches only "
        + $"the origins of `quil app previews {parent} on --outbound ORIGIN`");

    /// <summary>Removes all that reaches beyond the app's own data.</summary>
    public static AppManifest Close(AppManifest manifest, IReadOnlyList<string> outbound) => manifest with
    {
        Http = manifest.Http with { Hosts = [], Targets = null, Redirects = null },
        Process = manifest.Process is { } process ? process with { Tcp = null } : null,
        Site = manifest.Site?.Bucket is null ? manifest.Site : null,
        Bindings = [.. manifest.Bindings.Where(static one => one.Kind == BindingKind.Actor)],
        Triggers = [],
        Outbound = outbound,
    };

    public static AppManifest Confine(AppManifest manifest, AppManifest parent, PreviewSettings settings)
    {
        var (closed, own, most) = (Close(manifest, settings.Outbound), manifest.Limits, parent.Limits);
        return closed with
        {
            Http = closed.Http with { IsPublic = false },
            Limits = most with
            {
                Fuel = Math.Min(own.Fuel, most.Fuel),
                MemoryBytes = Math.Min(own.MemoryBytes, most.MemoryBytes),
                Time = own.Time < most.Time ? own.Time : most.Time,
            },
            Process = closed.Process is not { } process ? null : process with
            {
                Instances = null,
                Stack = process.Stack is { } stack ? stack with { Services = [.. stack.Services.Select(Cap)] } : null,
            },
        };

        StackService Cap(StackService service) => service.MemoryBytes is not { } bytes ? service : service with
        {
            MemoryBytes = Math.Min(bytes, parent.Process?.Stack?.Find(service.Name)?.MemoryBytes ?? most.MemoryBytes),
        };
    }

    /// <summary>The entries of an app's list that the builds of its previews get.</summary>
    public static Dictionary<string, ListedVariable> SharedOf(VariableList list, PreviewSettings settings)
        => list.OfAdministrators()
            .IntersectBy(settings.Shared.Except(settings.Variables.Keys), one => one.Key).ToDictionary();

    /// <summary>The source with which a preview is built.</summary>
    public static AppSource SourceOf(AppSource preview, AppSource parent, AppManifest live)
    {
        var settings = parent.Previews!;
        var shared =
            from name in settings.Shared
            let value = parent.Variables.GetValueOrDefault(name) ?? GeneratedVariables.ValueOf(name, parent.Seed, null)
            where value is not null
            select KeyValuePair.Create(name, value);
        return preview with
        {
            Flags = BuildFlags.Over(BuildFlags.Of(live.Process), parent),
            Previews = new() { Outbound = settings.Outbound },
            Path = parent.Path,
            Repository = parent.Repository,
            Variables = settings.Variables.UnionBy(shared, static one => one.Key).ToDictionary(),
            Logins = parent.Logins.Where(one => settings.Shared.Contains(one.Key)).ToDictionary(),
        };
    }
}
