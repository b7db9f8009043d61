using QuilActors.Protocols.Raft;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The rows of one app's jobs, or of all commands' jobs.</summary>
sealed class JobStore(TableTransaction tx, long serial)
{
    const int EndedKept = 50;
    const string ActiveFolder = "job/active/";

    readonly string _active = AppRows.DataPrefix(serial) + ActiveFolder;
    readonly string _ended = AppRows.DataPrefix(serial) + "job/ended/";

    /// <summary>The oldest comes first.</summary>
    public List<JobRow> Active => [.. tx.All<JobRow>(_active).OrderBy(job => job.Number)];

    public List<JobRow> All => [.. Active.Concat(tx.All<JobRow>(_ended)).OrderBy(job => job.Number)];

    public static bool HasCommands(Rows rows)
        => rows.CountUnder(AppRows.DataPrefix(CommandSpec.Serial) + ActiveFolder) > 0;

    public JobRow? Find(string id) => tx.Get<JobRow>(_active + id) ?? tx.Get<JobRow>(_ended + id);

    public JobRow Create(JobSpec spec, int version)
    {
        AppRows.Pin(tx, serial, version, HolderOf(spec));
        return Save(new JobRow(spec, serial, version, tx.NextNumber(), tx.Now) { Round = 1 });
    }

    /// <summary>A manifest keeps the command's files from being swept while the job runs.</summary>
    public JobRow Create(JobSpec spec, CommandSpec command)
    {
        var job = Save(new JobRow(spec, serial, Version: 0, tx.NextNumber(), tx.Now)
        {
            State = JobState.Running,
            Round = 1,
            ListAfter = "",
        });
        AppRows.PutManifest(tx, job.Number, new() { Name = spec.App, Code = command.Files });
        return job;
    }

    public JobRow Save(JobRow job)
    {
        job = job with { Changed = tx.Now };
        tx.Put((job.IsActive ? _active : _ended) + job.Spec.Id, job);
        return job;
    }

    /// <summary>Releases what the job holds, and forgets the jobs that ended longest ago.</summary>
    public JobRow End(JobRow job, JobState state)
    {
        tx.Remove(_active + job.Spec.Id);
        tx.Discard(WorkOf(job));
        if (job.Spec.Command is null)
            AppRows.Unpin(tx, serial, job.Version, HolderOf(job.Spec));
        else
            AppRows.RemoveManifest(tx, job.Number);
        foreach (var old in tx.All<JobRow>(_ended).OrderBy(one => (one.Changed, one.Number)).SkipLast(EndedKept - 1))
            tx.Remove(_ended + old.Spec.Id);
        return Save(job with { State = state });
    }

    public string ObjectKey(JobRow job, int part) => $"{WorkOf(job)}o{TableTransaction.Sorted(part)}";

    public string LeaseKey(JobRow job, int part) => $"{WorkOf(job)}l{TableTransaction.Sorted(part)}";

    public IEnumerable<PartLease> LeasesOf(JobRow job) => tx.All<PartLease>(WorkOf(job) + "l");

    static string HolderOf(JobSpec spec) => "job " + spec.Id;

    string WorkOf(JobRow job) => $"{AppRows.DataPrefix(serial)}job/work/{job.Number:x}/";
}
