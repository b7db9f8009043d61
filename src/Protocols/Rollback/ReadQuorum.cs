namespace QuilActors.Protocols.Rollback;

/// <summary>When the answers of some replicas are sure to contain every acknowledged write.</summary>
static class ReadQuorum
{
    /// <summary>A learner may have forgotten a write that it acknowledged, so it does not count towards the majority.
    /// If every replica has answered there is nobody left to ask, whatever their state.</summary>
    /// <param name="trusted">Answers of replicas that are not learners.</param>
    /// <param name="answered">All answers.</param>
    public static bool IsReached(int replicas, int trusted, int answered)
        => trusted > replicas / 2 || answered >= replicas;
}
