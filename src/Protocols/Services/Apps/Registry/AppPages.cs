using System.Text;
using QuilActors.Protocols.Consensus;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Maintenance mode, and the pages that visitors get instead of the app. The pages are in the table, so every
/// node has them during an outage, but not in the app's row, which each change of its plan rewrites.</summary>
static class AppPages
{
    public const string Error = "error", Maintenance = "maintenance";
    public const int BytesMax = 64 << 10;

    /// <returns>Null if the app has none.</returns>
    public static Dictionary<string, string>? Of(TableTransaction tx, AppRow app)
        => app.Pages?.ToDictionary(static page => page, page => tx.Get<string>(KeyOf(app, page))!);

    public static AppRow SetMaintenance(TableTransaction tx, AppRow app, bool isOn)
    {
        if (isOn)
            tx.RequireLevel(ChainLevel.Defaults, "maintenance mode");
        return app with { IsInMaintenance = isOn ? true : null };
    }

    /// <param name="html">Null returns to the node's page.</param>
    public static AppRow Set(TableTransaction tx, AppRow app, string page, string? html)
    {
        ManifestRules.Require(page is Error or Maintenance, "the page", page, $"{Error} or {Maintenance}");
        var others = (app.Pages ?? []).Except([page]).ToList();
        if (html is null)
        {
            tx.Remove(KeyOf(app, page));
            return app with { Pages = others is [] ? null : others };
        }
        tx.RequireLevel(ChainLevel.Defaults, "a page of the app's own");
        if (string.IsNullOrWhiteSpace(html) || Encoding.UTF8.GetByteCount(html) > BytesMax)
            throw Input.Wrong("a page", $"HTML of at most {BytesMax >> 10} KiB, and not empty");
        tx.RequireAdminSpace();
        tx.Put(KeyOf(app, page), html);
        return app with { Pages = [.. others.Append(page).Order(StringComparer.Ordinal)] };
    }

    static string KeyOf(AppRow app, string page) => $"{AppRows.RegistryPrefix(app.Serial)}page/{page}";
}
