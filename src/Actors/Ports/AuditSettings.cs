namespace QuilActors.Actors.Ports;

/// <param name="RecordsData">Whether reads and the handling of users' data are recorded too.</param>
/// <param name="BytesMax">The size of each log, above which its oldest records are deleted.</param>
sealed record AuditSettings(bool RecordsData = false, long BytesMax = 64 << 20);
