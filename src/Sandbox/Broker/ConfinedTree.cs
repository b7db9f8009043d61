using QuilActors.Crypto.Linux;

namespace QuilActors.Sandbox;

/// <summary>Finds and creates paths below a folder whose content an app controls, and may change meanwhile.</summary>
/// <param name="followsLinks">Whether links resolve as they do inside the app, or are an error.</param>
sealed class ConfinedTree(PinnedPath root, bool followsLinks)
{
    public const int FolderMode = 0b111_101_101;

    // Each missing folder and each link takes a frame, and an overflow of the stack would end all sandboxes.
    const int StepsMax = 256;

    public PinnedPath? Find(string path) => root.Find(path, followsLinks);

    /// <summary>Like <c>mkdir -p</c>. What exists is returned as it is, of whichever kind.</summary>
    /// <param name="rights">For all that it creates.</param>
    public PinnedPath Ensure(string path, FileRights rights, bool isFolder = true)
    {
        var steps = 0;
        return Reach(path, isFolder);

        PinnedPath Reach(string wanted, bool makesFolder)
        {
            if (Find(wanted) is { } found)
                return found;
            if (++steps > StepsMax)
                throw new IOException($"more than {StepsMax} links and missing folders lead to {path}");
            var (above, name) = (Path.GetDirectoryName(wanted) ?? "", Path.GetFileName(wanted));
            using var parent = Reach(above, makesFolder: true);
            if (name is "" or "." or "..")
                return Require(wanted);
            var entry = new FileInfo($"{parent.Path}/{name}");
            if (entry.LinkTarget is { } target)
            {
                return followsLinks ? Reach(Path.Combine(above, target), makesFolder)
                    : throw new IOException($"{path} leads through a link");
            }
            if (makesFolder)
                Directory.CreateDirectory(entry.FullName);
            else
                entry.Open(FileMode.CreateNew).Dispose();
            // A running service may have put a link there by now.
            var created = new ConfinedTree(parent, followsLinks: false).Require(name);
            created.Rights = rights;
            return created;
        }
    }

    public PinnedPath Require(string path) => Find(path) ?? throw new IOException($"{path} does not exist");
}
