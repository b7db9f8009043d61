using System.Text.Json;
using QuilActors.Hocon;

namespace QuilActors.Host.Backup;

/// <summary>Writes resolved settings as lines of <c>path = value</c>.</summary>
static class SettingsText
{
    public const string PasswordFile = "quil.journal.postgres.password-file", Data = "quil.node.data";

    /// <summary>The lines that turn <paramref name="basis"/> into <paramref name="tree"/>.</summary>
    /// <param name="paths">Settings that get these file paths instead of their values.</param>
    /// <param name="isForced">Chooses settings that are written even if they are unchanged.</param>
    public static string Changes(HoconObject tree, HoconObject basis, IReadOnlyDictionary<string, string> paths,
        Func<string, bool>? isForced = null)
        => string.Concat(Leaves("quil", tree.Find("quil")!)
            .Except(Leaves("quil", basis.Find("quil")!).Where(leaf => isForced?.Invoke(leaf.Path) != true))
            .Where(leaf => !paths.ContainsKey(leaf.Path)).Select(static leaf => $"{leaf.Path} = {leaf.Text}\n")
            .Concat(paths.Select(static path => $"{path.Key} = {Quote(path.Value)}\n")));

    static IEnumerable<(string Path, string Text)> Leaves(string path, HoconValue value)
        => value is HoconObject { Count: > 0 } fields
            ? fields.Keys.SelectMany(
                key => fields.TryGet(key, out var inner) ? Leaves($"{path}.{Key(key)}", inner) : [])
            : [(path, HoconDocument.Print(value).TrimEnd())];

    static string Key(string key) => key.All(static c => char.IsAsciiLetterOrDigit(c) || c == '-') ? key : Quote(key);

    static string Quote(string text) => $"\"{JsonEncodedText.Encode(text)}\"";
}
