using System.Text;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>Reads the <c>volumes</c>, <c>tmpfs</c>, <c>secrets</c> and <c>configs</c> of services.</summary>
/// <param name="root">The whole project, which declares them.</param>
sealed class MountReader(Field root, ComposeFolder folder, ComposeLoader loader)
{
    readonly BindRules _binds = new(folder);

    public List<PlannedMount> ReadMounts(Field service)
    {
        // The last entry for a target counts, so an override file can replace one that would be refused.
        var volumes = service["volumes"].Items().GroupBy(TargetOf, static (_, same) => same.Last())
            .Select(item => item.IsMap ? ReadLong(item) : ReadShort(item));
        return [.. volumes.Concat(service["tmpfs"].Items().Select(ReadTmpfs).Distinct()).OfType<PlannedMount>()];
    }

    public List<ServiceFile> ReadFiles(Field service) =>
    [
        .. service["secrets"].Items().Select(item => ReadFile(item, "secrets", "/run/secrets"))
            .Concat(service["configs"].Items().Select(item => ReadFile(item, "configs", "")))
            .OfType<ServiceFile>().GroupBy(static file => file.Path, static (_, same) => same.Last()),
    ];

    static string Clean(string target)
        => target is ['/', ..] && AppPaths.Normalize(target.TrimStart('/')) is { } plain ? $"/{plain}" : target;

    static string TargetOf(Field item)
        => Clean((item.IsMap ? item["target"].Text() : item.Text()?.Split(':').Take(2).Last()) ?? "");

    static void IgnoreOptions(Field item, IEnumerable<string> options)
    {
        foreach (var option in options.Except(["", "ro", "rw"]))
            item.Note($"the mount option {option} is ignored");
    }

    static PlannedMount? ReadTmpfs(Field item)
    {
        if (item.Required()?.Split(':', 2) is not [var target, .. var rest])
            return null;
        var mount = new ServiceMount(MountKind.Tmpfs, Clean(target));
        foreach (var option in rest.SelectMany(static options => options.Split(',')))
        {
            if (option.Split('=') is ["size", var size] && Field.ParseBytes(size) is > 0 and var bytes)
                mount = mount with { SizeBytes = bytes };
            else if (option.Split('=') is ["mode", var digits] && Field.ParseMode(digits) is { } mode)
                mount = mount with { Mode = mode };
            else if (option == "ro")
                mount = mount with { IsReadOnly = true };
            else
                IgnoreOptions(item, [option]);
        }
        // Root owns it, so the intended owner needs the default mode, which lets everyone write.
        var namesOwner = rest is [var all] && all.Contains("id=", StringComparison.Ordinal);
        return new(namesOwner ? mount with { Mode = null } : mount);
    }

    PlannedMount? ReadShort(Field item)
    {
        if (item.Required() is not { } text)
            return null;
        var parts = text.Split(':');
        if (parts is [[_], ['\\' or '/', ..], ['/', ..], ..])
            item.Refuse($"'{text}' names a Windows drive; use a path relative to the project, or a named volume");
        else if (parts.Length > 3 || parts.Contains(""))
            item.Refuse($"'{text}' is not SOURCE:TARGET or SOURCE:TARGET:ro");
        else if (parts is [var source, var target, .. var rest])
        {
            var options = rest.SelectMany(static one => one.Split(',')).ToList();
            var kind = options.Remove("nocopy") ? MountKind.Bind : MountKind.Volume;
            IgnoreOptions(item, options);
            var mount = new ServiceMount(kind, Clean(target)) { IsReadOnly = options.Contains("ro") };
            return source[0] is '.' or '/' or '~' ? _binds.Plan(item, source, mount) : Named(item, source, mount);
        }
        else
            return new(new(MountKind.Volume, Clean(text)));
        return null;
    }

