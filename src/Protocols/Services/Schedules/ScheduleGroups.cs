using System.Text.Json.Nodes;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Services.Schedules;

sealed record GroupRow(string Name, long Created, string? Token, Dictionary<string, string>? Tags = null);

/// <summary>Schedule groups and their tags. The default group has a row only once it was tagged.</summary>
sealed class ScheduleGroups(TableTransaction tx, Input input)
{
    public const string Default = "default", Marks = "-_.";
    public const int PageMax = 100;

    const string Prefix = "schedule-group/";
    const int GroupsMax = 500;

    string Name => input.Name("Name", 64, Marks);

    public static string ArnOf(TableTransaction tx, string name) => tx.Account.Arn("scheduler", Prefix + name);

    public static Refusal Exists(string name) => new("ConflictException", $"'{name}' already exists");

    public JsonObject Run(string action) => action switch
    {
        "CreateScheduleGroup" => Create(Permitted(action, Name), input.Text("ClientToken", 64)),
        "GetScheduleGroup" => View(Require(Permitted(action, Name))),
        "ListScheduleGroups" => List(),
        "ListTagsForResource" => new() { ["Tags"] = (Resource(action).Tags ?? []).ToTagPairs() },
        "TagResource" => Save(Resource(action), tags => tags.Tagged(input.TagPairs())),
        "UntagResource" => Save(Resource(action), tags => tags.Without(input.Texts("TagKeys"))),
        _ => throw Refusal.UnknownAction(action),
    };

    public GroupRow Require(string name)
        => Find(name) ?? throw new Refusal("ResourceNotFoundException", $"there is no schedule group {name}");

    /// <returns>The name of the group, whose schedules the caller must delete.</returns>
    public string Delete()
    {
        if (Require(Permitted("DeleteScheduleGroup", Name)).Name == Default)
            throw Input.Wrong("the group", "a custom group: the default group cannot be deleted");
        tx.Remove(Prefix + Name);
        return Name;
    }

    GroupRow? Find(string name) => tx.Get<GroupRow>(Prefix + name) ?? (name == Default ? new(name, 0, null) : null);

    string Permitted(string action, string name)
    {
        tx.Authorize("scheduler:" + Operations.ActionOf("scheduler", action), ArnOf(tx, name));
        return name;
    }

    GroupRow Resource(string action)
    {
        var (arn, front) = (input.Required("ResourceArn"), ArnOf(tx, ""));
        return arn.StartsWith(front, StringComparison.Ordinal) ? Require(Permitted(action, arn[front.Length..]))
            : throw Input.Wrong($"the resource '{arn}'", $"a schedule group of this network, {front}NAME");
    }

    JsonObject Create(string name, string? token)
    {
        if (input.TagPairs().Any())
            tx.RequireNotDenied("scheduler:TagResource", ArnOf(tx, name));
        if (Find(name) is not { } known)
        {
            tx.RequireFewer(Prefix, GroupsMax, "schedule groups");
            Save(new GroupRow(name, tx.Now, token), tags => tags.Tagged(input.TagPairs()));
        }
        else if (token is null || known.Token != token)
            throw Exists(name);
        return new() { ["ScheduleGroupArn"] = ArnOf(tx, name) };
    }

    JsonObject Save(GroupRow group, Func<Dictionary<string, string>, Dictionary<string, string>> change)
    {
        var tags = change(group.Tags ?? []);
        tx.Put(Prefix + group.Name, group with { Tags = tags.Count > 0 ? tags : null });
        return [];
    }

    JsonObject List()
    {
        Permitted("ListScheduleGroups", "*");
        var size = (int)(input.Number("MaxResults", 1, PageMax) ?? PageMax);
        var groups = tx.All<GroupRow>(Prefix).UnionBy([Require(Default)], group => group.Name)
            .Where(group => group.Name.StartsWith(input.Text("NamePrefix") ?? "", StringComparison.Ordinal)
                && string.CompareOrdinal(group.Name, input.Text("NextToken")) >= 0)
            .OrderBy(group => group.Name, StringComparer.Ordinal).ToList();
        return new()
        {
            ["ScheduleGroups"] = groups.Take(size).ToJson(View),
            ["NextToken"] = groups.ElementAtOrDefault(size)?.Name,
        };
    }

    JsonObject View(GroupRow group) => new()
    {
        ["Arn"] = ArnOf(tx, group.Name),
        [nameof(Name)] = group.Name,
        ["State"] = "ACTIVE",
        ["CreationDate"] = group.Created / 1e3,
        ["LastModificationDate"] = group.Created / 1e3,
    };
}
