using QuilActors.Protocols.Stripes;

namespace QuilActors.Actors.Stripes;

/// <summary>What one holder has of an account's recovery points.</summary>
/// <param name="Header">Null if it has none that is authentic.</param>
/// <param name="Credential">Proves the highest account epoch that it has seen, and who raised it.</param>
sealed record HeaderAnswer(
    HolderRecord Holder, HolderFailure? Failure, RecoveryHeader? Header = null, HolderCredential? Credential = null)
{
    public uint Epoch => Credential?.Epoch ?? 0;
}

/// <summary>The headers of several holders. One may withhold the newest, but cannot forge one.</summary>
/// <param name="known">A header seen earlier, which counts even if its holder no longer serves it.</param>
sealed class HeaderSurvey(IReadOnlyList<HeaderAnswer> answers, RecoveryHeader? known = null)
{
    public IReadOnlyList<HeaderAnswer> Answers => answers;

    public RecoveryHeader? Newest { get; } = answers.Select(static one => one.Header).Append(known)
        .OfType<RecoveryHeader>().MaxBy(static header => header.Rank);

    public uint Epoch => answers.Select(static one => one.Epoch).Append(Newest?.Epoch ?? 0).Max();

    public IEnumerable<HolderRecord> Reached => HoldersWhere(static one => one.Failure is null);

    /// <summary>The holders that have the newest header.</summary>
    public IEnumerable<HolderRecord> Current
        => HoldersWhere(one => Newest is not null && one.Header?.Rank == Newest.Rank);

    public static async Task<HeaderSurvey> TakeAsync(
        HolderClient client, RecoveryCipher cipher, IEnumerable<HolderRecord> holders)
        => new(await Task.WhenAll(holders.Select(async holder =>
        {
            var box = await client.GetHeaderAsync(holder);
            return !box.IsOk ? new HeaderAnswer(holder, box.Failure) : new HeaderAnswer(
                holder, null, cipher.DecryptHeader(box.Value.Bytes.Span), await client.NewestCredentialAsync(holder));
        })));

    /// <summary>The headers of all recovery points that the holders remember, newest first. The oldest may have been
    /// released.</summary>
    public async Task<List<RecoveryHeader>> HistoryAsync(HolderClient client, RecoveryCipher cipher)
    {
        var boxes = await Task.WhenAll(Reached.SelectMany(holder
            => Enumerable.Range(1, HolderLog.HeadersMax - 1).Select(age => client.GetHeaderAsync(holder, (byte)age))));
        return [.. boxes.Select(box => box.IsOk ? cipher.DecryptHeader(box.Value.Bytes.Span) : null)
            .Concat(answers.Select(static one => one.Header)).Append(Newest).OfType<RecoveryHeader>()
            .Where(header => Newest?.Rank.CompareTo(header.Rank) >= 0)
            .OrderByDescending(static header => header.Rank).DistinctBy(static header => header.Point.Number)];
    }

    /// <summary>The voters of a header that gave none. A quorum of them could hide a newer one.</summary>
    public List<HolderRecord> SilentVoters(RecoveryHeader header) => [.. header.Voters
        .Where(voter => !answers.Any(one => one.Holder.Key == voter.Key && one.Header is not null))];

    /// <summary>The same answers without the other headers.</summary>
    public HeaderSurvey Only(Func<RecoveryHeader, bool> isKept)
        => new([.. answers.Select(one => one.Header is null || isKept(one.Header) ? one : one with { Header = null })]);

    public bool HasNewerThan(RecoveryHeader header) => Newest?.Rank.CompareTo(header.Rank) > 0;

    public IEnumerable<HolderRecord> HoldersWhere(Func<HeaderAnswer, bool> test)
        => answers.Where(test).Select(static one => one.Holder);
}
