using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The site of a replaced version, whose assets the pages in open browser tabs may still request.</summary>
/// <param name="Until">In milliseconds since 1970.</param>
/// <param name="User">That version's rights; null unless the site is in a bucket.</param>
sealed record EarlierSite(AppSite Site, long Until, AccessKeyOwner? User);
