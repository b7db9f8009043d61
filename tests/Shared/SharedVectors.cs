namespace QuilActors.Tests.Shared;

/// <summary>Finds the public test vectors, which are not part of the project: the folder named by the environment
/// variable QUIL_SHARED, or <c>../shared</c> beside the checkout.</summary>
static class SharedVectors
{
    public static string? Root { get; } = Find();

    /// <summary>The absolute path of a vector file or folder, e.g. <c>vdf/squarings.json</c>.</summary>
    /// <exception cref="FileNotFoundException">The path does not exist.</exception>
    public static string Path(string relative, string folder = "vectors")
        => Locate(relative, folder)
            ?? throw new FileNotFoundException($"shared/{folder}/{relative} was not found; set QUIL_SHARED");

    /// <summary>The skip reason, or null if the vectors exist. With QUIL_REQUIRE_SHARED=1 it is always null, so a
    /// missing file fails the test.</summary>
    public static string? SkipReason(string relative, string folder = "vectors")
        => Locate(relative, folder) is not null || Environment.GetEnvironmentVariable("QUIL_REQUIRE_SHARED") == "1"
            ? null
            : $"shared/{folder}/{relative} is not beside this checkout (or below QUIL_SHARED)";

    public static string? Locate(string relative, string folder = "vectors")
    {
        if (Root is null)
            return null;
        var path = System.IO.Path.Combine(Root, folder, relative);
        return File.Exists(path) || Directory.Exists(path) ? path : null;
    }

    static string? Find()
    {
        if (Environment.GetEnvironmentVariable("QUIL_SHARED") is { Length: > 0 } named)
            return Directory.Exists(named) ? System.IO.Path.GetFullPath(named) : null;
        for (var folder = new DirectoryInfo(AppContext.BaseDirectory); folder is not null; folder = folder.Parent)
        {
            if (!File.Exists(System.IO.Path.Combine(folder.FullName, "QuilActors.sln")))
                continue;
            var beside = System.IO.Path.Combine(folder.Parent?.FullName ?? "/", "shared");
            return Directory.Exists(beside) ? beside : null;
        }
        return null;
    }
}

/// <summary>A test that reads shared vectors and is skipped if they are missing.</summary>
[AttributeUsage(AttributeTargets.Method)]
sealed class VectorFactAttribute : FactAttribute
{
    public VectorFactAttribute(string relative) => Skip = SharedVectors.SkipReason(relative);
}

/// <summary>A theory that reads shared vectors and is skipped if they are missing.</summary>
[AttributeUsage(AttributeTargets.Method)]
sealed class VectorTheoryAttribute : TheoryAttribute
{
    public VectorTheoryAttribute(string relative) => Skip = SharedVectors.SkipReason(relative);
}

/// <summary>A theory whose data is downloaded separately. It is skipped if the data is missing, even with
/// QUIL_REQUIRE_SHARED=1.</summary>
[AttributeUsage(AttributeTargets.Method)]
sealed class FetchedTheoryAttribute : TheoryAttribute
{
    public FetchedTheoryAttribute(string relative)
        => Skip = SharedVectors.Locate(relative) is null ? $"shared/vectors/{relative} has not been fetched" : null;
}
