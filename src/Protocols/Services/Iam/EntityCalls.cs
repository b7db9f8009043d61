using System.Text.Json.Nodes;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Services.Iam;

/// <summary>What users, groups, roles and managed policies have in common: names, paths, tags and listing.</summary>
abstract class EntityCalls<T>(IamCall call, IamTable<T> table)
    where T : IamRow
{
    protected IamCall Request => call;

    protected TableTransaction Tx => call.Tx;

    protected Input Input => call.Input;

    protected IamTable<T> Table => table;

    /// <summary>The entity that the request names, after authorization.</summary>
    public virtual T Target() => Named(Input.Required(table.Noun + "Name"));

    /// <summary>As in a list, which has no tags.</summary>
    public virtual JsonObject View(T row) => new()
    {
        ["Path"] = row.Path ?? "/",
        [table.Noun + "Name"] = row.Name,
        [table.Noun + "Id"] = row.Id,
        ["Arn"] = ArnOf(row),
        ["CreateDate"] = Labels.Time(row.Created),
    };

    protected virtual string ArnOf(T row) => table.ArnOf(Tx, row);

    /// <summary>Is called after a change that can affect what a principal may do.</summary>
    protected abstract void OnChanged(T row);

    protected T Named(string name)
    {
        var row = table.Find(Tx, name);
        Authorize(call.Right, row is null ? table.ArnOf(Tx, null, name) : ArnOf(row));
        return row ?? throw IamCall.NoSuch($"{table.Kind} {name}");
    }

    protected void Authorize(string action, string arn) => Tx.Authorize("iam:" + action, arn, call.Keys);

    /// <param name="create">Gets the name.</param>
    protected T Create(Func<string, T> create)
    {
        var (name, path) = (ReadName(table.Noun + "Name"), call.ReadPath("Path"));
        Authorize(call.Right, table.ArnOf(Tx, path, name));
        RequireUnused(name);
        Tx.RequireAdminSpace();
        var row = create(name) with { Path = path };
        if (Input.TagPairs().Any())
        {
            Authorize("Tag" + table.Noun, ArnOf(row));
            row = WithTags(row);
        }
        table.Save(Tx, row);
        return row;
    }

    /// <summary>The row with the requested name and path. The caller needs the right for the new ARN too.</summary>
    protected T Renamed(T row)
    {
        var parameter = $"New{table.Noun}Name";
        var renamed = row with
        {
            Name = Input.Has(parameter) ? ReadName(parameter) : row.Name,
            Path = Input.Has("NewPath") ? call.ReadPath("NewPath") : row.Path,
        };
        Authorize(call.Right, ArnOf(renamed));
        if (table.KeyOf(renamed.Name) != table.KeyOf(row.Name))
            RequireUnused(renamed.Name);
        return renamed;
    }

    protected JsonObject Describe(T row)
    {
        var view = View(row);
        view["Tags"] = row.Tags?.ToTagPairs().UnlessEmpty();
        return new() { [table.Noun] = view.Tidy() };
    }

    protected JsonObject List(string action, Func<T, JsonObject> view)
    {
        Authorize(action, table.ArnOf(Tx, null, ""));
        var (rows, next) = Tx.Page<T>(
            table.Prefix, Input.Text("Marker"), Input.Number("MaxItems", 1, 1_000) ?? 100, call.MatchesPath);
        return new() { [table.Plural] = rows.ToJson(view), ["IsTruncated"] = next is not null, ["Marker"] = next };
    }

    protected JsonObject Save(T row)
    {
        table.Save(Tx, row);
        OnChanged(row);
        return [];
    }

    protected JsonObject Tag(T row) => Save(WithTags(row));

    protected JsonObject Untag(T row) => Save(row with { Tags = TagsExcept(row, Input.Texts("TagKeys")) });

    protected JsonObject ListTags(T row) => call.Page("Tags", row.Tags ?? new Dictionary<string, string>(),
        tag => tag.Key, tag => new JsonObject { ["Key"] = tag.Key, ["Value"] = tag.Value });

    /// <summary>In IAM, tag keys that differ only in case are the same key.</summary>
    static Dictionary<string, string>? TagsExcept(T row, IEnumerable<string> keys)
        => row.Tags?.ExceptBy(keys, tag => tag.Key, StringComparer.OrdinalIgnoreCase).ToDictionary();

    T WithTags(T row)
    {
        Tx.RequireAdminSpace();
        var keys = Input.TagPairs().Select(tag => tag.Key).ToList();
        if (keys.Distinct(StringComparer.OrdinalIgnoreCase).Count() < keys.Count)
            throw Input.Wrong("the keys of Tags", "different in more than case");
        return row with { Tags = (TagsExcept(row, keys) ?? []).Tagged(Input.TagPairs()) };
    }

    string ReadName(string parameter) => Input.Name(parameter, table.NameCharsMax, IamCall.Marks);

    void RequireUnused(string name)
    {
        if (Tx.Rows[table.KeyOf(name)] is not null)
            throw new Refusal("EntityAlreadyExists", $"the {table.Kind} {name} exists");
    }
}