    PlannedMount? ReadLong(Field item)
    {
        var (type, source, target) = (item["type"].Required(), item["source"], item["target"].Required());
        var (volume, bind, tmpfs) = (item["volume"], item["bind"], item["tmpfs"]);
        var (subpath, hidesImage) = (volume["subpath"].NonEmpty(), volume["nocopy"].Bool() == true);
        var (size, mode, isReadOnly) = (tmpfs["size"].Bytes(), tmpfs["mode"].Mode(), item["read_only"].Bool() == true);
        var mustExist = bind["create_host_path"].Bool() == false;
        item.Ignore("all services see the same files", "consistency");
        bind.Ignore("no folder of a node is mounted", "propagation", "selinux", "recursive");
        Array.ForEach([item, volume, bind, tmpfs], static section => section.Done());
        if (type is null || target is null)
            return null;
        var mount = new ServiceMount(MountKind.Volume, Clean(target)) { IsReadOnly = isReadOnly };
        switch (type)
        {
            case "volume":
                return source.NonEmpty() is not { } name ? new(mount)
                    : Named(item, name, hidesImage ? mount with { Kind = MountKind.Bind } : mount, subpath);
            case "tmpfs":
                return new(mount with { Kind = MountKind.Tmpfs, SizeBytes = size, Mode = mode });
            case "bind":
                if (source.Required() is not { } path)
                    return null;
                if (mustExist && !Path.Exists(ComposeFolder.Resolve(path, item.At.Folder)))
                    source.Refuse($"{path} does not exist, and create_host_path is false");
                return _binds.Plan(item, path, mount);
            default:
                item["type"].Refuse($"'{type}' is not supported; use volume, bind or tmpfs");
                return null;
        }
    }

    PlannedMount? Named(Field item, string key, ServiceMount mount, string? subpath = null)
    {
        if (Declaration(item, "volumes", key) is not { } volume)
            return null;
        const string NoDrivers = "volume drivers are not supported, since the nodes replicate every volume; remove it";
        if (volume["driver"].NonEmpty() is not (null or "local"))
            volume["driver"].Refuse(NoDrivers);
        volume.Forbid(NoDrivers, "driver_opts");
        if (!volume["external"].IsOff)
            volume["external"].Warn("the volume starts empty, and no other app shares it");
        var place = $"volumes/{volume["name"].NonEmpty() ?? key}/{subpath}";
        volume.Done();
        return new(mount with { Source = AppPaths.Normalize(place) ?? place }, key);
    }

    Field? Declaration(Field item, string section, string key)
    {
        if (!root[section].Has(key) && section == "volumes" && loader.AcceptsTemplates)
            item.Note($"the volume '{key}' is not declared, and is kept like any other");
        else if (!root[section].Has(key))
        {
            item.Refuse($"'{key}' is not declared under the top-level key {section}");
            return null;
        }
        var declaration = root[section][key];
        declaration.Ignore(UnsupportedKeys.NoLabels, "labels");
        return declaration;
    }

    ServiceFile? ReadFile(Field item, string section, string home)
    {
        if ((item.IsMap ? item["source"] : item).Required() is not { } key)
            return null;
        var file = new ServiceFile($"{home}/{key}", Declaration(item, section, key) is { } one ? ContentOf(one) : []);
        if (!item.IsMap)
            return file;
        var target = item["target"].NonEmpty() ?? key;
        file = new(Clean(target[0] == '/' ? target : $"{home}/{target}"), file.Content,
            item["mode"].Mode() ?? file.Mode, item["uid"].Number() ?? 0, item["gid"].Number() ?? 0);
        item.Done();
        return file;
    }

    byte[] ContentOf(Field declaration)
    {
        var (file, variable, content) = (declaration["file"], declaration["environment"], declaration["content"]);
        declaration.Ignore("only Docker Swarm uses it", "name");
        declaration.Forbid("there is no external store; give a file or an environment variable", "external");
        declaration.Done();
        if (file.NonEmpty() is { } path)
            return folder.Read(ComposeFolder.Resolve(path, file.At.Folder), file.At) ?? [];
        var name = variable.NonEmpty();
        if ((name is null ? content.Text() : loader.Insert(name, variable.At)) is { } text)
            return Encoding.UTF8.GetBytes(text);
        if (name is not null)
            variable.Refuse($"the variable {name} needs a value; set it in .env or in your shell");
        else if (declaration["external"].IsOff)
            declaration.Refuse("needs one of file, environment and content");
        return [];
    }
}
